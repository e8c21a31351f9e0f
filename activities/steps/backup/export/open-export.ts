import type { ChainBreak } from '../../../../workflows/contract/backup/archive.ts';
import type {
  ExportChain,
  ExportInput,
  ExportPlan,
  ExportRecord,
  OpenedExport,
} from '../../../../workflows/contract/backup/export.ts';
import type { ExportChainStore } from '../../../backup/catalogue/export-chain.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { defineActivity, type StepWorld, openSide } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { diffLineage } from '../../../backup/wals/judge-lineage.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { toRequestFailure } from '../../../backup/roots/check-names.ts';
import { inParallel } from '../../../in-parallel.ts';
import { decideRange, findReasonsForBase, followChain, type Range } from '../../../backup/exports/chain-rules.ts';
import { describeWarnings } from '../../../backup/exports/describe-warnings.ts';
import { openChain } from '../../../backup/exports/open-chain.ts';
import { type KeptTable, keepTables } from '../../../backup/exports/seen-tables.ts';
import { readEvenIfMoved } from '../../../restoring/readable-clone.ts';

/**
 * Chooses the export's time range. The run holds the chain's lease, so the chain's last export cannot change any more.
 */
export const openExport = defineActivity({
  name: 'openExport',
  on: ({ run }) => run.source,
  plan: () => ({
    command: 'read the chain in the root, the clocks of the servers, and what the tables are',
    undo: 'remove the folder of the export, unless a record names it',
    doneWhen: 'the range is known',
  }),
  run: open,
});

async function open({ run, plan }: ExportInput, world: StepWorld): Promise<OpenedExport> {
  const { deps } = world;
  const { request, root, exportId } = plan;
  const place = { cluster: run.source, rootUri: root.uri };
  const [store, { cluster, record }] = await Promise.all([
    openChain(deps, { ...place, chain: request.chain }),
    openSide(run, { deps }),
  ]);
  await store.leases.requireHeld(run.runId, 'exclusive');
  await record.note('root-export', exportId, {
    rootUri: root.uri,
    snapshot: '',
    table: '',
    backupId: exportId,
    chain: request.chain,
  });
  const catalogue = await openCatalogue(deps, place);
  await catalogue.ensureRoot({ clusterId: plan.cluster.clusterId, allowOther: request.allowOtherCluster });
  const tables = await keepTables({ record, cluster, plan });
  const chain = await store.readAll();
  const last = request.newBase ? undefined : await findLast({ chain, plan, store, tables });
  const clocksMs = await readServerClocks(cluster);
  const range = await requireRange({ plan, cluster, last, clocksMs });
  const bulkLoaded = last === undefined ? [] : await listBulkLoaded(cluster, { plan, fromMs: range.fromMs });
  const { versions, families, raw } = request;
  return {
    number: await store.nextNumber(),
    ...range,
    warnings: describeWarnings({
      ...range,
      versions,
      families,
      raw,
      tables,
      bulkLoaded,
      later: await listLater(cluster, { run, plan, clocksMs }, world),
      skipped: plan.skipped ?? [],
    }),
  };
}

/**
 * The export that this one continues; undefined for a new chain.
 *
 * @throws Failure `export.new-base` with the reasons.
 */
async function findLast({
  chain,
  plan,
  store,
  tables,
}: {
  chain: ExportChain;
  plan: ExportPlan;
  store: ExportChainStore;
  tables: KeptTable[];
}): Promise<ExportRecord | undefined> {
  const { request, cluster } = plan;
  if (chain.exports.length + chain.damaged.length === 0) return undefined;
  const followed = followChain(chain);
  if ('broken' in followed) throw toNewBase(plan, [followed.broken]);
  const last = followed.exports.at(-1) ?? followed.exports[0];
  if (last.cluster.clusterId !== cluster.clusterId) {
    const message = `Chain ${request.chain} in ${plan.root.name} belongs to the cluster with ID ${last.cluster.clusterId}, and ${cluster.name} has ID ${cluster.clusterId}: give the chain another name.`;
    throw new Failure('root.other-cluster', message, { cluster: cluster.name });
  }
  const breaks = await readBreaks({ last, store, tables });
  const names = tables.map(({ table }) => table);
  const reasons = findReasonsForBase({ last, request, tables: names, breaks });
  if (reasons.length > 0) throw toNewBase(plan, reasons);
  return last;
}

