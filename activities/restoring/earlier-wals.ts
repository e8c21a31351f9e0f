/**
 * A clone or a restore gives its regions the names that they had in every earlier table of that name from the same
 * origin. If a server crashes, HBase replays what its WALs have for those names into the new table (HB131, H58). A
 * server releases a WAL at a roll, once all its edits are flushed.
 */
import { Failure } from '../../workflows/contract/failure.ts';
import type { TableName } from '../../workflows/contract/names.ts';
import { formatSome, plural } from '../../workflows/contract/quantities.ts';
import type { HBaseCluster } from '../hbase/cluster.ts';
import type { LiveWals } from '../hbase/replication-verbs.ts';
import { inParallel } from '../in-parallel.ts';
import type { StepContext } from '../step/context.ts';
import type { RunSide } from '../step/define-step.ts';
import { createTurns } from '../step/turns.ts';
import { waitUntil } from '../step/wait-until.ts';

/** How long WALs are read before a table is made. The servers for which that is not enough are flushed. */
const READ_BEFORE_MS = 60_000;
/** The same when clients already use the table, and every second is a chance for a crash. */
const READ_AFTERWARDS_MS = 10_000;
/** A flush writes all that a server has in memory, so only a few servers do it at a time. */
const SERVERS_AT_ONCE = 4;
const POLL_MS = 300;
/**
 * How long to wait for the first WAL roll, which happens some time after it is requested. A server whose regions are
 * already flushed releases its old WALs with this roll, and needs no flush.
 */
const ROLL_MS = 2_000;
/** A server is asked to flush up to this many times, since HBase skips a flush while another one is running. */
const ROUNDS = 3;
const ROUND_MS = 20_000;
const RECOVERY = { everyMs: 2_000, limitMs: 5 * 60_000 };
const MAX_NAMED = 5;

/** The first table's flush also releases the WALs of all others, so the tables of a run must not flush side by side. */
const inTurn = createTurns('the WALs of another table');

interface Retiring {
  cluster: HBaseCluster;
  ctx: StepContext;
}

/**
 * Makes the servers release every WAL that has entries for these names. Call it before the tables are cloned or
 * restored, while nothing can write to them. No crash can then do harm, at any moment.
 *
 * @throws Failure `step.not-converged` while a server keeps such a WAL.
 */
export function retireEarlierWals(retiring: Retiring, tables: TableName[]): Promise<void> {
  const { cluster, ctx } = retiring;
  const names = formatSome(tables, MAX_NAMED);
  return inTurn(cluster, ctx, async () => {
    ctx.progress({ phase: `looking for WALs of an earlier ${names} on ${cluster.name}` });
    const old = await cluster.findReplayingServers(tables, READ_BEFORE_MS);
    if (old.length === 0) return;
    const holding = await flushUntilRetired(old, retiring);
    if (holding.length > 0) {
      const message = `${cluster.name}: ${holding.join(', ')} still has WALs of an earlier ${names}, although it was flushed. Its crash would replay them into the new table. The log of that server says why it keeps them.`;
      throw new Failure('step.not-converged', message, { cluster: cluster.name });
    }
    const servers = old.map(({ server }) => server);
    await waitForRecovery(await listStopped(cluster, servers), retiring);
  });
}

/** The WALs of a crashed server are replayed into whichever table has the name when they are split. */
async function waitForRecovery(stopped: string[], { cluster, ctx }: Retiring): Promise<void> {
  if (stopped.length === 0) return;
  await waitUntil<void>({ ctx, ...RECOVERY }, async () => {
    const left = (await cluster.readWalRoot()).left.find(({ server }) => stopped.includes(server));
    return left
      ? { missing: `HBase has not yet split the WALs of ${left.server}, which has crashed`, cluster: cluster.name }
      : { found: undefined };
  });
}

type Replacement = 'restore' | 'undo';

/**
 * Stores and returns the servers that were live just before the run first replaced a table in use. Later calls return
 * the same list.
 */
export function keepServersAt(replacement: Replacement, { cluster, record }: RunSide): Promise<string[]> {
  return record.keepFirst(`servers at the ${replacement}`, async () =>
    (await cluster.listLiveWals()).map(({ server }) => server),
  );
}

/**
 * Retires the WALs of tables that were replaced while clients used them. That is done once for all of them, and when
 * they are online again, since clients would otherwise wait for a flush of the cluster for each table.
 *
 * @returns why the tables may get writes of their predecessors; undefined if they cannot.
 */
export async function retireWalsAfter(
  replacement: Replacement,
  side: RunSide & Retiring,
  tables: TableName[],
): Promise<string | undefined> {
  const { cluster, record } = side;
  const old = await record.keepFirst(`WALs after the ${replacement}`, () =>
    cluster.findReplayingServers(tables, READ_AFTERWARDS_MS),
  );
  const holding = await flushUntilRetired(old, side);
  const servers = new Set([...(await keepServersAt(replacement, side)), ...old.map(({ server }) => server)]);
  const stopped = await listStopped(cluster, [...servers]);
  const [before, names] = [`from before the ${replacement}`, tables.join(', ')];
  if (stopped.length > 0)
    return `${stopped.join(', ')} stopped during the ${replacement}. If it crashed, HBase has replayed writes ${before} into ${names}`;
  if (holding.length > 0)
    return `${holding.join(', ')} still has WALs ${before}, although it was flushed. Its crash would replay them into ${names}`;
  return undefined;
}

async function listStopped(cluster: HBaseCluster, servers: string[]): Promise<string[]> {
  const live = new Set((await cluster.listLiveWals()).map(({ server }) => server));
  return servers.filter((server) => !live.has(server));
}

/** Returns the live servers that still have one of these WALs. */
async function flushUntilRetired(old: readonly LiveWals[], { cluster, ctx }: Retiring): Promise<string[]> {
  const names = new Set(old.flatMap(({ wals }) => wals));
  const listHolding = async (): Promise<string[]> =>
    (await cluster.listLiveWals())
      .filter(({ wals }) => wals.some((name) => names.has(name)))
      .map(({ server }) => server);
  const rollAndWait = async (servers: string[], limitMs: number): Promise<string[]> => {
    if (servers.length === 0) return [];
    await cluster.rollWals(servers);
    let left = servers;
    return waitUntil<string[]>({ ctx, everyMs: POLL_MS, limitMs, late: () => left }, async () => {
      left = await listHolding();
      return left.length === 0
        ? { found: left }
        : { missing: `${plural(left.length, 'server has', 'servers have')} WALs of an earlier table` };
    });
  };
  let holding = await rollAndWait(await listHolding(), ROLL_MS);
  for (let round = 0; round < ROUNDS && holding.length > 0; round += 1) {
    ctx.progress({ phase: `flushing ${plural(holding.length, 'server')}` });
    await inParallel({ items: holding, limit: SERVERS_AT_ONCE }, (server) => cluster.flushServer(server));
    holding = await rollAndWait(holding, ROUND_MS);
  }
  return holding;
}
