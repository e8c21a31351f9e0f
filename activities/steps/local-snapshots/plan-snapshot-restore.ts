import type { PlannedSnapshotRestore, SnapshotRestorePlan } from '../../../workflows/contract/local-snapshots/plans.ts';
import { SNAPSHOT_RESTORE } from '../../../workflows/contract/local-snapshots/requests/restore-snapshot.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { RunId } from '../../../workflows/contract/names.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import {
  openPlace,
  type OperationPlace,
  refuseProblems,
  requireClusterRequest,
  sealPlan,
} from '../../facts/plan-operation.ts';
import { addPeers } from '../../facts/add-peers.ts';
import { findForgotten } from '../../facts/phoenix.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import { readSchemaDoubts } from '../../facts/table-classes.ts';
import type { HBaseCluster, PeerInfo, SnapshotInfo } from '../../hbase/cluster.ts';
import { inParallel } from '../../in-parallel.ts';
import { chooseSnapshots, findOlder } from '../../local-snapshots/choose-snapshots.ts';
import {
  judgeSnapshotRestore,
  type SnapshotRestoreFacts,
  type WantedSnapshot,
} from '../../local-snapshots/judge-snapshot-restore.ts';
import { findOwned } from '../../local-snapshots/set-snapshots.ts';
import { mintScratchName, mintSnapshotName } from '../../names/mint-names.ts';
import { scratchNamespace } from '../../names/own-names.ts';
import { checkSaved } from '../../restoring/judge-unused.ts';
import type { NamedTable } from '../../restoring/name-restored.ts';
import { canRestoreInPlace } from '../../restoring/replaced-table.ts';
import { chooseScopes } from '../../restoring/restored-scopes.ts';
import { defineActivity } from '../../step/define-step.ts';
import type { StepDeps } from '../../step/deps.ts';
import { planMobRewrite } from '../../restoring/mob-files.ts';

/** Returns the plan, or fails with all problems at once. It changes nothing. */
export const planSnapshotRestore = defineActivity({
  name: 'planSnapshotRestore',
  run: async ({ request: given, workflowId }, { deps }) => {
    const request = requireClusterRequest(SNAPSHOT_RESTORE.parse(given), deps.inventory);
    const place = await openPlace(request.cluster, deps);
    const { cluster, runId } = place;
    const facts = await addPeers(cluster, place.facts);
    const listed = await cluster.listSnapshots();
    const kept = await (await deps.runs(cluster.name)).listKeptSnapshots();
    const known = { cluster: cluster.name, listed, owned: findOwned(listed, kept) };
    const { tables: chosen, problems } = chooseSnapshots(request, known);
    refuseProblems(problems, SNAPSHOT_RESTORE.noun);
    const tables = await inParallel({ items: chosen, limit: 8 }, (one) => readWanted(cluster, one));
    const mixed = findOlder(request, { owned: known.owned, chosen: tables.map(({ info }) => info) });
    const saved = tables.map(({ info: { table }, described: { attributes }, found }) => ({ table, attributes, found }));
    const findings = [
      ...judgeSnapshotRestore({ ...(await readFacts({ request, tables }, { cluster, facts }, deps)), mixed }),
      ...(await checkSaved(saved, { cluster: cluster.name, source: 'The snapshot', deps })),
    ];
    requireAcceptable(findings, { refusal: `The restore on ${request.cluster} cannot start yet`, ...request });
    const own = {
      operation: 'snapshot-restore' as const,
      workflowId,
      request,
      tables: await inParallel({ items: tables, limit: 8 }, (table) =>
        toPlanned(table, { request, cluster, runId, peers: facts.peers, version: facts.version }),
      ),
      claims: tables.map(({ as }) => as),
      findings,
    };
    return sealPlan<SnapshotRestorePlan>(own, place, deps);
  },
});

async function readWanted(
  cluster: HBaseCluster,
  { as, backedUp: info }: NamedTable<SnapshotInfo>,
): Promise<WantedSnapshot> {
  const { name } = info;
  const [described, files, found] = await Promise.all([
    cluster.describeSnapshot({ name }),
    cluster.readSnapshotFiles(name),
    cluster.readTable(as),
  ]);
  if (described && files) return { as, info, described, files, found };
  const message = `Snapshot ${name} was deleted on ${cluster.name} a moment ago.`;
  throw new Failure('hbase.not-found', message, { cluster: cluster.name });
}

async function readFacts(
  { request, tables }: Pick<SnapshotRestoreFacts, 'request' | 'tables'>,
  { cluster, facts }: Pick<OperationPlace, 'cluster'> & Pick<SnapshotRestoreFacts, 'facts'>,
  deps: StepDeps,
): Promise<SnapshotRestoreFacts> {
  const clusters = [...deps.inventory.clusters.values()];
  const schemas = tables.map(({ as, described }) => ({ ...described, table: as }));
  const replaced = tables.flatMap(({ as, found }) => (found ? [as] : []));
  const [namespaces, existing, doubts, surroundings, runs] = await Promise.all([
    cluster.listNamespaces(),
    cluster.listTables(),
    readSchemaDoubts(cluster, schemas, replaced),
    cluster.readSurroundings([...new Set(tables.flatMap(({ info, as }) => [info.table, as]))]),
    deps.runs(cluster.name).then((records) => records.list()),
  ]);
  return {
    request,
    tables,
    cluster: cluster.name,
    facts,
    namespaces,
    doubts,
    forgotten: await findForgotten(cluster, { replaced, known: replaced }),
    surroundings,
    existing,
    runs,
    protectedClusters: clusters.filter((one) => one.protected).map(({ name }) => name),
    otherClusters: clusters.map(({ name }) => name).filter((name) => name !== cluster.name),
    nowMs: deps.nowMs(),
  };
}

async function toPlanned(
  { as, info, described, files, found }: WantedSnapshot,
  {
    request,
    cluster,
    runId,
    peers,
    version,
  }: Pick<SnapshotRestoreFacts, 'request'> & {
    cluster: HBaseCluster;
    runId: RunId;
    peers: readonly PeerInfo[];
    version: string;
  },
): Promise<PlannedSnapshotRestore> {
  const scopes = chooseScopes({ as, families: described.families, found }, peers);
  const isScoped = Object.keys(scopes).length > 0;
  const scratch = `${scratchNamespace(runId)}:${mintScratchName(as)}`;
  // Whether clients could write to the restored table before its replication scopes are changed. A cloned table is
  // enabled at once, with the scopes of its snapshot. That is harmless if the clone is READONLY, since its scopes can
  // then be changed before any write.
  const isOpenAtOnce = async (): Promise<boolean> =>
    !found || !(described.readOnly || (await canRestoreInPlace(cluster, { table: as, snapshot: { name: info.name } })));
  const byScratch = isScoped && (await isOpenAtOnce());
  return {
    table: as,
    from: info.table,
    snapshot: info.name,
    takenAt: toIso(info.createdAtMs),
    sizeBytes: files.bytes,
    before: found ? 'exists' : 'absent',
    failsafe: mintSnapshotName(runId, { table: as, round: 'failsafe_' }),
    ...(byScratch ? { instant: { scratch, snapshot: mintSnapshotName(runId, { table: as, round: 'instant_' }) } } : {}),
    ...(isScoped ? { scopes } : {}),
    ...planMobRewrite(described.families, version),
    ...(found && { reusesRegions: true }),
    ...(request.keepDisabled && found?.enabled === false && { staysDisabled: true }),
    ...(request.acceptWarnings.includes('restore.settings-lost') && { mayLoseLimits: true }),
  };
}
