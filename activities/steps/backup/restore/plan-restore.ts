import type { PlannedRestore, PlannedTrial, RestorePlan } from '../../../../workflows/contract/backup/plans.ts';
import type { BackedUpTable, BackupRecord, Catalogue } from '../../../../workflows/contract/backup/record.ts';
import type { RestoreRequest } from '../../../../workflows/contract/backup/requests.ts';
import type { PlanRestoreInput } from '../../../../workflows/contract/backup/restore.ts';
import { toIso } from '../../../../workflows/contract/quantities.ts';
import { RESTORE } from '../../../../workflows/contract/backup/requests/restore-tables.ts';
import type { RootRef } from '../../../../workflows/contract/operation.ts';
import { toInvalidMessage } from '../../../../workflows/contract/requests/problems.ts';
import { isPhoenixCatalogue, type TableName } from '../../../../workflows/contract/names.ts';
import { chooseForTables, type TableChoice } from '../../../backup/catalogue/choose-for-tables.ts';
import { compareNames } from '../../../backup/catalogue/seal.ts';
import { listHeld } from '../../../backup/catalogue/set-tables.ts';
import { describeDueTick } from '../../../backup/preflight/judge-choice.ts';
import { judgeTableChoice } from '../../../backup/preflight/judge-table-choice.ts';
import { readChosen } from '../../../backup/catalogue/read-chosen.ts';
import { shareMappers } from '../../../copying/share-mappers.ts';
import { addPeers } from '../../../facts/add-peers.ts';
import { readMove } from '../../../facts/moved-table.ts';
import { findForgotten } from '../../../facts/phoenix.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { withUsualStorage } from '../../../facts/storage-needs.ts';
import { readSchemaDoubts } from '../../../facts/table-classes.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import type { PeeredFacts, HBaseCluster } from '../../../hbase/cluster.ts';
import { BeyondArchive, type ChosenInstant, chooseInstant } from '../../../backup/wals/choose-instant.ts';
import { findDueTick } from '../../../backup/wals/find-due-tick.ts';
import { chooseScopes } from '../../../restoring/restored-scopes.ts';
import { MOVED_ATTRIBUTE, scratchNamespace, STALE_ATTRIBUTE } from '../../../names/own-names.ts';
import { mintScratchName, mintSnapshotName } from '../../../names/mint-names.ts';
import { COPROCESSOR_ATTRIBUTE } from '../../../hbase/schema-digest.ts';
import { inParallel } from '../../../in-parallel.ts';
import { type ResolvedRequest, toRequestFailure } from '../../../backup/roots/check-names.ts';
import { checkWhereabouts } from '../../../backup/preflight/check-whereabouts.ts';
import { judgeRestore, type RestoreFacts } from '../../../backup/preflight/judge-restore.ts';
import { type NamedTable, nameRestored } from '../../../restoring/name-restored.ts';
import { canRestoreInPlace } from '../../../restoring/replaced-table.ts';
import { type RecordedSchema, toSchemaChange, withoutTtl } from '../../../backup/preflight/schema-change.ts';
import type { SchemaAtInstant } from '../../../backup/wals/schema-at-instant.ts';
import { type AskedOperation, type OwnPlan, planAsked } from '../../../backup/preflight/plan-asked.ts';
import { judgeReadOnly, openReadableRoot } from '../../../backup/roots/usable-root.ts';
import { planRows } from '../../../backup/rows/plan-rows.ts';
import { planMobRewrite } from '../../../restoring/mob-files.ts';
import { fitTracker, withCoprocessors } from '../../../restoring/fitted-schema.ts';

type Choice = TableChoice & Partial<ChosenInstant>;
type WantedTable = Omit<RestoreFacts['tables'][number], 'found' | 'byScratch'>;

const planGiven = planAsked<RestorePlan>({ operation: 'restore', parse: RESTORE.parse, plan });

