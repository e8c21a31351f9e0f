import { toCleanCommand } from '../../../workflows/contract/kept.ts';
import { type AuditResult, NOTE_KINDS, type SettledNotes } from '../../../workflows/contract/notes.ts';
import { type Outcome, type RunRef, type Side, sidesOf } from '../../../workflows/contract/run.ts';
import { defineActivity, type StepWorld, openSide } from '../../step/define-step.ts';
import { toSecondFailsafeName, toUndoneName } from '../../names/own-names.ts';
import type { NoteValues } from '../../run-record/note-values.ts';
import { toLastingFolder } from '../../run-record/record-paths.ts';
import { hasStage } from '../../restoring/replaced-table.ts';
import { inParallel } from '../../in-parallel.ts';
import { findByPrefix } from '../../settling/find-by-prefix.ts';
import { findForeignChanges } from '../../settling/find-foreign-changes.ts';
import { SETTLERS } from '../../settling/settlers.ts';
import { withLateSnapshots } from '../../settling/late-snapshots.ts';
import { type Settling, startSettling } from '../../settling/settling.ts';

type AuditInput = { run: RunRef; outcome: Outcome };

/**
 * H22: finds leaks on both clusters: whatever the record still lists, and whatever carries this run's name. Changes
 * made by others are listed separately, and left alone.
 */
export const auditLeaks = defineActivity({
  name: 'auditLeaks',
  on: ({ run }) => run.source,
  evenEnded: true,
  plan: ({ run }) => ({
    command: `compare the record of run ${run.runId} and everything with its prefix on ${sidesOf(run)
      .map((side) => run[side])
      .join(' and ')}`,
    undo: 'none needed: it only reads',
    doneWhen: 'nothing is found; otherwise the run ends as failed and names it',
  }),
  run: async (input, world) => {
    const sides = await Promise.all(sidesOf(input.run).map((side) => auditSide(input, side, world)));
    return {
      leaks: [...new Set(sides.flatMap(({ leaks }) => leaks))],
      foreign: [...new Set(sides.flatMap(({ foreign }) => foreign))],
      residues: sides.flatMap(({ residues }) => residues),
    };
  },
});

async function auditSide(input: AuditInput, side: Side, world: StepWorld): Promise<AuditResult> {
  const [noted, ofRestore, foreign, exported] = await Promise.all([
    auditNotes(input, side, world),
    findKeptSnapshots(input, side, world),
    findForeignChanges(input.run, side, world),
    side === 'target' ? findExportedWrites(input.run, world) : [],
  ]);
  const named = await findByPrefix(input.run, { side, kept: [...ofRestore, ...noted.snapshots] }, world);
  return { leaks: [...noted.leaks, ...named], foreign, residues: [...noted.residues, ...exported] };
}

/** The export of the writes on a target stays, since it may be their only record (H17). */
async function findExportedWrites(run: RunRef, world: StepWorld): Promise<AuditResult['residues']> {
  const { cluster, record } = await openSide(run, world, 'target');
  const name = toLastingFolder(record, 'target-writes', run.runId);
  if ((await cluster.files.list(name)).length === 0) return [];
  const what = `folder ${name}: it has the cells that were written here before the mark, and not by replication`;
  return [
    {
      cluster: cluster.name,
      what,
      command: toCleanCommand(run.runId, { cluster: cluster.name, kind: 'folder', name }),
    },
  ];
}

/** The snapshots that stay on purpose: the failsafes of a restore, and the snapshots that were added to a set. */
async function findKeptSnapshots({ run, outcome }: AuditInput, side: Side, { deps }: StepWorld): Promise<string[]> {
  const { record } = await openSide(run, { deps }, side);
  const [notes, ofSet] = await Promise.all([record.readNotes('restored-table'), record.readKeptSnapshots()]);
  const values = notes.map(({ value }) => value) as Partial<NoteValues['restored-table']>[];
  const failsafes = values.flatMap(({ failsafe }) => failsafe ?? []);
  const seconds = failsafes.map(toSecondFailsafeName);
  if (outcome === 'completed')
    return [...failsafes, ...seconds, ...(ofSet?.snapshots.map(({ snapshot }) => snapshot) ?? [])];
  const needed = await inParallel({ items: values, limit: 4 }, async ({ table, failsafe }) =>
    table !== undefined && failsafe !== undefined && (await hasStage(record, table, 'failsafe needed'))
      ? [failsafe]
      : [],
  );
  return [...seconds, ...failsafes.map(toUndoneName), ...needed.flat()];
}

/** Settles the notes as a dry run. What it would still do is a leak, and what it would keep is a residue. */
async function auditNotes({ run, outcome }: AuditInput, side: Side, world: StepWorld) {
  const cluster = run[side];
  const found = await inParallel({ items: NOTE_KINDS, limit: 4 }, async (kind) => {
    const settling = await startSettling({ run, side, kind, outcome, dryRun: true }, world);
    const { settled, kept: keptByNote } = await SETTLERS[kind](settling);
    const kept = [...keptByNote, ...(await listKeptWithoutNote(settling))];
    return {
      leaks: settled.map(({ subject, action }) => `${cluster}: ${kind} ${subject}: ${action}`),
      residues: kept.map(({ subject, why, command }) => ({ cluster, what: `${kind} ${subject}: ${why}`, command })),
      snapshots: kind === 'snapshot' || kind === 'imported-snapshot' ? kept.map(({ subject }) => subject) : [],
    };
  });
  return {
    leaks: found.flatMap(({ leaks }) => leaks),
    residues: found.flatMap(({ residues }) => residues),
    snapshots: found.flatMap(({ snapshots }) => snapshots),
  };
}

/**
 * Returns the run's snapshots that have no note in the run record, but must stay because a table still reads their
 * files. Any other snapshot without a note is reported as a leak, by the search for the run's name.
 */
async function listKeptWithoutNote(settling: Settling): Promise<SettledNotes['kept']> {
  const notes = (await withLateSnapshots(settling)).notes.slice(settling.notes.length);
  return notes.length === 0 ? [] : (await SETTLERS.snapshot({ ...settling, notes })).kept;
}
