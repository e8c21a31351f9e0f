import type { PlannedRestore, RestorePlan } from '../../../../workflows/contract/backup/plans.ts';
import type { BackupState, Catalogue } from '../../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../../workflows/contract/backup/requests.ts';
import { RESTORE } from '../../../../workflows/contract/backup/requests/restore-tables.ts';
import { toInvalidMessage } from '../../../../workflows/contract/requests/problems.ts';
import { requireBackup } from '../../../backup/catalogue/choose-backup.ts';
import { addPeers } from '../../../facts/add-peers.ts';
import { findForgotten } from '../../../facts/phoenix.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { readSchemaDoubts } from '../../../facts/table-classes.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import type { PeeredFacts, HBaseCluster } from '../../../hbase/cluster.ts';
import { type ChosenInstant, chooseInstant } from '../../../backup/wals/choose-instant.ts';
import { chooseScopes } from '../../../restoring/restored-scopes.ts';
import { scratchNamespace } from '../../../names/own-names.ts';
import { mintScratchName, mintSnapshotName } from '../../../names/mint-names.ts';
import { inParallel } from '../../../in-parallel.ts';
import { type ResolvedRequest, toRequestFailure } from '../../../backup/roots/check-names.ts';
import { judgeRestore, type RestoreFacts } from '../../../backup/preflight/judge-restore.ts';
import { nameRestored } from '../../../restoring/name-restored.ts';
import { type AskedOperation, type OwnPlan, planAsked } from '../../../backup/preflight/plan-asked.ts';
import { openUsableRoot } from '../../../backup/roots/usable-root.ts';

/** Answers with all reasons at once, or with the plan. Writes nothing but a probe file in the root, which it removes. */
export const planRestore = defineActivity({
  name: 'planRestore',
  run: planAsked<RestorePlan>({ operation: 'restore', parse: RESTORE.parse, plan }),
});

async function plan(
  { request, root, cluster, facts: own, runId }: AskedOperation<RestoreRequest>,
  { deps }: StepWorld,
): Promise<OwnPlan<RestorePlan>> {
  const catalogue = await openUsableRoot({ cluster, root, deps });
  const { chosen, instant } = await choose(
    { request, root, cluster, clusterId: own.clusterId, catalogue: await catalogue.readAll() },
    deps,
  );
  const { record, lastDrill } = chosen;
  const { tables, problems } = nameRestored(record, request);
  if (problems.length > 0) throw toRequestFailure(problems, toInvalidMessage(problems, 'restore request'));
  const facts = await addPeers(cluster, own);
  const known = await readKnown({ request, record, lastDrill, facts, tables, cluster }, deps);
  const expansion = await readExpansion({ root, cluster }, instant?.expandedBytes);
  const findings = judgeRestore({ ...known, expansion });
  requireAcceptable(findings, { refusal: `The restore on ${request.cluster} cannot start yet`, ...request });
  return {
    backupId: record.id,
    backedUp: record.cluster.name,
    tables: known.tables.map((table) => toPlanned({ runId, facts, isBase: instant !== undefined }, table)),
    claims: known.tables.map(({ as }) => as),
    instant: instant && { ...instant, namespace: scratchNamespace(runId) },
    findings,
  };
}

async function readExpansion(
  { root, cluster }: Pick<AskedOperation<RestoreRequest>, 'root' | 'cluster'>,
  bytes = 0,
): Promise<RestoreFacts['expansion']> {
  if (bytes === 0) return undefined;
  return { uri: root.uri, bytes, freeBytes: await cluster.files.readFreeBytes(root.uri) };
}

/** For an instant: the base that archived WALs lead on from, or the intervals that there are. */
async function choose(
  {
    request,
    root,
    cluster,
    clusterId,
    catalogue,
  }: ResolvedRequest<RestoreRequest> & { cluster: HBaseCluster; clusterId: string; catalogue: Catalogue },
  deps: StepWorld['deps'],
): Promise<{ chosen: Pick<BackupState, 'record' | 'lastDrill'>; instant?: ChosenInstant['instant'] }> {
  const { toMs } = request;
  if (toMs === undefined) return { chosen: requireBackup(catalogue, { ...request, clusterId }) };
  const { files } = cluster;
  const known = { request: { ...request, toMs }, clusterId, files, rootUri: root.uri, catalogue, nowMs: deps.nowMs() };
  const { record, instant } = await chooseInstant(known);
  return { chosen: { record }, instant };
}

async function readKnown(
  {
    cluster,
    tables,
    ...known
  }: Pick<RestoreFacts, 'request' | 'record' | 'lastDrill' | 'facts'> & {
    cluster: HBaseCluster;
    tables: Pick<RestoreFacts['tables'][number], 'as' | 'backedUp'>[];
  },
  { inventory }: StepWorld['deps'],
): Promise<RestoreFacts> {
  const [namespaces, existing] = await Promise.all([cluster.listNamespaces(), cluster.listTables()]);
  const clusters = [...inventory.clusters.values()];
  const names = tables.map(({ as }) => as);
  const schemas = tables.map(({ as, backedUp }) => ({ ...backedUp, table: as }));
  return {
    ...known,
    cluster: known.request.cluster,
    namespaces,
    forgotten: await findForgotten(cluster, {
      replaced: names.filter((name) => existing.includes(name)),
      known: known.record.tables.map(({ table }) => table),
    }),
    doubts: await readSchemaDoubts(cluster, schemas, names),
    surroundings: known.request.toMs === undefined ? undefined : await cluster.readSurroundings(names),
    protectedClusters: clusters.filter((one) => one.protected).map(({ name }) => name),
    otherClusters: clusters.map(({ name }) => name).filter((name) => name !== known.request.cluster),
    tables: await inParallel({ items: tables, limit: 8 }, async (table) => ({
      ...table,
      found: existing.includes(table.as) ? await cluster.readTable(table.as) : undefined,
    })),
  };
}

function toPlanned(
  { runId, facts: { peers }, isBase }: { runId: string; facts: PeeredFacts; isBase: boolean },
  { as, backedUp, found }: RestoreFacts['tables'][number],
): PlannedRestore {
  const scratch = `${scratchNamespace(runId)}:${mintScratchName(as)}`;
  const scopes = chooseScopes({ as, families: backedUp.families, found }, peers);
  const isScoped = Object.keys(scopes).length > 0;
  // A clone is open at once, with the scopes of its snapshot; one in place is changed while it is disabled.
  const byScratch = isBase || (isScoped && !found);
  return {
    table: as,
    from: backedUp.table,
    exported: backedUp.snapshot,
    snapshot: mintSnapshotName(runId, { table: as }),
    sizeBytes: backedUp.bytes,
    hasDigests: backedUp.read !== undefined,
    before: found ? 'exists' : 'absent',
    failsafe: mintSnapshotName(runId, { table: as, round: 'failsafe_' }),
    ...(byScratch ? { instant: { scratch, snapshot: mintSnapshotName(runId, { table: as, round: 'instant_' }) } } : {}),
    ...(isScoped ? { scopes } : {}),
  };
}