/** Returns the plan, or fails with all problems at once. It writes only a probe file in the root, and removes it. */
export const planRestore = defineActivity({
  name: 'planRestore',
  run: async (input, world) => {
    try {
      return await planGiven(input, world);
    } catch (error) {
      if (!(error instanceof BeyondArchive) || input.mayTick !== true) throw error;
      const tickFirst = await findDueTick(error, world);
      if (tickFirst === undefined) throw error;
      return input.dryRun ? previewBeforeTick(input, { beyond: error.beyond, world }) : { tickFirst };
    }
  },
});

/** A dry run may not tick, so it shows the restore to the end of the archive. */
async function previewBeforeTick(
  input: PlanRestoreInput,
  { beyond, world }: { beyond: BeyondArchive['beyond']; world: StepWorld },
): Promise<RestorePlan> {
  const to = toIso(beyond.coveredToMs);
  const planned = await planGiven({ ...input, request: { ...(input.request as object), to } }, world);
  return { ...planned, findings: [describeDueTick(planned.cluster.name, to), ...planned.findings] };
}

async function plan(
  { request, root: asked, cluster, facts: own, runId, dryRun, hasMapperLimit }: AskedOperation<RestoreRequest>,
  world: StepWorld,
): Promise<OwnPlan<RestorePlan>> {
  const { deps } = world;
  const { catalogue, root } = await openReadableRoot({ cluster, root: asked, deps });
  const choice = await readChosen(catalogue, async (outlines) => ({
    ...(await choose({ request, root, cluster, clusterId: own.clusterId, catalogue: outlines }, deps)),
    backups: outlines.backups,
  }));
  const { instant, backups, lacking } = choice;
  const [record] = choice.records;
  const lastDrill = request.backup === undefined ? undefined : choice.from[0].lastDrill;
  const facts = await addPeers(cluster, own);
  const tables = await readWanted(choice, { request, facts });
  const known = await readKnown({ request, root, record, lastDrill, facts, tables, cluster }, deps);
  const judged = { ...known, nowMs: deps.nowMs() };
  const ofPlaces = [...(await checkWhereabouts({ ...known, backups }, deps)), ...judgeTableChoice(choice, known)];
  const chosen = {
    root,
    backupId: record.id,
    backedUp: record.cluster.name,
    instant: instant && { ...instant, namespace: scratchNamespace(runId) },
    ...(lacking.length > 0 && { lacking }),
  };
  if (request.rows) {
    const rows = { known: judged, wanted: request.rows, ofPlaces, cluster, root, runId, dryRun };
    return { ...chosen, ...(await planRows(rows, world)) };
  }
  const findings = [...judgeRestore(judged), ...ofPlaces, ...judgeReadOnly(root, cluster.name)];
  requireAcceptable(findings, { refusal: `The restore on ${request.cluster} cannot start yet`, ...request });
  const planned = known.tables.map((table) => ({
    ...toPlanned({ request, runId, facts }, table),
    ...(table.record !== record && { backupId: table.record.id }),
  }));
  return {
    ...chosen,
    tables: shareMappers(planned, { request, facts, hasMapperLimit }),
    claims: known.tables.map(({ as }) => as),
    findings,
  };
}

/** Takes each table from the record of its backup, and gives it its new name and schema. */
async function readWanted(
  { chosen, records, readSchemas }: Choice & { records: BackupRecord[] },
  { request, facts }: Pick<RestoreFacts, 'request' | 'facts'>,
): Promise<WantedTable[]> {
  const held = records.flatMap((record) =>
    record.tables.flatMap((one) => (chosen.get(one.table)?.record.id === record.id ? { ...one, record } : [])),
  );
  const source = {
    id: records.map(({ id }) => id).join(', '),
    tables: held.toSorted((a, b) => compareNames(a.table, b.table)),
  };
  const { tables, problems } = nameRestored(source, request);
  if (problems.length > 0) throw toRequestFailure(problems, toInvalidMessage(problems, 'restore request'));
  const schemas = new Map<BackupRecord, Map<TableName, SchemaAtInstant> | undefined>();
  for (const record of records) schemas.set(record, await readSchemas?.(record));
  return tables.map(({ as, backedUp: { record, ...backedUp } }) => {
    const atInstant = schemas.get(record)?.get(backedUp.table);
    return withSchema({ as, backedUp, record }, { request, facts, atInstant });
  });
}

