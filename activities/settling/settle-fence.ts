import { STAYS_DISABLED } from '../../workflows/contract/migration/moved-tables.ts';
import type { SettledNotes } from '../../workflows/contract/notes.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { dependsOnMark, type HeldAttempt, releaseWrites, sealMoved } from '../migration/hold/hold-writes.ts';
import type { FenceNote, GuardNote } from '../run-record/note-values.ts';
import { callFenceCommand } from '../migration/fencing/fence-application.ts';
import { giveBack, type TableFence } from '../fences/fence-one-table.ts';
import { requireUnfenceMark } from '../migration/fencing/marks.ts';
import { findMovedLabel, labelDisabledTables } from './label-moved.ts';
import { alterAsOwn, type Leftover, type NoteCheck, settleEach, type Settling } from './settling.ts';
import { readEndMs } from '../migration/fencing/guard-jobs.ts';
import { readResult, stopGuard } from '../migration/fencing/stop-guard.ts';

export async function settleFences(settling: Settling): Promise<SettledNotes> {
  await labelDisabledTables(settling);
  return settleEach<'fence'>(settling, checkFence);
}

/**
 * If the run is undone, the source accepts writes again, unless the mark (the file that decides the cutover attempt)
 * says `cut-over`. If the run has completed, the source stays fenced, so that a forgotten writer gets no
 * acknowledgement (H9).
 */
const checkFence: NoteCheck<FenceNote> = async ({ value }, settling) => {
  if (settling.outcome === 'completed') return checkLastingFence(value, settling);
  // Set the mark of the cutover attempt to `unfence`, unless the attempt already has a mark. A fence request that is
  // still in flight then has no effect.
  if (!settling.dryRun) await requireUnfenceMark(settling.sourceRecord, { run: settling.run, epoch: value.epoch });
  if (value.fence === 'hold') {
    const act = (): Promise<void> => releaseWrites(toHeldAttempt(value, settling), settling.world);
    return { state: 'there', action: 'give writes back', proven: true, act };
  }
  return value.fence === 'command' ? checkCommandFence(value, settling) : checkTableFence(value, settling);
};

async function checkLastingFence(note: FenceNote, settling: Settling): Promise<Leftover> {
  const { cluster } = settling;
  const { table, fence, command, readOnlyBefore } = note;
  const now = await cluster.readTable(table);
  const unfence = `temporal-hbase unfence ${cluster.name} ${toShellWord(table)}`;
  const label = async (): Promise<void> => {
    const attributes = now && (await findMovedLabel(now, settling));
    if (attributes) await alterAsOwn(settling, table, { attributes });
  };
  const held = toHeldAttempt(note, settling);
  if (fence === 'hold' && (await dependsOnMark(held, settling.world.deps)))
    return { state: 'there', action: 'make it READONLY', act: () => sealMoved(held, settling.world).then(label) };
  if (fence === 'command') {
    const why = 'its application stays fenced from the source';
    const both = `${unfence} && ${command} unfence`;
    if (now?.readOnly === true && !now.enabled) return { state: 'kept', why: STAYS_DISABLED, command: both, label };
    return now?.readOnly === true && !readOnlyBefore
      ? { state: 'kept', why: `${why}, and it is READONLY`, command: both, label }
      : { state: 'kept', why, command: `${command} unfence`, label };
  }
  if (!now || (now.enabled && !now.readOnly)) return { state: 'settled' };
  const ofReaders = fence === 'hold' ? '' : '; one that reads gets old rows, unless you disable it';
  const why = now.enabled
    ? `it stays fenced, so that a client that still writes there gets an error${ofReaders}`
    : STAYS_DISABLED;
  return { state: 'kept', why, command: unfence, label };
}

function toHeldAttempt({ table, epoch }: FenceNote, { run, cluster, record }: Settling): HeldAttempt {
  return { run, epoch, side: { cluster, record }, tables: [table] };
}

async function checkTableFence(note: FenceNote, { cluster, world, dryRun, sourceRecord }: Settling): Promise<Leftover> {
  const { table, readOnlyBefore } = note;
  const now = await cluster.readTable(table);
  if (!now) return { state: 'settled', action: 'the table is gone' };
  const fence: TableFence['fence'] = note.fence === 'disable' ? 'disable' : 'readonly';
  const isOpen = now.readOnly === readOnlyBefore && (fence === 'readonly' || now.enabled);
  if (isOpen && dryRun) return { state: 'settled', action: 'takes writes' };
  // Act even if the descriptor shows no fence: the regions may still be reopening, and `giveBack` waits for them.
  const act = () =>
    giveBack({ ctx: world.ctx, cluster, table, fence }, readOnlyBefore, sourceRecord.markPath(note.epoch));
  return { state: 'there', action: 'give writes back', proven: true, act };
}

/**
 * The fence command unfences all tables at once, and only its exit code shows the result. So it is run only for the
 * first table's note.
 */
function checkCommandFence({ table, epoch, command }: FenceNote, { run, world, notes }: Settling): Leftover {
  const action = `${command} unfence`;
  if (notes[0]?.subject !== table) return { state: 'settled', action };
  const tables = notes.map(({ subject }) => ({ table: subject, readOnlyBefore: false }));
  const input = { run, epoch, fence: 'command' as const, tables, command };
  return { state: 'there', action, proven: true, act: () => callFenceCommand(input, 'unfence', world) };
}

/**
 * Ends a fence guard, the process that lifts a fence when no worker does. An armed guard exits by itself once its
 * cutover attempt (`epoch`) has a mark, so an attempt without a mark gets the mark `unfence`. The mark also voids a
 * fence request that is still in flight. Ending the guard is safe, since the run's fences are settled before its
 * guards.
 *
 * A guard that was started but never armed belongs to no attempt, and is simply stopped.
 */
export const checkGuard: NoteCheck<GuardNote> = async ({ value }, settling) => {
  const { jobs, run, sourceRecord, world } = settling;
  const { epoch, key } = value;
  const { phase } = await jobs.poll(key);
  if (phase === 'absent' || phase === 'exited' || phase === 'lost') return { state: 'settled' };
  // A guard that was started in advance and armed later has two notes: one without an epoch, and one with it. It is
  // settled through the second.
  const isArmed = settling.notes.some((note) => isArmedFor(note.value as GuardNote, key));
  if (epoch === undefined && isArmed) return { state: 'settled' };
  if (epoch === undefined)
    return { state: 'there', action: 'end the fence guard that was ready', act: () => jobs.stop(key) };
  const guard = { key, epoch, jobs, record: sourceRecord, ctx: world.ctx };
  const isOver = async (): Promise<boolean> => world.ctx.nowMs() > (await readEndMs(guard, guard));
  if (phase === 'unknown' && ((await readResult(guard)) !== undefined || (await isOver()))) return { state: 'settled' };
  const act = async (): Promise<void> => {
    await sourceRecord.setMark(epoch, 'unfence', run.workflowId);
    await stopGuard(guard);
  };
  return { state: 'there', action: `end the fence guard of attempt ${epoch}`, act };
};

function isArmedFor(note: GuardNote, key: string): boolean {
  return note.key === key && note.epoch !== undefined;
}
