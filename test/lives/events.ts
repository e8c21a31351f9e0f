/** What happens to the table of a life. The commands are those of HBase's shell and of lives.rb, and `$T` is the table. */
import { SETTINGS } from './schemas.ts';

/** What an event does that no entry of a cell in the source's WALs shows. A refusal is true if it names one of them that has happened. */
export type Effect =
  | 'alters'
  | 'disables'
  | 'changes-families'
  | 'replaces-files'
  | 'loads-files'
  | 'skips-wal'
  | 'writes-on-target'
  | 'flips-byte';

export interface EventKind {
  name: string;
  /** How often it is drawn beside the others. */
  weight: number;
  /** `n` is from 1 to 90, and chooses the row, the family, the region or the value. The judge looks after each line. */
  toLines(n: number): string[];
  effect?: Effect;
  /** HBase has it from this line on. */
  needs?: '2.6';
}

const event = (name: string, weight: number, toLine: (n: number) => string, effect?: Effect): EventKind => ({
  name,
  weight,
  toLines: (n) => [toLine(n)],
  ...(effect && { effect }),
});

const RELOAD = "put_rows $T, 1..3, 'reloaded'";
const replacing = (name: string, toLine: (n: number) => string): EventKind => ({
  name,
  weight: 4,
  toLines: (n) => [toLine(n), RELOAD],
  effect: 'replaces-files',
});

const WRITES: EventKind[] = [
  event('put', 30, (n) => `put_rows $T, ${n}..${n + 20}, 'later'`),
  event('versions', 12, (n) => `put_versions $T, ${n}, 4`),
  event('increment', 8, (n) => `increment_cell $T, ${n}`),
  event('append', 8, (n) => `append_to_cell $T, ${n}`),
  event('old timestamp', 20, (n) => `put_dated $T, ${n}, ${n % 2 === 0 ? 2 : 40} * DAY_MS`),
  event('future timestamp', 4, (n) => `put_dated $T, ${n}, -DAY_MS`),
  event('cell with a TTL', 6, (n) => `put_expiring $T, ${n}, DAY_MS`),
  event('expired cell', 10, (n) => `put_expiring $T, ${n}, 1000`),
  event('many columns', 4, (n) => `put_wide_row $T, ${n}, 300, 10`),
  event('large cells', 6, (n) => `put_wide_row $T, ${n}, 3, 40_000`),
  event('delete row', 8, (n) => `delete_in_row $T, ${n}, :row`),
  event('delete family', 6, (n) => `delete_in_row $T, ${n}, :family`),
  event('delete column', 6, (n) => `delete_in_row $T, ${n}, :column`),
  event('delete version', 6, (n) => `delete_new_version $T, ${n}, :column`),
  event('delete family version', 6, (n) => `delete_new_version $T, ${n}, :family`),
];

export const UPKEEP: EventKind[] = [
  event('flush', 12, () => 'flush $T'),
  event('compact', 4, () => 'flush_regions $T; compact $T; wait_for_compactions $T'),
  event('major_compact', 12, () => 'compact_whole $T'),
  event('split', 14, (n) => `flush_regions $T; split_at $T, ${n}`),
  event('merge', 14, (n) => `merge_at $T, ${n}`),
  event('move', 6, (n) => `move_at $T, ${n}`),
  event('wal_roll', 3, () => 'roll_wals'),
  event('janitor and cleaners', 6, () => 'catalogjanitor_run; cleaner_chore_run'),
  event('disable and enable', 4, () => 'disable $T; enable $T', 'disables'),
];

const ALTERS: EventKind[] = SETTINGS.filter(({ isFixed }) => !isFixed).map(({ name, on, values, weight = 1 }) => {
  const family = (n: number) => (on === 'family' ? `NAME => family_name($T, ${n}), ` : '');
  return event(`alter ${name}`, weight, (n) => `alter $T, { ${family(n)}${values[n % values.length]} }`, 'alters');
});

const UPHEAVALS: EventKind[] = [
  event('add family', 4, (n) => `alter $T, { NAME => 'f${n}' }`, 'changes-families'),
  event('drop family', 4, (n) => `alter $T, { NAME => family_name($T, ${n}), METHOD => 'delete' }`, 'changes-families'),
  event('bulk load', 6, (n) => `bulk_load $T, ${n}`, 'loads-files'),
  replacing('truncate', () => 'truncate $T'),
  replacing('truncate_preserve', () => 'truncate_preserve $T'),
  { ...event('truncate_region', 8, (n) => `truncate_region_at $T, ${n}`, 'replaces-files'), needs: '2.6' },
  replacing('drop and create', () => 'create_again $T'),
  event('clone', 3, () => 'become_clone $T', 'replaces-files'),
  {
    name: 'restore_snapshot',
    weight: 3,
    toLines: (n) => ['snapshot_of $T', `put_rows $T, ${n}..${n + 5}, 'undone'`, 'restore_own_snapshot $T'],
    effect: 'replaces-files',
  },
];

export const EVENTS: readonly EventKind[] = [...WRITES, ...UPKEEP, ...ALTERS, ...UPHEAVALS];

/** Only lives that are restored to an instant draw these. Replication keeps neither. */
export const OF_REPLAYS: readonly EventKind[] = [
  event('tie across WALs', 1, (n) => `put_tied $T, ${n}`),
  event('write without WAL', 1, (n) => `put_unlogged $T, ${n}; flush_regions $T`, 'skips-wal'),
];

/** A state in which a command finds the table. Its owner ends it before the next event. */
export interface Rest {
  name: string;
  begin: string;
  end: string;
  effect: Effect;
}

export const RESTS = {
  disabled: { name: 'disabled', begin: 'disable $T', end: 'ensure_enabled $T', effect: 'disables' },
  readOnly: {
    name: 'READONLY',
    begin: "alter $T, READONLY => 'true'",
    end: "alter $T, READONLY => 'false'",
    effect: 'alters',
  },
  // Only the clients of a cutover write in this state.
  skipWal: {
    name: 'SKIP_WAL',
    begin: "alter $T, DURABILITY => 'SKIP_WAL'",
    end: "alter $T, DURABILITY => 'USE_DEFAULT'",
    effect: 'alters',
  },
} as const satisfies Record<string, Rest>;

/** What is planted in a copy, for a compare to find. */
export const DAMAGES = ['lose_cell', 'change_value', 'add_version', 'add_row'] as const;