/**
 * Chooses the backups. A point-in-time restore needs a backup from which the archived WALs reach the requested time; if
 * there is none, the failure lists the restorable intervals.
 */
async function choose(
  {
    request,
    root,
    cluster,
    clusterId,
    catalogue,
  }: ResolvedRequest<RestoreRequest> & { cluster: HBaseCluster; clusterId: string; catalogue: Catalogue },
  deps: StepWorld['deps'],
): Promise<Choice> {
  const { toMs } = request;
  if (toMs === undefined) return chooseForTables(catalogue, { ...request, clusterId });
  const { files } = cluster;
  const known = { request: { ...request, toMs }, clusterId, files, rootUri: root.uri, catalogue, nowMs: deps.nowMs() };
  return chooseInstant(known);
}

/** Gives `backedUp` the schema that the restored table will have, so that every later check sees that schema. */
function withSchema(
  { as, backedUp, record }: Pick<WantedTable, 'as' | 'backedUp' | 'record'>,
  { request, facts, atInstant }: Pick<RestoreFacts, 'request' | 'facts'> & { atInstant: SchemaAtInstant | undefined },
): WantedTable {
  let schema: RecordedSchema = atInstant?.schema ?? backedUp;
  // A restore of some rows uses this schema only for its scratch table. The scratch table gets no TTL, since the live
  // table's TTL applies to the restored rows. It gets no coprocessors, since they would run in both tables.
  if (request.withoutTtl || request.rows) schema = withoutTtl(schema);
  schema = withCoprocessors(schema, request.rows ? 'none' : request.coprocessors, facts);
  // On its original cluster, a table keeps the store file tracker that its owner chose.
  const tracker = record.cluster.clusterId === facts.clusterId ? undefined : fitTracker(backedUp, facts);
  const asked = toSchemaChange(backedUp, schema);
  const unfenced = toUnlabelled(backedUp);
  if (unfenced)
    schema = {
      ...schema,
      attributes: Object.fromEntries(Object.entries(schema.attributes).filter(([key]) => !(key in unfenced))),
    };
  const schemaChange =
    (tracker ?? unfenced) ? { ...asked, attributes: { ...asked?.attributes, ...tracker, ...unfenced } } : asked;
  // Keep the snapshot's replication scopes here, since the final scopes are derived from them.
  const families = schema.families.map((family) => {
    const scope = backedUp.families.find(({ name }) => name === family.name)?.attributes['REPLICATION_SCOPE'] ?? '0';
    return { ...family, attributes: { ...family.attributes, REPLICATION_SCOPE: scope } };
  });
  return { as, record, backedUp: { ...backedUp, ...schema, families }, schemaChange, schemaDoubt: atInstant?.doubt };
}

/**
 * Removes what a migration set: the fence of a moved table, which its owner never chose, and the stale-copy label,
 * which would make backup sets skip the table.
 */
function toUnlabelled(backedUp: BackedUpTable): Record<string, null> | undefined {
  const labels = {
    ...(readMove(backedUp) && { READONLY: null, [MOVED_ATTRIBUTE]: null }),
    ...(STALE_ATTRIBUTE in backedUp.attributes && { [STALE_ATTRIBUTE]: null }),
  };
  return Object.keys(labels).length === 0 ? undefined : labels;
}

