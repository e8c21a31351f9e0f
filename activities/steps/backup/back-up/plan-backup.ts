import { BASE_TAGS } from '../../../../workflows/contract/backup/archive.ts';
import type { BackupPlan } from '../../../../workflows/contract/backup/plans.ts';
import type { BackupId, BackupOutline } from '../../../../workflows/contract/backup/record.ts';
import { BACKUP } from '../../../../workflows/contract/backup/requests/back-up-tables.ts';
import type { BackupRequest } from '../../../../workflows/contract/backup/requests.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import { chooseTables, withoutAwaited } from '../../../backup/preflight/choose-tables.ts';
import { shareMappers } from '../../../copying/share-mappers.ts';
import { findUnused } from '../../../facts/unused-tables.ts';
import { readWhereabouts } from '../../../facts/whereabouts.ts';
import { readStandbys } from '../../../backup/preflight/read-standbys.ts';
import { hasMovedHere } from '../../../backup/preflight/has-moved-here.ts';
import { findPhoenixLeftOut } from '../../../facts/phoenix.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { mintSnapshotName } from '../../../names/mint-names.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readSizedTable } from '../../../facts/read-sized-table.ts';
import { resolveTables } from '../../../facts/resolve-tables.ts';
import { toRequestFailure } from '../../../backup/roots/check-names.ts';
import { type BackupFacts, judgeBackup, judgeGrowth } from '../../../backup/preflight/judge-backup.ts';
import { type AskedOperation, type OwnPlan, planAsked } from '../../../backup/preflight/plan-asked.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { readRootState } from '../../../backup/roots/read-root.ts';
import { waitPastBreak } from '../../../backup/wals/wait-past-break.ts';
import { toSortedId } from '../../../facts/plan-operation.ts';

/** Returns the plan, or fails with all problems at once. It writes only a probe file in the root, and removes it. */
export const planBackup = defineActivity({
  name: 'planBackup',
  run: planAsked<BackupPlan>({ operation: 'backup', parse: BACKUP.parse, plan }),
});

async function plan(asked: AskedOperation<BackupRequest>, world: StepWorld): Promise<OwnPlan<BackupPlan>> {
  const { deps } = world;
  const { root, cluster, place, runId, createdAt, nominalAt } = asked;
  if (asked.request.tags['base'] === BASE_TAGS.base) await waitPastBreak(cluster, world.ctx);
  const { tables, skipped, unused, standbys, missing } = await readTables(asked, deps);
  const state = await readRootState(cluster, root, place);
  const readBackups = async (): Promise<BackupOutline[]> =>
    (await (await openCatalogue(deps, { cluster: place.name, rootUri: root.uri })).readOutlines()).backups;
  const isOfOthers = state.clusterIds.length > 0 && !state.clusterIds.includes(place.clusterId);
  const follows =
    isOfOthers && !asked.request.allowOtherCluster && (await hasMovedHere(place.name, await readBackups(), world));
  const request = follows ? { ...asked.request, allowOtherCluster: true } : asked.request;
  const findings = judgeBackup({ ...asked, request, tables, skipped, unused, state });
  requireAcceptable(findings, {
    refusal: `${place.name} cannot be backed up into ${root.name} yet`,
    cluster: place.name,
    // All warnings are accepted, and the run reports them: a backup with warnings is better than none.
    acceptWarnings: findings.map(({ code }) => code),
  });
  const backups = await readBackups();
  const planned = tables.map(({ table, sizeBytes }) => {
    const knownBy = findKnowing(backups, { table, clusterId: place.clusterId });
    return { table, snapshot: mintSnapshotName(runId, { table }), sizeBytes, knownBy };
  });
  return {
    backupId: toSortedId({ runId, createdAt }),
    ...(follows && { request }),
    ...(nominalAt === undefined ? {} : { nominalAt, request: { ...request, cause: 'schedule' } }),
    tables: shareMappers(planned, asked),
    unused,
    ...(standbys.length > 0 && { standbys }),
    missing: withoutAwaited(missing, { backups, clusterId: place.clusterId }),
    ...(deps.inventory.storageRoots.get(root.name)?.protect && { isProtected: true }),
    findings: [...findings, ...judgeGrowth(planned)],
  };
}

function findKnowing(
  backups: readonly BackupOutline[],
  { table, clusterId }: { table: TableName; clusterId: string },
): BackupId | undefined {
  // Look for an earlier backup that has already checked this table's files. Skip expiring backups: their files may be
  // in the trash, and a file that is exported again must be checked again. Skip adopted backups: their files were never
  // compared with the cluster's (H43).
  const usable = backups
    .filter(({ record, expiringSince }) => record.adopted !== true && expiringSince === undefined)
    .map(({ record }) => record)
    .filter(({ cluster }) => cluster.clusterId === clusterId);
  const withDigests = usable.findLast(({ tables }) =>
    tables.some((one) => one.table === table && one.read !== undefined),
  );
  const isChecked = ({ tables, checksum }: BackupOutline['record']): boolean =>
    checksum !== 'length-only' && tables.some((one) => one.table === table);
  return (withDigests ?? usable.findLast(isChecked))?.id;
}

/** A scheduled run is unattended, so a table name that no longer matches must not prevent the backup of the others. */
async function readTables(
  { request, cluster, nominalAt }: AskedOperation<BackupRequest>,
  deps: StepWorld['deps'],
): Promise<Pick<BackupFacts, 'tables' | 'skipped' | 'unused'> & Required<Pick<BackupPlan, 'missing' | 'standbys'>>> {
  const existing = await cluster.listTables();
  const { tables, missing, problems } = resolveTables(request.tables, { existing, cluster: request.cluster });
  const isScheduled = request.cause === 'schedule' || nominalAt !== undefined;
  if (problems.length > 0 && (!isScheduled || tables.length === 0)) throw toRequestFailure(problems);
  const found = await inParallel({ items: tables, limit: 8 }, (table: TableName) => readSizedTable(cluster, table));
  const dropped = tables
    .filter((_, index) => found[index] === undefined)
    .map((table) => ({ table, message: `${table} was dropped on ${request.cluster} while the plan was made` }));
  const described = found.filter((description) => description !== undefined);
  const whereabouts = await readWhereabouts(deps, request.cluster, described);
  const unused = findUnused(described, whereabouts);
  return {
    standbys: await readStandbys(whereabouts, { deps, cluster: request.cluster }),
    tables: chooseTables(described, { request, isScheduled, unused }),
    unused,
    skipped: await findPhoenixLeftOut(cluster, { patterns: request.tables, existing, tables }),
    missing: [...missing, ...dropped].map((one) => ({ ...one, code: 'hbase.not-found' })),
  };
}
