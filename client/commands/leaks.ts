import { formatKeptReport, formatResidue } from '../render/kept.ts';
import { commandForLiving } from '../../workflows/contract/both/living-run.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { FAILURES } from '../../workflows/contract/failures.ts';
import { ALL_KEPT, type KeptThing } from '../../workflows/contract/kept.ts';
import type { CleanReport } from '../../workflows/contract/notes.ts';
import type { RunOverview } from '../../workflows/contract/both/run-overview.ts';
import type { Side } from '../../workflows/contract/run.ts';
import { confirm, isAsked } from '../terminal/confirm.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { requireWorker } from '../temporal/require-worker.ts';
import { type CommandCall, defineCommand } from '../terminal/define-command.ts';
import { ClusterClient, toClientOptions } from '../runs/cluster-client.ts';
import { formatColumns } from '../render/columns.ts';
import { flag, splitList, text } from '../terminal/flags.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { formatArchiveUse } from '../render/backup/archive-use.ts';
import { formatLateWrites } from '../../workflows/contract/migration/late-writes.ts';

/** Lists the runs that have a record on a cluster, even if Temporal no longer knows them. */
export const leaksCommand = defineCommand<object>({
  brief: 'List what runs have created on the clusters, and whether each run is still running',
  examples: ['temporal-hbase leaks', 'temporal-hbase leaks --json'],
  flags: {},
  arguments: [{ placeholder: 'run-id', brief: 'Only this run', optional: true }],
  exits: { [FAILURES['ssh.unreachable'].exit]: 'a cluster could not be read; what the others have is shown' },
  async run({ flags, arguments: [runId], context, output }) {
    await using connected = await context.connect(flags);
    await requireWorker(connected);
    const client = new ClusterClient(toClientOptions(connected, output));
    const { withArchiveUse } = await import('../backup/read-archive-use.ts');
    // A script takes an empty list for the absence of leaks, so JSON leaves out what is kept on purpose.
    const listed = await client.findLeaks(runId, { kept: !output.isJson });
    const found = await withArchiveUse(connected.client, listed, context.nowMs());
    const runs = await markStuck(connected, found);
    output.document(runs);
    if (runs.every(({ kept }) => kept !== undefined))
      output.line(`no run has left anything on the clusters${runs.length === 0 ? '' : ', except on purpose:'}`);
    for (const line of runs.flatMap((run) => formatRun(run, context.nowMs()))) output.line(line);
    return runs.some(({ unreadable }) => unreadable !== undefined) ? FAILURES['ssh.unreachable'].exit : 0;
  },
});

/** `stuck` means that the run's workflow is open, but no worker can continue it. */
type MarkedRun = RunOverview & { stuck?: true };

async function markStuck({ client }: ConnectedClient, runs: RunOverview[]): Promise<MarkedRun[]> {
  const { findStuckRuns } = await import('../temporal/find-stuck-runs.ts');
  const running = runs.flatMap(({ run, workflow }) => (workflow === 'running' ? [run.workflowId] : []));
  const stuck = await findStuckRuns(client, running);
  return runs.map((one) =>
    one.workflow === 'running' && stuck.has(one.run.workflowId) ? { ...one, stuck: true } : one,
  );
}

function formatRun(overview: MarkedRun, nowMs: number): string[] {
  const { run, workflow, notes, claims, marks, unreadable, archive } = overview;
  if (unreadable !== undefined) return [`cannot read cluster ${run.source}: ${unreadable}`];
  if (overview.kept !== undefined) return formatKeeper(run.runId, overview.kept);
  const where = run.source === run.target ? run.source : `${run.source} → ${run.target}`;
  const toPlace = (side: Side): string => `  ${run.source === run.target ? run.source : side}`;
  const rows = [
    ...notes.map(({ side, kind, subject, at }) => [toPlace(side), kind, subject, at]),
    ...claims.map(({ side, table }) => [toPlace(side), 'claim', table, '']),
    ...marks.map(({ epoch, decision, at }) => [toPlace('source'), `mark ${epoch}`, decision, at]),
  ];
  const name = run.workflowId || 'its record is missing';
  const state = archive === undefined ? workflow : `WAL archive of the set ${archive.set}`;
  const advice = archive === undefined ? [toAdvice(overview)] : formatArchiveUse(overview, archive, nowMs);
  return [
    `run ${run.runId} (${name}), ${where}, ${state}`,
    ...formatColumns(rows),
    ...advice.map((line) => `  ${line}`),
  ];
}

function formatKeeper(runId: string, kept: readonly KeptThing[]): string[] {
  return [
    `run ${runId} has ended, and keeps`,
    ...formatColumns(kept.map(({ cluster, kind, name }) => [`  ${cluster}`, kind, name])),
    `  to check and delete that: temporal-hbase clean ${toShellWord(runId)} --kept ${ALL_KEPT}`,
  ];
}

