import type { VirtualClock } from '../../model/clock.ts';
import { isHeld } from '../../model/holds.ts';
import type { TableState } from '../../model/state.ts';
import { LOCK_OF_OTHERS } from '../../model/tables.ts';
import type { ModelMember, ModelWorld } from '../../model/world.ts';
import type { Clients } from './clients.ts';
import type { MarkSeen } from './properties.ts';

interface Watched {
  world: ModelWorld;
  clock: VirtualClock;
  clients: Clients;
  tables: readonly string[];
  marks: readonly MarkSeen[];
  getBoundMs: () => number;
  broken: Set<string>;
  told: Set<string>;
  note: ((line: string) => void) | undefined;
}

interface Pause {
  sinceMs: number;
  boundMs: number;
  /** The tables that refuse writes now. */
  fenced: string[];
  /** Those of them that no one can change now. */
  blocked: string[];
  /** When a table was last blocked. */
  freedMs: Map<string, number>;
}

/**
 * I4: a fence refuses writes for at most `maxWritePause`. A pause lasts from the first region that would refuse a write until
 * every region takes writes again, or until the mark. The judge looks at the regions after every event, and asks no run.
 */
export function watchWritePauses(watched: Watched): void {
  for (const member of watched.world.members) watched.clock.afterEachEvent(createJudge(watched, member));
}

function createJudge(watched: Watched, member: ModelMember): () => void {
  const { clock, note } = watched;
  let pause: Pause | undefined;
  return () => {
    // What was seen after the last event has lasted until now.
    if (pause !== undefined) judgeLength(watched, member, pause);
    const fenced = listServed(watched, member).filter((table) => isFenced(watched, member, { table, pause }));
    if (fenced.length === 0) {
      if (pause !== undefined) note?.(`a pause of ${clock.nowMs() - pause.sinceMs} ms on ${member.state.name} ends`);
      pause = undefined;
      return;
    }
    pause ??= { sinceMs: clock.nowMs(), boundMs: watched.getBoundMs(), fenced: [], blocked: [], freedMs: new Map() };
    pause.fenced = fenced.map(({ name }) => name);
    pause.blocked = fenced.filter(isUnchangeable).map(({ name }) => name);
  };
}

function judgeLength({ clock, broken, told }: Watched, { state }: ModelMember, pause: Pause): void {
  const { sinceMs, boundMs, fenced, blocked, freedMs } = pause;
  const nowMs = clock.nowMs();
  for (const table of blocked) freedMs.set(table, nowMs);
  if (nowMs - sinceMs <= boundMs) return;
  for (const table of fenced) {
    if (nowMs - (freedMs.get(table) ?? sinceMs) <= boundMs) told.add('pause over its bound, with a documented cause');
    else broken.add(`I4: writes to ${table} on ${state.name} were refused for more than the bound of ${boundMs} ms`);
  }
}

/**
 * The exceptions of docs/cutover.md that the model has: a change of the table waits for someone's lock, or for a region of a dead
 * server. The bound of that table, and of no other, then counts from the end of this wait.
 */
function isUnchangeable({ queued, enabled, regions }: TableState): boolean {
  if (!queued.some(({ isChange }) => isChange)) return false;
  return queued[0]!.what === LOCK_OF_OTHERS || (enabled && regions.some(({ server }) => server === undefined));
}

/** After a mark or a failover, a table waits for its clients to leave, and that time has no bound. */
function listServed({ tables, clients, marks }: Watched, { state }: ModelMember): TableState[] {
  return tables.flatMap((name) => {
    const moved = marks.findLast(({ decision, tables: wave }) => decision === 'cut-over' && wave.includes(name));
    const isServed = clients.homeOf(name) === state.name && moved?.cluster !== state.name;
    return (isServed && state.tables.get(name)) || [];
  });
}

/** A region without a server and a table that someone has disabled begin no pause, but a fence of theirs does not end. */
function isFenced(
  { clients }: Watched,
  { state }: ModelMember,
  { table, pause }: { table: TableState; pause: Pause | undefined },
): boolean {
  if (state.name === 'old' && clients.isFenced(table.name)) return true;
  if (table.holds && isHeld(state, table)) return true;
  if (table.regions.some(({ readOnly, server }) => readOnly && server !== undefined)) return true;
  return pause !== undefined && (table.readOnly || !table.enabled);
}
