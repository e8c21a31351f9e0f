import { Failure } from '../../../../workflows/contract/failure.ts';
import type { UnshippedWrites } from '../../../../workflows/contract/migration/failover.ts';
import type { FamilyName, PeerId, TableName } from '../../../../workflows/contract/names.ts';
import type { RunRef } from '../../../../workflows/contract/run.ts';
import { HELD_UP_MS } from '../../../facts/read-clocks.ts';
import type { TableDescription } from '../../../hbase/cluster.ts';
import { exportRows, type RowExport } from '../../../migration/failover/export-rows.ts';
import { readFailover } from '../../../migration/failover/failover-record.ts';
import { toUnshippedFolder } from '../../../migration/failover/unshipped-files.ts';
import { readPlan } from '../../../migration/planning/read-plan.ts';
import { readTouched } from '../../../migration/proof/wals/read-touched.ts';
import { openWindowSide } from '../../../migration/proof/wals/retaining-peers.ts';
import { listUnshippedWals, selectWalsFrom } from '../../../migration/proof/wals/window-wals.ts';
import { readNotedPeers } from '../../../replication/retired-peers.ts';
import { defineActivity, openSide, type RunSide, type StepWorld } from '../../../step/define-step.ts';

/**
 * Exports the writes that never reached the target. Every row with such a write appears in the source's WALs after the
 * time up to which its table is proven equal. Each of these rows that differs becomes a line with its cells on both
 * clusters. The files stay on the source, so no data leaves a cluster (I6).
 */
export const exportUnshipped = defineActivity({
  name: 'exportUnshipped',
  on: ({ run }) => run.source,
  run: async ({ run }, world) => {
    const source = await openSide(run, world);
    // Store the result in the run record. A run that was reset repeats this step, and by then the peers that kept the
    // WALs may be gone.
    const { suffix, ...unshipped } = await source.record.keepFirst('unshipped', () => exportAll(run, source, world));
    // Remove the files of other attempts, but only now that the result is stored. A removal can take effect after its
    // attempt has ended (H27), so it must never name a file that may still become part of the result.
    const { files } = source.cluster;
    for (const { name } of await files.list(unshipped.folder))
      if (!name.endsWith(suffix)) await files.remove(`${unshipped.folder}/${name}`);
    return unshipped;
  },
});

interface Export extends UnshippedWrites {
  /** The suffix of the files that this attempt has written. */
  suffix: string;
}

async function exportAll(run: RunRef, source: RunSide, world: StepWorld): Promise<Export> {
  const folder = toUnshippedFolder(source.record, run.runId);
  const { touched, gaps } = await listTouched(run, source, world);
  const suffix = `.${world.deps.mintId()}.jsonl`;
  const pair = { source: source.cluster, target: await world.deps.cluster(run.target), ctx: world.ctx, folder, suffix };
  const { families } = (await readPlan(run, world.deps)).request;
  const tables: UnshippedWrites['tables'] = [];
  for (const [table, rows] of touched) {
    const found = await source.cluster.readTable(table);
    if (found === undefined) gaps.push(`${table} was dropped on ${run.source}`);
    else if (!found.enabled && rows.size > 0) throw toDisabled(run, table);
    else {
      const leftOut = await listLeftOut(pair, found, families?.[table]);
      tables.push({ table, rows: await exportRows({ ...pair, leftOut }, table, [...rows].toSorted()) });
    }
  }
  return { folder, suffix, tables, ...(gaps.length > 0 && { gaps }) };
}

/** The families of either cluster that the run does not replicate. Their writes were never meant to arrive. */
async function listLeftOut(
  { target }: Pick<RowExport, 'target'>,
  found: TableDescription,
  wanted: readonly FamilyName[] | undefined,
): Promise<FamilyName[]> {
  if (wanted === undefined) return [];
  const all = [...found.families, ...((await target.readTable(found.table))?.families ?? [])];
  return all.map(({ name }) => name).filter((name) => !wanted.includes(name));
}

function toDisabled({ source: cluster }: RunRef, table: TableName): Failure {
  const message = `${table} is disabled on ${cluster}, so its rows cannot be read. Run \`enable '${table}'\` there: it stays READONLY.`;
  return new Failure('hbase.refused', message, { cluster, table });
}

async function listTouched(run: RunRef, source: RunSide, world: StepWorld) {
  const { ctx } = world;
  const { cluster } = source;
  const { tables } = await readFailover(run, world);
  const { peerIds, removed } = await listKeepers(run, source, world);
  const gaps = new Set([
    ...removed.map((id) => `peer ${id} was removed with its queues`),
    ...tables.filter(({ provenUntil }) => !provenUntil).map(({ table }) => `${table} was not proven equal`),
    ...tables.flatMap(({ table, doubts = [] }) => doubts.map((doubt) => `${table}: ${doubt}`)),
  ]);
  const touched = new Map(tables.map(({ table }) => [table, new Set<string>()]));
  const wals = await listUnshippedWals({ cluster, ctx }, peerIds);
  // Read the WALs separately for the tables whose proof is missing or in doubt. They may need much older WALs, which
  // the other tables then do not have to read.
  for (const group of Map.groupBy(tables, ({ doubts, provenUntil }) => !doubts && provenUntil !== undefined).values()) {
    const provenMs = group.map(({ provenUntil }) => (provenUntil === undefined ? 0 : Date.parse(provenUntil)));
    const sinceMs = Math.max(0, Math.min(...provenMs) - HELD_UP_MS);
    await readTouched({
      ctx,
      cluster,
      wals: selectWalsFrom(wals, sinceMs),
      tables: group.map(({ table }) => table),
      sinceMs,
      take: async ({ table, rows, loadedRegions }) => {
        ctx.progress({ table, phase: 'reading which rows were not shipped' });
        for (const row of rows) touched.get(table)?.add(row);
        if (loadedRegions.length > 0) gaps.add(`files were bulk-loaded into ${table}`);
      },
    });
  }
  return { touched, gaps: [...gaps] };
}

/**
 * Lists the run's shipping peers and its holders, the disabled peers that only keep WALs. A shipping peer releases a
 * WAL even if it has skipped entries, such as those without a scope, but the holders still keep that WAL.
 */
async function listKeepers(
  run: RunRef,
  { cluster, record }: RunSide,
  world: StepWorld,
): Promise<{ peerIds: PeerId[]; removed: PeerId[] }> {
  const [peers, { retainingPeers }, listed] = await Promise.all([
    readNotedPeers(record),
    openWindowSide(run, world, 'source'),
    cluster.listPeers(),
  ]);
  const isListed = (id: PeerId): boolean => listed.some((peer) => peer.id === id);
  // The run record lists a holder before it is added and until after it is removed, so a listed holder may be absent.
  // One remaining holder is enough.
  const lostHolders = retainingPeers.some(({ id }) => isListed(id)) ? [] : retainingPeers;
  return {
    peerIds: [...peers, ...retainingPeers].map(({ id }) => id).filter(isListed),
    removed: [...peers, ...lostHolders].map(({ id }) => id).filter((id) => !isListed(id)),
  };
}