function toAdvice(overview: MarkedRun): string {
  const clean = `temporal-hbase clean ${toShellWord(overview.run.runId)}`;
  if (overview.stuck) {
    const id = toShellWord(overview.run.workflowId);
    const terminate = `temporal workflow terminate --workflow-id ${id}`;
    return `no worker can continue it (workflow.stuck): see what it needs with temporal-hbase status ${id}; or ${terminate}, then ${clean}`;
  }
  if (overview.workflow === 'running') return `running: ${commandForLiving(overview)}`;
  if (overview.workflow === 'ended') return `clean it: ${clean} --dry-run`;
  return `Temporal does not know it; if you are sure that it has ended: ${clean} --dry-run, then ${clean} --force`;
}

interface CleanFlags {
  dryRun?: boolean;
  dropTargetTables?: boolean;
  force?: boolean;
  kept?: string;
  lost?: string;
  yes?: boolean;
}

export const cleanCommand = defineCommand<CleanFlags>({
  brief: 'Undo a run whose workflow has ended, or complete it when its mark is set; or delete what it has kept',
  examples: [
    'temporal-hbase clean k3j9d0a2 --dry-run',
    'temporal-hbase clean k3j9d0a2',
    'temporal-hbase clean k3j9d0a2 --kept all --dry-run',
    'temporal-hbase clean k3j9d0a2 --kept new/table/shop:orders',
  ],
  flags: {
    dryRun: flag('Only list what would be done'),
    dropTargetTables: flag('Also drop target tables that the run created'),
    force: flag(
      'Also if Temporal does not know the workflow of the run; never while it is running. With --kept: also what may be the last copy',
    ),
    kept: text(
      'Only delete these things that the run has kept, unless a table or a client needs them: all, or as its status names them (default: none)',
      'cluster/kind/name',
    ),
    lost: text(
      'A cluster of the run that is lost for good; only the other one is cleaned (default: both are cleaned)',
      'cluster',
    ),
    yes: flag('Do not ask'),
  },
  arguments: [{ placeholder: 'run-id', brief: 'As `leaks` or the status of the run names it' }],
  exits: {
    1: 'nothing was changed: the answer was no',
    9: 'something of the run is still there; the output names it',
    [FAILURES['cutover.late-writes'].exit]: 'the cutover is completed, but late writes stayed behind',
  },
  run: clean,
});

async function clean({ flags, arguments: [runId = ''], context, output }: CommandCall<CleanFlags>): Promise<number> {
  await using connected = await context.connect(flags);
  await requireWorker(connected);
  const client = new ClusterClient(toClientOptions(connected, output));
  const input = {
    runId,
    dropTargetTables: flags.dropTargetTables === true,
    force: flags.force === true,
    ...(flags.lost !== undefined && { lost: flags.lost }),
    ...(flags.kept !== undefined && { kept: splitList(flags.kept) }),
  };
  const format = flags.kept === undefined ? formatReport : formatKeptReport;
  const cleanRun = (dryRun: boolean): Promise<CleanReport> =>
    client.cleanRun({ ...input, dryRun }).catch(async (error: unknown) => {
      const { toReportedFailure } = await import('../temporal/reported-failure.ts');
      if (toReportedFailure(error).code !== 'run.active') throw error;
      // The hint of `run.active` says to cancel the run, but a stuck run cannot process a cancellation.
      const [found] = await markStuck(connected, await client.findLeaks(runId));
      if (found?.stuck !== true) throw error;
      const message = `The workflow ${found.run.workflowId} of run ${runId} is still running, and no worker can continue it.`;
      throw new Failure('workflow.stuck', message, {}, { cause: error });
    });
  const show = (report: CleanReport): number => {
    output.document(report);
    for (const line of format(report)) output.line(line);
    if (report.leaks.length > 0) return FAILURES['run.leaks'].exit;
    return report.lateWrites === undefined ? 0 : FAILURES['cutover.late-writes'].exit;
  };
  const isDry = flags.dryRun === true;
  if (!isDry && isAsked(context, { isAgreed: flags.yes === true })) {
    const planned = await cleanRun(true);
    const question = flags.kept === undefined ? toQuestion(planned) : toKeptQuestion(planned);
    if (question === undefined) return show(planned);
    for (const line of format(planned)) output.note(line);
    if (!(await confirm(context, { question, isAgreed: false }))) {
      output.note('nothing was changed');
      return 1;
    }
  }
  return show(await cleanRun(isDry));
}

function toQuestion({ outcome, workflowId }: CleanReport): string {
  return outcome === 'completed' ? `Complete ${workflowId}?` : `Undo ${workflowId}?`;
}

/** Returns the question that confirms `clean --kept`, or undefined if nothing would be deleted. */
function toKeptQuestion({ settled }: CleanReport): string | undefined {
  return settled.length === 0 ? undefined : `Delete ${settled.length === 1 ? 'it' : 'them'}? This cannot be undone.`;
}

function formatReport({ dryRun, outcome, settled, residues, leaks, lateWrites = [] }: CleanReport): string[] {
  return [
    `${dryRun ? 'would be' : 'was'} ${outcome}`,
    ...settled.map(({ cluster, kind, subject, action }) => `  ${cluster} ${kind} ${subject}: ${action}`),
    ...residues.map((residue) => `  kept on ${residue.cluster}: ${formatResidue(residue)}`),
    ...lateWrites.map((late) => `  LATE WRITES: ${formatLateWrites(late)}`),
    ...leaks.map((leak) => `  still there: ${leak}`),
  ];
}
