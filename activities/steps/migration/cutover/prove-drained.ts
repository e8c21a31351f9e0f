import { OWN_PREFIX, type PeerId, type TableName } from '../../../../workflows/contract/names.ts';
import { findLateUnlogged } from '../../../migration/fencing/late-unlogged.ts';
import { receiveLateWrites } from '../../../migration/fencing/late-writes.ts';
import { defineActivity, type StepInput, openSide } from '../../../step/define-step.ts';
import type { StepDeps } from '../../../step/deps.ts';
import { findOpenWorkflows } from '../../../step/open-workflows.ts';
import { isRetired, readNotedPeers } from '../../../replication/retired-peers.ts';
import { drain } from '../../../migration/draining/drain.ts';
import { findLateLoads } from '../../../migration/draining/late-loads.ts';
import { keepFencedFiles } from '../../../migration/moved/late-files.ts';

/** I1: every write acknowledged before the fence is on the target, or this throws. */
export const proveDrained = defineActivity({
  name: 'proveDrained',
  plan: ({ run, markerTable }) => ({
    cluster: run.source,
    command: `Admin.rollWALWriter on every live server${describeSentinels(markerTable)}`,
    undo: 'none needed',
    doneWhen: `two listings in a row show nothing older than the roll${markerTable === undefined ? '' : ', and the sentinels are on the target'}`,
  }),
  run: async (input, world) => {
    const { ctx, deps } = world;
    const { run, markerTable, sentinel, timeLimitMs } = input;
    if (await wasCleanedUp(input, deps)) return { rolled: [], passes: [], sentinels: 0, durationMs: 0 };
    const [source, target] = await Promise.all([deps.cluster(run.source), deps.cluster(run.target)]);
    if (input.lateLoadsInto !== undefined) {
      await keepFencedFiles(await openSide(run, world), input.lateLoadsInto);
      await receiveLateWrites(run, world);
    }
    const peerIds = await leaveOutIdle(input, deps);
    const proof = await drain({ ctx, source, target, markerTable, peerIds, sentinel, timeLimitMs });
    if (input.lateLoadsInto !== undefined) await noteDrained(input, deps);
    const lateWrites = input.lateLoadsInto === undefined ? [] : await findLateUnlogged(run, world);
    if (lateWrites.length > 0) proof.lateWrites = lateWrites;
    const copying = await findOpenWorkflows(input.copies ?? [], world);
    return { ...proof, ...(await findLateLoads(input, world)), ...(copying.length > 0 ? { copying } : {}) };
  },
});

/** The key under which the record notes the final drain. The run removes its peers only after that. */
const DRAINED = 'drained';

/** Whether the run had already done its final drain and begun to remove its peers, before it was reset to this step. */
async function wasCleanedUp(
  { run, peerIds, lateLoadsInto }: StepInput<'proveDrained'>,
  deps: StepDeps,
): Promise<boolean> {
  if (lateLoadsInto === undefined) return false;
  const { record, cluster } = await openSide(run, { deps });
  if ((await record.readKept(DRAINED)) === undefined) return false;
  // The removal of a peer begins by disabling it.
  const shipping = new Set((await cluster.listPeers()).flatMap(({ id, enabled }) => (enabled ? [id] : [])));
  return peerIds.some((id) => !shipping.has(id));
}

async function noteDrained({ run }: StepInput<'proveDrained'>, deps: StepDeps): Promise<void> {
  const { record } = await openSide(run, { deps });
  await record.keepFirst(DRAINED, async () => ({ atMs: deps.nowMs() }));
}

/**
 * Leaves out the peers that ship no table of the cutover, because each of their tables was moved to a newer peer or
 * excluded from the cutover. The input includes these peers if it comes from `clean` or from a run that was reset,
 * since both take all peers from the run record. The record's fence notes show which tables are cut over.
 */
async function leaveOutIdle({ run, peerIds }: StepInput<'proveDrained'>, deps: StepDeps): Promise<PeerId[]> {
  if (peerIds.length < 2) return peerIds;
  const { record } = await openSide(run, { deps });
  const [noted, fences] = await Promise.all([readNotedPeers(record), record.readNotes('fence')]);
  const fenced = new Set(fences.map(({ subject }) => subject));
  const isLeftOut = (table: TableName): boolean =>
    fenced.size > 0 && !fenced.has(table) && !table.startsWith(OWN_PREFIX);
  const idle = noted.filter((peer, at) => {
    const tables = peer.tables.filter(({ table }) => !isLeftOut(table));
    return tables.length === 0 || isRetired({ tables }, noted.slice(at + 1));
  });
  return peerIds.filter((id) => !idle.some((peer) => peer.id === id));
}

function describeSentinels(markerTable: TableName | undefined): string {
  return markerTable === undefined ? '' : `; a put into each region of ${markerTable}`;
}
