/** Looks on both clusters for the cause of stalled replication, and for the way on (H118). */
import { Failure } from '../../../workflows/contract/failure.ts';
import { STALLED, type WatchEvent } from '../../../workflows/contract/migration/run-watch.ts';
import type { ClusterName, TableName } from '../../../workflows/contract/names.ts';
import { formatBytes, formatSome, toIso } from '../../../workflows/contract/quantities.ts';
import { formatShellCommands } from '../../../workflows/contract/shell-advice.ts';
import { digestOf } from '../../digest.ts';
import { formatSetQuota } from '../../facts/space-quotas.ts';
import type { HBaseCluster, TableDescription } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { listClosedTargets } from '../draining/closed-targets.ts';
import type { WaitingWal } from './stalled-queues.ts';

const TABLES_AT_ONCE = 8;
const MAX_NAMED = 5;
const THEN = 'HBase tries again within five minutes, which lifts this';

export interface Stall {
  source: HBaseCluster;
  target: HBaseCluster;
  /** The tables that the peers ship. */
  tables: TableName[];
  /** Those that have waited longest first. */
  wals: readonly WaitingWal[];
  /** The target's counter of refused batches has grown meanwhile. */
  isRefused: boolean;
}

interface Cause {
  /** Stays the same for as long as the cause does. */
  id: string;
  message: string;
  fix: string;
}

export async function explainStall(stall: Stall): Promise<WatchEvent[]> {
  const [first] = stall.wals;
  if (first === undefined) return [];
  const lost = stall.wals.filter(({ isLost }) => isLost);
  if (lost.length > 0) return toLostWals(lost, stall.source.name);
  const { id, message, fix } = (await findCause(stall)) ?? toUnknown(stall, first);
  const effect = `Replication to ${stall.target.name} has stood still since ${toIso(first.sinceMs)}.`;
  return [{ key: `${STALLED}:${digestOf(id).slice(0, 12)}`, kind: STALLED, message: `${effect} ${message}`, fix }];
}

/** HBase waits for a missing WAL for ever (HB279). Its writes are lost to the peer, as if the peer had been removed. */
function toLostWals(lost: readonly WaitingWal[], source: ClusterName): WatchEvent[] {
  return [...Map.groupBy(lost, ({ peer }) => peer)].map(([peer, wals]) => ({
    key: `peer-changed:${peer}:wals-lost`,
    kind: 'peer-changed',
    message: `Peer ${peer} ships nothing more, since someone has deleted WALs on ${source} that it still needed: ${formatSome(
      wals.map(({ name }) => name),
      MAX_NAMED,
    )}.`,
  }));
}

async function findCause(stall: Stall): Promise<Cause | undefined> {
  try {
    return (await findClosedTables(stall)) ?? (await findFullQuota(stall)) ?? (await findClosedRegions(stall));
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const message = `The cause could not be looked for: ${error.message}`;
    return { id: error.code, message, fix: `fix that. ${THEN}` };
  }
}

async function findClosedTables(stall: Stall): Promise<Cause | undefined> {
  const closed = await listClosedTargets(stall, stall.tables);
  if (closed.length === 0) return undefined;
  const cluster = stall.target.name;
  const states = closed.map(({ table, enabled }) => `${table} is ${enabled ? 'READONLY' : 'disabled'}`);
  const commands = closed.flatMap(listOpeningCommands).map((command) => ({ cluster, command }));
  return {
    id: states.join(),
    message: `On ${cluster}, ${formatSome(states, MAX_NAMED)}. Such a table refuses replicated writes too, which stops those of all tables.`,
    fix: `run in the HBase shell ${formatShellCommands(commands)}. ${THEN}`,
  };
}

function listOpeningCommands({ table, enabled, readOnly }: TableDescription): string[] {
  return [...(enabled ? [] : [`enable '${table}'`]), ...(readOnly ? [`alter '${table}', READONLY => 'false'`] : [])];
}

async function findFullQuota({ target, tables }: Stall): Promise<Cause | undefined> {
  const { spaceQuotas } = await target.readSurroundings(tables);
  const full = spaceQuotas.find(({ usedBytes = 0, limitBytes }) => usedBytes > limitBytes);
  if (full === undefined) return undefined;
  const { subject, usedBytes = 0, limitBytes } = full;
  const command = formatSetQuota(full, 2 * usedBytes);
  return {
    id: subject,
    message: `On ${target.name}, ${subject} has ${formatBytes(usedBytes)}, and its space quota is ${formatBytes(limitBytes)}.`,
    fix: `run in the HBase shell ${formatShellCommands([{ cluster: target.name, command }])}. ${THEN}`,
  };
}

async function findClosedRegions({ target, tables }: Stall): Promise<Cause | undefined> {
  const found = await inParallel({ items: tables, limit: TABLES_AT_ONCE }, async (table) =>
    (await target.listRegions(table)).flatMap(({ online, encodedName }) => (online ? [] : { table, encodedName })),
  );
  const [first, ...more] = found.flat();
  if (first === undefined) return undefined;
  const others = more.length === 0 ? '' : `, and neither are ${more.length} more`;
  const command = `assign '${first.encodedName}'`;
  return {
    id: first.table,
    message: `On ${target.name}, region ${first.encodedName} of ${first.table} is not open${others}.`,
    fix: `the master's log says why. If someone has closed it, run in the HBase shell ${formatShellCommands([{ cluster: target.name, command }])}. ${THEN}`,
  };
}

function toUnknown({ source, target, isRefused }: Stall, { peer, name }: WaitingWal): Cause {
  const place = `Peer ${peer} is at the WAL ${name}.`;
  return isRefused
    ? {
        id: 'refused',
        message: `${place} ${target.name} refuses its batches.`,
        fix: `the logs of the region servers of ${target.name} say why, after "Unable to accept edit". Fix that. ${THEN}`,
      }
    : {
        id: 'unknown',
        message: `${place} No known cause fits.`,
        fix: `search the log of that WAL's server on ${source.name} for ${peer}, and fix what it says. ${THEN}`,
      };
}
