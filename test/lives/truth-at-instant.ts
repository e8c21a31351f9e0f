import { type Cell, parseCell, type TableState, type Truth } from './judge.ts';

const DAY_MS = 86_400_000;
const RETENTION = /:(?:TTL|VERSIONS|MIN_VERSIONS)$/;
/** A restore takes `IS_MOB` from its backup, and chooses the scope by the peers. */
const NOT_OF_THE_INSTANT = /:(?:IS_MOB|REPLICATION_SCOPE)$/;

interface StatesAroundInstant {
  atInstant: TableState;
  sinceBackup: TableState[];
  /** From the last tick before the instant to the first one after it. */
  betweenTicks: TableState[];
}

/**
 * The table at the instant, with the limits that docs/point-in-time.md names. An archive knows the schemas of its ticks, so
 * a setting that was altered between the two around the instant may have either value. Of two values for a TTL or for versions the larger
 * one counts, and a replay then shows old cells that the table had hidden or removed.
 */
export function toTruthAtInstant({ atInstant, sinceBackup, betweenTicks }: StatesAroundInstant): Truth {
  const states = [atInstant];
  const retention = listAltered(sinceBackup).filter((key) => RETENTION.test(key));
  const uncertain = new Set(listAltered(betweenTicks));
  // A scan returns the newest version first, and the last entry of a map wins.
  const cells = states.flatMap((state) => state.cells.map(parseCell)).toReversed();
  const newestMs = new Map(cells.map(({ column, timestampMs }) => [column, timestampMs]));
  const isOld = ({ column, timestampMs }: Cell) => timestampMs < (newestMs.get(column) ?? Date.now() - DAY_MS);
  return {
    states,
    mayDiffer: { test: (key) => uncertain.has(key) || NOT_OF_THE_INSTANT.test(key) },
    mayHave: (cell) => retention.length > 0 && isOld(cell),
  };
}

/** A family that comes or goes is no alteration here: it ends the time that can be restored. */
function listAltered(states: TableState[]): string[] {
  const keys = new Set(states.flatMap(({ settings }) => Object.keys(settings)));
  return [...keys].filter((key) => !key.endsWith(':') && new Set(states.map(({ settings }) => settings[key])).size > 1);
}
