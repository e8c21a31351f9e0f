import { type CommandCall, defineCommand } from '../terminal/define-command.ts';
import { formatColumns } from '../render/columns.ts';
import { type ClusterReport, formatFinding, worstLevel } from '../../workflows/contract/findings.ts';
import { text } from '../terminal/flags.ts';
import type { Question } from '../runs/check-by-worker.ts';
import { NoWorkerFailure } from '../temporal/no-worker-failure.ts';
import { formatFailure } from '../terminal/format-failure.ts';
import type { Output } from '../terminal/output.ts';

const FOUND_ERROR = 5;

interface CheckFlags {
  clusters?: string;
  root?: string;
}

/**
 * Connects to every cluster and checks its state, either through a worker, with the worker's keys and clusters file, or
 * from this host. Through Temporal, it also replays the open runs.
 */
export const checkCommand = defineCommand<CheckFlags>({
  brief: 'Connect to every cluster of the clusters file and check its state',
  description:
    'Connect to every cluster of the clusters file and check its state. Without --clusters and --root, it also says ' +
    'whether workers of this version can continue every open run. That part needs no worker, so run it before an upgrade.',
  examples: [
    'temporal-hbase check --clusters clusters.yaml',
    'temporal-hbase check',
    'temporal-hbase check old --json',
    'temporal-hbase check new --root far/20261121T030000Z-k3x9',
  ],
  flags: {
    clusters: text(
      'Check this clusters file and its storage roots from here, without Temporal (default: a worker checks its own)',
      'file',
    ),
    root: text(
      'Check only whether HBase can start on this storage root or folder (default: check the clusters)',
      'name/folder',
    ),
  },
  arguments: [{ placeholder: 'cluster', brief: 'Only this cluster', optional: true }],
  exits: { [FOUND_ERROR]: 'something is found of level error, such as an open run that will not continue' },
  async run(call) {
    const {
      flags,
      arguments: [cluster],
      output,
    } = call;
    const question = {
      ...(cluster !== undefined && { clusters: [cluster] }),
      ...(flags.root !== undefined && { root: flags.root }),
    };
    if (flags.clusters === undefined) return await checkThroughTemporal(question, call);
    const { checkDirectly } = await import('../../worker/check-directly.ts');
    const reports = await checkDirectly(flags.clusters, question);
    printText(reports, output);
    return finish(reports, output);
  },
});

async function checkThroughTemporal(
  question: Question,
  { flags, context, output }: CommandCall<CheckFlags>,
): Promise<number> {
  await using connected = await context.connect(flags);
  const { checkOpenRuns } = await import('../runs/check-open-runs.ts');
  const openRuns = question.root === undefined ? await checkOpenRuns(connected, output) : undefined;
  const ofRuns = openRuns === undefined ? [] : [openRuns];
  // The verdict on the runs is printed first, since the check of the clusters waits for a worker.
  printText(ofRuns, output);
  try {
    const { checkByWorker } = await import('../runs/check-by-worker.ts');
    const reports = await checkByWorker(connected, question, output);
    printText(reports, output);
    return finish([...reports, ...ofRuns], output);
  } catch (error) {
    if (!(error instanceof NoWorkerFailure) || openRuns === undefined) throw error;
    return reportNoWorker(error, openRuns, output);
  }
}

/** An error among the runs decides the exit code, so that the code for "no worker" tells a script that all continue. */
async function reportNoWorker(error: NoWorkerFailure, openRuns: ClusterReport, output: Output): Promise<number> {
  const { toReportedFailure } = await import('../temporal/reported-failure.ts');
  const failure = toReportedFailure(error);
  const exitCode = worstLevel(openRuns.findings) === 'error' ? FOUND_ERROR : failure.exitCode;
  const reported = { ...failure, message: `the clusters were not checked: ${failure.message}`, exitCode };
  output.fail(formatFailure(reported), { error: reported, openRuns });
  return exitCode;
}

function printText(reports: ClusterReport[], output: Output): void {
  const rows = reports.flatMap((report) => report.facts.map(({ fact, value }) => [report.cluster, fact, value]));
  const findings = reports.flatMap((report) => report.findings);
  for (const line of [...formatColumns(rows), ...findings.map(formatFinding)]) output.line(line);
}

/** Prints the JSON document, and returns the exit code. */
function finish(reports: ClusterReport[], output: Output): number {
  output.document(reports);
  return worstLevel(reports.flatMap((report) => report.findings)) === 'error' ? FOUND_ERROR : 0;
}
