import type { DrillPlan, PlannedDrillTable } from '../../../../workflows/contract/backup/plans.ts';
import type { BackedUpTable, BackupOutline, Catalogue } from '../../../../workflows/contract/backup/record.ts';
import type { DrillRequest } from '../../../../workflows/contract/backup/requests.ts';
import { DRILL } from '../../../../workflows/contract/backup/requests/test-restore.ts';
import { requireBackup } from '../../../backup/catalogue/choose-backup.ts';
import { groupBySet, listHeld, listSetTables } from '../../../backup/catalogue/set-tables.ts';
import { readChosen } from '../../../backup/catalogue/read-chosen.ts';
import { addPeers } from '../../../facts/add-peers.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { readSchemaDoubts } from '../../../facts/table-classes.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { scratchNamespace } from '../../../names/own-names.ts';
import { mintScratchName, mintSnapshotName } from '../../../names/mint-names.ts';
import { judgeBringIn } from '../../../backup/preflight/judge-restore.ts';
import { type AskedOperation, type OwnPlan, planAsked } from '../../../backup/preflight/plan-asked.ts';
import { findScratchPlace } from '../../../comparing/scratch-place.ts';
import { openUsableRoot } from '../../../backup/roots/usable-root.ts';
import { compareAge } from '../../../backup/catalogue/backup-order.ts';

export const planDrill = defineActivity({
  name: 'planDrill',
  run: planAsked<DrillPlan>({ operation: 'drill', parse: DRILL.parse, plan }),
});

async function plan(
  { request, root, cluster, facts, runId }: AskedOperation<DrillRequest>,
  { deps }: StepWorld,
): Promise<OwnPlan<DrillPlan>> {
  const catalogue = await openUsableRoot({ cluster, root, deps });
  await findScratchPlace(cluster, root);
  const { records } = await readChosen(catalogue, (outlines) => ({ from: [choose(outlines, request)] }));
  const [record] = records;
  const clusters = [...deps.inventory.clusters.values()];
  const findings = judgeBringIn({
    cluster: request.cluster,
    facts: await addPeers(cluster, facts),
    record,
    tables: record.tables,
    doubts: await readSchemaDoubts(cluster, record.tables),
    protectedClusters: clusters.filter((one) => one.protected).map(({ name }) => name),
    otherClusters: clusters.map(({ name }) => name).filter((name) => name !== request.cluster),
  });
  // All warnings are accepted: a drill exists to find out whether they matter.
  const acceptWarnings = findings.map(({ code }) => code);
  requireAcceptable(findings, {
    refusal: `The drill on ${request.cluster} cannot start yet`,
    cluster: request.cluster,
    acceptWarnings,
  });
  return {
    request: { ...request, set: record.set },
    backupId: record.id,
    namespace: scratchNamespace(runId),
    tables: toPlanned(runId, record.tables),
    findings,
  };
}

function choose(catalogue: Catalogue, { backup, set }: DrillRequest): BackupOutline {
  const chosen = backup === undefined ? chooseForDrill(catalogue.backups, { set }) : undefined;
  if (chosen) return chosen;
  // Either the request names a backup, or no backup is suitable. `requireBackup` then finds the named one, or fails
  // with the reason and the choices.
  return requireBackup(catalogue, {
    // A backup that is requested by name is accepted even if it is recorded as damaged, since only a drill can clear
    // that record. This is safe, since the drill checks every file before it writes anything.
    backup,
    evenDamaged: backup !== undefined,
    set,
  });
}

/**
 * The budget for reading a backup cell by cell through the gateways, about twenty minutes. The rest is checked by file
 * digests.
 */
const MAX_READ_BYTES = 50 * 1_024 ** 3;

/**
 * Plans how much of each table the drill reads. If the backup has file digests, they prove its content, so a large
 * table is only sampled, to show that HBase can read it. Without digests, all cells are read.
 */
export function toPlanned(runId: string, tables: readonly BackedUpTable[]): PlannedDrillTable[] {
  const shareBytes = findShare(tables.filter(({ read }) => read !== undefined).map(({ bytes }) => bytes));
  return tables.map(({ table, snapshot, bytes, read }) => ({
    table: `${scratchNamespace(runId)}:${mintScratchName(table)}`,
    from: table,
    exported: snapshot,
    snapshot: mintSnapshotName(runId, { table }),
    sizeBytes: bytes,
    ...(read !== undefined && bytes > shareBytes && { everyNthRegion: Math.ceil(bytes / shareBytes) }),
  }));
}

/** Small tables are read whole, and the others share equally what is left of the budget. */
function findShare(sizes: readonly number[]): number {
  let leftBytes = MAX_READ_BYTES;
  for (const [at, bytes] of sizes.toSorted((a, b) => a - b).entries()) {
    const shareBytes = leftBytes / (sizes.length - at);
    if (bytes > shareBytes) return shareBytes;
    leftBytes -= bytes;
  }
  return Infinity;
}

/**
 * Picks a backup with the tables that have gone longest without a drill, and with as many of them as possible (H112).
 * Among those, it picks the backup that has gone longest without one, counted from its creation if it never had one. It
 * considers only backups that are undamaged and not expiring. A drill that found differences also counts as the last
 * drill, so that one bad backup does not block the drills of all others. Pure.
 */
export function chooseForDrill(
  backups: readonly BackupOutline[],
  { set }: { set?: string | undefined },
): BackupOutline | undefined {
  const ranked = groupBySet(backups.filter(({ record }) => (set ?? record.set) === record.set)).flatMap(rank);
  return ranked.toSorted(
    (a, b) =>
      a.drilledMs - b.drilledMs ||
      b.tables - a.tables ||
      getLastCheckedMs(a.state) - getLastCheckedMs(b.state) ||
      compareAge(a.state, b.state),
  )[0]?.state;
}

interface RankedBackup {
  state: BackupOutline;
  /** The oldest last drill among its tables, or 0 if one has had none. `tables` counts those that have this time. */
  drilledMs: number;
  tables: number;
}

function rank(ofSet: readonly BackupOutline[]): RankedBackup[] {
  const drills = new Map([...listSetTables(ofSet.map(({ record }) => record))].map((table) => [table, 0]));
  for (const state of ofSet.filter(({ lastDrill, provenAt }) => (lastDrill ?? provenAt) !== undefined))
    for (const table of listHeld(state.record).filter((one) => drills.has(one)))
      drills.set(table, Math.max(drills.get(table) ?? 0, getLastCheckedMs(state)));
  return ofSet
    .filter(({ damaged, expiringSince }) => damaged.length === 0 && expiringSince === undefined)
    .map((state) => {
      const timesMs = listHeld(state.record).flatMap((table) => drills.get(table) ?? []);
      const drilledMs = Math.min(Number.MAX_SAFE_INTEGER, ...timesMs);
      return { state, drilledMs, tables: timesMs.filter((ms) => ms === drilledMs).length };
    });
}

function getLastCheckedMs({ record, provenAt, lastDrill }: BackupOutline): number {
  const checks = [lastDrill?.finishedAt, provenAt].filter((at) => at !== undefined).map((at) => Date.parse(at));
  return checks.length === 0 ? Date.parse(record.finishedAt) : Math.max(...checks);
}
