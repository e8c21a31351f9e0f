import { afterAll, beforeAll, expect, test } from 'vitest';
import { loadInventory } from '../../../activities/inventory/load-inventory.ts';
import { openPlanned } from '../../../activities/backup/wals/open-archive.ts';
import type { StepWorld } from '../../../activities/step/define-step.ts';
import { archiveHeldWals } from '../../../activities/steps/backup/archive/archive-held-wals.ts';
import { openHolders } from '../../../activities/steps/backup/archive/open-holders.ts';
import { planArchive } from '../../../activities/steps/backup/archive/plan-archive.ts';
import { recordTick } from '../../../activities/steps/backup/archive/record-tick.ts';
import { rollHeldWals } from '../../../activities/steps/backup/archive/roll-held-wals.ts';
import { rotateHolder } from '../../../activities/steps/backup/archive/rotate-holder.ts';
import { leaseRoot } from '../../../activities/steps/backup/run/lease-root.ts';
import { openRun } from '../../../activities/steps/run/open-run.ts';
import { loadTables, startSandbox } from '../../../sandbox/index.ts';
import { createDeps } from '../../../worker/deps.ts';
import { tickPurpose } from '../../../workflows/contract/backup/archive.ts';
import { createPlainContext } from '../../support/plain-context.ts';
import { tell } from '../../support/tell.ts';
import { bulkLoad } from '../migrate/bulk-load.ts';
import { listArchived } from '../../support/list-archived.ts';

const TABLE = 'ticks:t';
const ROWS = 30;
const REQUEST = { cluster: 'old', tables: ['ticks:*'], root: 'backups', set: 'ticks' };

let sandbox: Awaited<ReturnType<typeof startSandbox>>;
let deps: ReturnType<typeof createDeps>;

beforeAll(async () => {
  sandbox = await startSandbox({ yarn: true, pinnedTemporal: true });
  // The steps run without Temporal here.
  deps = { ...createDeps(loadInventory(sandbox.clustersFile)), readWaitAttribute: undefined };
});

afterAll(async () => {
  await deps?.close();
  await sandbox?.[Symbol.asyncDispose]();
});

/** As the workflow does it; even the smallest tick goes by a job here. */
async function tick(world: StepWorld, name: string) {
  const planned = await planArchive.run({ request: REQUEST, workflowId: name }, world);
  const plan = { ...planned, jobAboveBytes: 0 };
  const { runId, workflowId, inventoryDigest, root, set } = plan;
  const run = { runId, workflowId, source: 'old', target: 'old', inventoryDigest };
  const input = { run, plan };
  await openRun.run({ plan: planned }, world);
  await leaseRoot.run({ run, root, mode: 'exclusive', archive: set, purpose: tickPurpose(set) }, world);
  const opened = await openHolders.run(input, world);
  const holders = await rollHeldWals.run({ ...input, holders: opened }, world);
  const wals = await archiveHeldWals.run({ ...input, holders }, world);
  await rotateHolder.run({ ...input, holders, wals }, world);
  const recorded = await recordTick.run({ ...input, holders, wals }, world);
  const archive = await openPlanned(world.deps, plan);
  await archive.leases.release(runId);
  return { planned, wals, recorded, archive, jobs: await (await world.deps.jobs('old')).list(runId) };
}

test('an archive tick on YARN copies WALs in a job, whose index matches what an agent reads from them', async () => {
  const cluster = await deps.cluster('old');
  const lines: string[] = [];
  tell(() => lines.join('\n'));
  const ctx = createPlainContext({
    onProgress: (report) => lines.push(`${new Date().toISOString()} ${JSON.stringify(report)}`),
    onLog: (line) => lines.push(line),
  });
  const { old } = sandbox.description.clusters;
  await loadTables(old, [{ name: TABLE, regions: 2, families: [{ name: 'a' }] }]);
  const first = await tick({ ctx, deps }, 'first');
  expect(first.planned.jobAboveBytes).toBeGreaterThan(2 ** 30);
  expect(first.jobs).toEqual([]);

  for (let row = 0; row < ROWS; row += 1)
    await cluster.putRow(TABLE, { row: `${row % 10}${row % 10}`, family: 'a', qualifier: 'q', value: 'aa' });
  await bulkLoad(old, { table: TABLE, row: 'loaded' });
  const { wals, recorded, archive, jobs } = await tick({ ctx, deps }, 'second');

  expect(jobs).toEqual([expect.stringContaining('/archiveHeldWals/of-set/1')]);
  expect(wals).toMatchObject({ missing: [], lost: [] });
  expect(recorded).toMatchObject({ breaks: [], coveredFromMs: first.recorded.coveredToMs });
  const indexed = (await listArchived(archive)).wals;
  expect(indexed).toHaveLength(wals.count);
  for (const { bytes, sha256, entries, tables, firstMs, lastMs, ...wal } of indexed) {
    const toUri = archive.paths.wal(wal);
    const found = await cluster.copyWal({ from: toUri, toUri, draftsUri: archive.paths.drafts, tables: [TABLE] });
    expect(found).toEqual({ created: false, bytes, sha256, entries, tables, firstMs, lastMs });
  }
  const mine = indexed.flatMap(({ tables }) => tables).filter(({ table }) => table === TABLE);
  expect(mine.reduce((sum, { edits }) => sum + edits, 0)).toBe(ROWS);
  expect(mine.reduce((sum, { bulkLoadFiles }) => sum + bulkLoadFiles, 0)).toBe(1);
  expect(await cluster.files.list(archive.paths.drafts)).toEqual([]);
});
