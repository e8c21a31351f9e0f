/**
 * With the fence `command`, HBase still takes writes after the mark. The peer ships those of a client that ignores the
 * command, unless they have no WAL. These are found by their sequence IDs, and exported (H19).
 */
import { Failure } from '../../../workflows/contract/failure.ts';
import type { LateWrites } from '../../../workflows/contract/migration/late-writes.ts';
import type { PlannedTable } from '../../../workflows/contract/migration/plan.ts';
import type { TableName } from '../../../workflows/contract/names.ts';
import { plural } from '../../../workflows/contract/quantities.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import { openSide, type RunSide, type StepWorld } from '../../step/define-step.ts';
import { exportRows } from '../failover/export-rows.ts';
import { toUnshippedFolder } from '../failover/unshipped-files.ts';
import { readPlan } from '../planning/read-plan.ts';
import { addLogged, type IdLedger, openLedger, settleLedger } from '../../facts/id-ledger.ts';
import { type IdReadings, readKeptIds, waitForLastIds } from '../proof/sequence-ids/last-ids.ts';
import { findSkipsWal } from '../proof/sequence-ids/skips-wal.ts';
import { readTouched, type TouchedReading } from '../proof/wals/read-touched.ts';
import { listNewestWals } from '../proof/wals/window-wals.ts';

const MAX_ROWS_OF_REGION = 200_000;
/** The readings are timed by a worker's clock, and WALs by those of the servers. */
const SKEW_MS = 60_000;

/** Call it inside the fence, before the last compare. */
export async function keepFencedIds(
  source: RunSide,
  { epoch, tables }: { epoch: number; tables: TableName[] },
  { ctx }: StepWorld,
): Promise<void> {
  await source.record.keepFirst(toName(epoch), () => waitForLastIds({ cluster: source.cluster, ctx }, tables));
}

/** Call it after the last drain, which has rolled the WALs. */
export async function findLateUnlogged(run: RunRef, world: StepWorld): Promise<LateWrites[]> {
  const source = await openSide(run, world);
  const mark = (await source.record.readMarks()).find(({ decision }) => decision === 'cut-over');
  const fenced = mark === undefined ? {} : await readKeptIds(source, toName(mark.epoch));
  if (Object.keys(fenced).length === 0) return [];
  return source.record.keepFirst('late-unlogged', async () => {
    try {
      return await exportAll({ run, source, world }, fenced);
    } catch (error) {
      // The clients have moved, so a lost WAL must not keep the run from ending.
      if (!(error instanceof Failure && error.code === 'verify.unreadable')) throw error;
      return Object.keys(fenced).map((table) => toUnknown(run, table, error.message));
    }
  });
}

interface Search {
  run: RunRef;
  source: RunSide;
  world: StepWorld;
}

async function exportAll(search: Search, fenced: IdReadings): Promise<LateWrites[]> {
  const { run, source, world } = search;
  const reader = { cluster: source.cluster, ctx: world.ctx };
  const readings = Object.entries(fenced).flatMap(([table, reading]) => (reading ? [{ table, reading }] : []));
  const ledgers = new Map(readings.map(({ table, reading }) => [table, openLedger(reading)]));
  const tables = [...ledgers.keys()];
  const last = await waitForLastIds(reader, tables);
  const fromMs = Math.min(...readings.map(({ reading }) => reading.atMs)) - SKEW_MS;
  const take: TouchedReading['take'] = async ({ table, ids = {} }) => addLogged(ledgers.get(table) as IdLedger, ids);
  const wals = await listNewestWals(run, { fromMs, world });
  await readTouched({ ...reader, wals, tables, sinceMs: Number.MAX_SAFE_INTEGER, withIds: true, take });
  const found: LateWrites[] = [];
  for (const planned of (await readPlan(run, world.deps)).tables) {
    const { table, leftOut = [] } = planned;
    const [ledger, reading] = [ledgers.get(table), last[table]];
    if (ledger === undefined || reading === undefined) continue;
    // Any late batch may hide such a write, and there should be few. But families that stay behind are rightly written.
    const trustsEntries = leftOut.length > 0 && !(await findSkipsWal(source, table, false));
    const { byIds, whole } = settleLedger(ledger, reading, trustsEntries);
    const rows = new Set<string>();
    const reasons = whole.map((region) => `the region ${region} is new`);
    for (const { region, ranges } of byIds)
      for (const answer of await source.cluster.listRowsByIds([{ table, region, ranges }], MAX_ROWS_OF_REGION))
        if ('whyNot' in answer) reasons.push(`in the region ${region}, ${answer.whyNot}`);
        else for (const row of answer.rows) rows.add(row);
    found.push(...(await exportTable(search, planned, [...rows].toSorted())));
    if (reasons[0] !== undefined) found.push(toUnknown(run, table, reasons[0]));
  }
  return found;
}

async function exportTable(
  { run, source, world }: Search,
  planned: PlannedTable,
  rows: string[],
): Promise<LateWrites[]> {
  const { table, leftOut = [], renamed } = planned;
  const folder = toUnshippedFolder(source.record, run.runId);
  const place = { source: source.cluster, target: await world.deps.cluster(run.target), ctx: world.ctx, folder };
  const count = await exportRows({ ...place, suffix: '.jsonl', leftOut, renamedTo: renamed?.as }, table, rows);
  if (count === 0) return [];
  return [
    {
      kind: 'unlogged',
      cluster: run.source,
      table,
      what: `${plural(count, 'row was', 'rows were')} written after the last compare, perhaps without WAL, and ${run.target} has other cells`,
      kept: `the folder ${folder} on ${run.source}`,
      command: `apply these files on ${run.target} with docs/examples/apply-unshipped.rb, as docs/way-back.md shows`,
    },
  ];
}

function toUnknown({ source, target }: RunRef, table: TableName, why: string): LateWrites {
  return {
    kind: 'unknown',
    cluster: source,
    table,
    what: `rows may have been written without WAL after the last compare: ${why}`,
    command: `make sure that no client wrote to ${source} after your fence command, or repeat its writes on ${target}`,
  };
}

function toName(epoch: number): string {
  return `fenced-ids-${epoch}`;
}