async function readKnown(
  {
    cluster,
    root,
    tables,
    ...known
  }: Pick<RestoreFacts, 'request' | 'record' | 'lastDrill' | 'facts'> & {
    cluster: HBaseCluster;
    root: RootRef;
    tables: WantedTable[];
  },
  { inventory }: StepWorld['deps'],
): Promise<Omit<RestoreFacts, 'nowMs'>> {
  const [namespaces, existing] = await Promise.all([cluster.listNamespaces(), cluster.listTables()]);
  const clusters = [...inventory.clusters.values()];
  const names = tables.map(({ as }) => as);
  const schemas = tables.map(({ as, backedUp }) => ({ ...backedUp, table: as }));
  const doubts = await readSchemaDoubts(cluster, schemas, names);
  return {
    ...known,
    cluster: known.request.cluster,
    namespaces,
    forgotten: await findForgotten(cluster, {
      replaced: names.filter((name) => existing.includes(name)),
      known: listHeld(tables.find(({ as }) => isPhoenixCatalogue(as))?.record ?? known.record),
    }),
    doubts,
    surroundings: await cluster.readSurroundings(names),
    protectedClusters: clusters.filter((one) => one.protected).map(({ name }) => name),
    otherClusters: clusters.map(({ name }) => name).filter((name) => name !== known.request.cluster),
    tables: await inParallel({ items: tables, limit: 8 }, async (table) => {
      const found = existing.includes(table.as) ? await cluster.readTable(table.as) : undefined;
      const byScratch =
        known.request.toMs !== undefined ||
        (await needsScratchForScopes({ ...table, found }, { cluster, root, peers: known.facts.peers }));
      const unmet = doubts.unmetStorage?.filter((one) => one.table === table.as) ?? [];
      return { ...table, found, byScratch, schemaChange: withUsualStorage(table.schemaChange, unmet) };
    }),
  };
}

/**
 * Whether the table must first be restored as a temporary (scratch) table, to change its replication scopes there. A
 * clone accepts writes at once, with the scopes of its snapshot, so it would be too late to change them in the final
 * table. A restore in place needs no scratch table, since it alters the table while the table is disabled.
 */
async function needsScratchForScopes(
  { as, backedUp, found }: Omit<RestoreFacts['tables'][number], 'byScratch'>,
  { cluster, root, peers }: { cluster: HBaseCluster; root: RootRef; peers: PeeredFacts['peers'] },
): Promise<boolean> {
  if (Object.keys(chooseScopes({ as, families: backedUp.families, found }, peers)).length === 0) return false;
  const snapshot = { name: backedUp.snapshot, rootUri: root.uri };
  return !(found && (await canRestoreInPlace(cluster, { table: as, snapshot })));
}

function toPlanned(
  {
    request,
    runId,
    facts: { peers, version },
  }: Pick<AskedOperation<RestoreRequest>, 'request' | 'runId'> & { facts: PeeredFacts },
  { as, backedUp, found, byScratch, schemaChange }: RestoreFacts['tables'][number],
): PlannedRestore {
  const scratch = `${scratchNamespace(runId)}:${mintScratchName(as)}`;
  const scopes = chooseScopes({ as, families: backedUp.families, found }, peers);
  const isScoped = Object.keys(scopes).length > 0;
  const trial = request.compare === 'before' ? planTrial(runId, { as, backedUp }) : undefined;
  const wasDisabled = backedUp.disabled === true || found?.enabled === false;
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
    ...(schemaChange && { schemaChange }),
    ...(trial && { trial }),
    ...planMobRewrite(backedUp.families, version),
    ...(found && { reusesRegions: true }),
    ...(request.keepDisabled && wasDisabled && { staysDisabled: true }),
    ...(request.acceptWarnings.includes('restore.settings-lost') && { mayLoseLimits: true }),
  };
}

/**
 * A larger table is only sampled, since a user is waiting and one gateway reads each checked cell twice. The copier has
 * checked every block, and the first rows of a region make its server open and decode each of its files.
 */
const MAX_CHECKED_BYTES = 64 * 1_024 ** 2;
const SAMPLE_ROWS_PER_REGION = 10;

/**
 * A table with a coprocessor gets no trial clone, since the coprocessor would run in the clone too, and may change
 * scans or write to other tables.
 */
function planTrial(runId: string, { as, backedUp }: NamedTable<BackedUpTable>): PlannedTrial | undefined {
  if (Object.keys(backedUp.attributes).some((key) => COPROCESSOR_ATTRIBUTE.test(key))) return undefined;
  const scratch = `${scratchNamespace(runId)}:trial_${mintScratchName(as)}`;
  return { scratch, ...(backedUp.bytes > MAX_CHECKED_BYTES && { rowsPerRegion: SAMPLE_ROWS_PER_REGION }) };
}