async function readBreaks({
  last,
  store,
  tables,
}: {
  last: ExportRecord;
  store: ExportChainStore;
  tables: KeptTable[];
}): Promise<ChainBreak[]> {
  const before = await inParallel({ items: last.tables, limit: 8 }, async (ref) => {
    try {
      return (await store.readTable(last, ref)).lineage;
    } catch (error) {
      if (!(error instanceof Failure) || error.code !== 'backup.damaged') throw error;
      return error.message;
    }
  });
  const now = tables.map(({ lineage }) => lineage);
  const at = { fromMs: last.toMs, toMs: last.toMs };
  const sound = before.filter((one) => typeof one !== 'string');
  const unread = last.tables.flatMap(({ table }, index): ChainBreak[] => {
    const why = before[index];
    return typeof why === 'string' ? [{ table, kind: 'altered', ...at, why }] : [];
  });
  return [...diffLineage({ before: sound, now, ...at }), ...unread].filter(({ kind }) => kind !== 'created');
}

function toNewBase({ request: { chain }, root, cluster }: ExportPlan, reasons: string[]): Failure {
  const message = `Chain ${chain} in ${root.name} cannot continue: ${reasons.join('; ')}.`;
  const problems = reasons.map((reason) => ({ field: 'chain', message: reason }));
  return new Failure('export.new-base', message, { cluster: cluster.name }, { problems });
}

async function requireRange({
  plan,
  cluster,
  last,
  clocksMs,
}: {
  plan: ExportPlan;
  cluster: HBaseCluster;
  last: ExportRecord | undefined;
  clocksMs: readonly number[];
}): Promise<Range> {
  const decided = decideRange({ last, request: plan.request, clocksMs });
  if ('range' in decided) return decided.range;
  if ('problem' in decided) throw toRequestFailure([{ field: 'to', message: decided.problem }]);
  // By the servers' clocks it is too early for this export. The failure is retryable, so a later attempt succeeds.
  throw new Failure('step.not-converged', `${decided.early}; it is checked again soon`, { cluster: cluster.name });
}

/** The clock of every live server. If a server has only just started and not reported yet, the step is retried. */
async function readServerClocks(cluster: HBaseCluster): Promise<number[]> {
  const clocks = new Map((await cluster.readClocks()).map(({ server, clockMs }) => [server, clockMs]));
  const { liveServers } = await cluster.readFacts();
  const found = liveServers.flatMap((server) => clocks.get(server) ?? []);
  if (found.length > 0 && found.length === liveServers.length) return found;
  const message = `The clocks of ${cluster.name} are not all known: ${found.length} of ${liveServers.length} servers.`;
  throw new Failure('step.not-converged', message, { cluster: cluster.name });
}

async function listBulkLoaded(cluster: HBaseCluster, { plan, fromMs }: { plan: ExportPlan; fromMs: number }) {
  const tables = plan.exported.map(({ table }) => table);
  return (await cluster.findBulkLoads(tables, fromMs)).map(({ table }) => table);
}

/**
 * A timestamp that is this far ahead of all servers' clocks was set by a client. A server cannot have assigned it, even
 * to a write that arrives while the tables are searched.
 */
const BEYOND_CLOCKS_MS = 60_000;

/**
 * Lists the tables that have a cell to which a client has given a future timestamp. The export lacks such cells, since
 * its time range ends before them.
 */
async function listLater(
  cluster: HBaseCluster,
  { run, plan, clocksMs }: ExportInput & { clocksMs: readonly number[] },
  world: StepWorld,
): Promise<TableName[]> {
  const future = { fromMs: Math.max(...clocksMs) + BEYOND_CLOCKS_MS, toMs: Number.MAX_SAFE_INTEGER };
  const found = await inParallel({ items: plan.exported, limit: 8 }, async ({ table }) => {
    const { rows } = await readEvenIfMoved({ run, side: 'source', table }, world, (readable) =>
      cluster.listTouchedRows({ table: readable, ...future, startRow: '', limit: 1 }),
    );
    return rows.length > 0 ? [table] : [];
  });
  return found.flat();
}
