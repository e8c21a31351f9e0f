import type { UnshippedWrites } from '../../../../workflows/contract/migration/failover.ts';
import type { TableName } from '../../../../workflows/contract/names.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { HELD_UP_MS } from '../../../facts/read-clocks.ts';
import type { HBaseCluster } from '../../../hbase/cluster.ts';
import { inParallel } from '../../../in-parallel.ts';
import { readFailedOver } from '../../../migration/failover/failover-record.ts';
import { readTouched } from '../../../migration/proof-window/read-touched.ts';
import { listUnshippedWals } from '../../../migration/proof-window/window-wals.ts';
import { readNotedPeers } from '../../../replication/retired-peers.ts';
import { encodePathName } from '../../../run-record/record-paths.ts';
import type { StepContext } from '../../../step/context.ts';
import { defineActivity, openSide, type RunSide, type StepWorld } from '../../../step/define-step.ts';

const ROWS_IN_A_FILE = 1_000;
const ROWS_AT_ONCE = 8;

/**
 * The queues of the disabled peers name every row with a write that has not arrived. Each of these rows that differs becomes a
 * line with its cells on both clusters. The files stay on the source, so no data leaves a cluster (I6).
 */
export const exportUnshipped = defineActivity({
  name: 'exportUnshipped',
  on: ({ run }) => run.source,
  run: async ({ run }, world) => {
    const source = await openSide(run, world);
    // A run that was reset comes here again when its peers are gone.
    const { suffix, ...unshipped } = await source.record.keepFirst('unshipped', () => exportAll(run, source, world));
    // A removal can act after its attempt has ended (H27), so it never names a file of the export that counts.
    const { files } = source.cluster;
    for (const { name } of await files.list(unshipped.folder))
      if (!name.endsWith(suffix)) await files.remove(`${unshipped.folder}/${name}`);
    return unshipped;
  },
});

interface Export extends UnshippedWrites {
  /** The end of the names of this attempt's files. */
  suffix: string;
}

async function exportAll(run: RunRef, source: RunSide, world: StepWorld): Promise<Export> {
  const folder = `${source.record.folder.replace(/\/runs\/[^/]+$/, '')}/unshipped/${run.runId}`;
  const { touched, gaps } = await listTouched(run, source, world);
  const suffix = `.${world.deps.mintId()}.jsonl`;
  const pair = { source: source.cluster, target: await world.deps.cluster(run.target), ctx: world.ctx, folder, suffix };
  const tables: UnshippedWrites['tables'] = [];
  for (const [table, rows] of touched)
    tables.push({ table, rows: await exportTable(pair, table, [...rows].toSorted()) });
  return { folder, suffix, tables, ...(gaps.length > 0 && { gaps }) };
}

async function listTouched(run: RunRef, { cluster, record }: RunSide, world: StepWorld) {
  const { ctx } = world;
  const failedOver = await readFailedOver(run, world);
  const [noted, listed] = await Promise.all([readNotedPeers(record), cluster.listPeers()]);
  const peerIds = noted.map(({ id }) => id).filter((id) => listed.some((peer) => peer.id === id));
  const gaps = new Set([
    ...noted.filter(({ id }) => !peerIds.includes(id)).map(({ id }) => `peer ${id} was removed with its queues`),
    ...failedOver.filter(({ provenUntil }) => !provenUntil).map(({ table }) => `${table} was not proven equal`),
  ]);
  const touched = new Map(failedOver.map(({ table }) => [table, new Set<string>()]));
  const provenMs = failedOver.map(({ provenUntil }) => (provenUntil === undefined ? 0 : Date.parse(provenUntil)));
  await readTouched({
    ctx,
    cluster,
    wals: await listUnshippedWals({ cluster, ctx }, peerIds),
    tables: [...touched.keys()],
    sinceMs: Math.max(0, Math.min(...provenMs) - HELD_UP_MS),
    take: async ({ table, rows, loadedRegions }) => {
      ctx.progress({ table, phase: 'reading which rows were not shipped' });
      for (const row of rows) touched.get(table)?.add(row);
      if (loadedRegions.length > 0) gaps.add(`files were bulk-loaded into ${table}`);
    },
  });
  return { touched, gaps: [...gaps] };
}

interface Pair {
  source: HBaseCluster;
  target: HBaseCluster;
  ctx: StepContext;
  folder: string;
  suffix: string;
}

/** @returns the number of rows that differ. */
async function exportTable(
  { source, target, ctx, folder, suffix }: Pair,
  table: TableName,
  rows: string[],
): Promise<number> {
  let exported = 0;
  for (let done = 0; done < rows.length; done += ROWS_IN_A_FILE) {
    const items = rows.slice(done, done + ROWS_IN_A_FILE);
    const read = await inParallel({ items, limit: ROWS_AT_ONCE }, async (row) => {
      const [here, there] = await Promise.all([source.readVersions(table, row), target.readVersions(table, row)]);
      const isEqual = JSON.stringify(here) === JSON.stringify(there);
      return isEqual ? [] : [`${JSON.stringify({ table, row, source: here, target: there })}\n`];
    });
    const lines = read.flat();
    const path = `${folder}/${encodePathName(table)}-${done / ROWS_IN_A_FILE}${suffix}`;
    if (lines.length > 0) await source.files.create(path, lines.join(''), { isPrivate: true });
    exported += lines.length;
    ctx.progress({ phase: 'exporting rows', table, done: done + items.length, total: rows.length, unit: 'rows' });
  }
  return exported;
}
