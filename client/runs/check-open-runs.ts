import type { Client } from '@temporalio/client';
import type { ClusterReport, Finding } from '../../workflows/contract/findings.ts';
import { toOpenRunFinding } from '../../workflows/contract/open-run-codes.ts';
import { formatSome, plural } from '../../workflows/contract/quantities.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { listOpenRuns } from '../temporal/list-open-runs.ts';
import { type Replayed, replayRun } from '../temporal/replay-run.ts';
import { readUpgradeStep } from '../temporal/upgrade-step.ts';
import type { Output } from '../terminal/output.ts';

/** The name of the row. No cluster can have it, because of its brackets and its space. */
const OPEN_RUNS = '(open runs)';

/**
 * Says whether workers of this version can continue the open runs of the task queue. It needs no worker, and changes
 * nothing. Returns undefined if no run is open in the namespace.
 */
export async function checkOpenRuns(
  { client, target: { taskQueue } }: ConnectedClient,
  output: Output,
): Promise<ClusterReport | undefined> {
  const open = await listOpenRuns(client);
  if (open.length === 0) {
    output.note('no run is open');
    return undefined;
  }
  const ours = open.filter((run) => run.taskQueue === taskQueue).map(({ workflowId }) => workflowId);
  const runs = groupByRoot(await replayAll(client, ours.toSorted(), output));
  const findings: Finding[] = [];
  for (const [workflowId, family] of runs) findings.push(...(await judgeRun(client, workflowId, family)));
  const children = runs.values().reduce((sum, family) => sum + family.length - 1, 0);
  const counted = `${runs.size - findings.length} of ${plural(runs.size, 'run')}`;
  const facts = [
    {
      fact: 'continue on this version',
      value: children === 0 ? counted : `${counted}, with ${plural(children, 'child', 'children')}`,
    },
  ];
  const others = [...new Set(open.map((run) => run.taskQueue))].filter((queue) => queue !== taskQueue);
  if (others.length > 0)
    facts.push({ fact: 'not checked', value: `those of other task queues: ${formatSome(others.toSorted())}` });
  return { cluster: OPEN_RUNS, facts, findings };
}

/** Holds one history in memory at a time. */
async function replayAll(client: Client, workflowIds: readonly string[], output: Output): Promise<Replayed[]> {
  if (workflowIds.length === 0) return [];
  output.note(`replaying ${plural(workflowIds.length, 'open workflow')}`);
  const { startReplayer } = await import('../../worker/start-replayer.ts');
  using replayer = startReplayer();
  const replayed: (Replayed | undefined)[] = [];
  for (const workflowId of workflowIds) replayed.push(await replayRun(client, replayer, workflowId));
  // All replays together can take minutes, so a run that has failed may have ended or continued as new since.
  for (const [index, run] of replayed.entries())
    if (run?.verdict === 'fails') replayed[index] = await replayRun(client, replayer, run.workflowId);
  return replayed.filter((run) => run !== undefined);
}

/** A child whose parent has ended, or is a workflow of the user's own, counts as a run. */
function groupByRoot(replayed: readonly Replayed[]): Map<string, Replayed[]> {
  const byId = new Map(replayed.map((run) => [run.workflowId, run]));
  const findRoot = ({ workflowId, parentId = '' }: Replayed): string => {
    const parent = byId.get(parentId);
    return parent === undefined ? workflowId : findRoot(parent);
  };
  return Map.groupBy(replayed, findRoot);
}

/** Returns at most one finding for a run and its children. */
async function judgeRun(client: Client, workflowId: string, family: readonly Replayed[]): Promise<Finding[]> {
  const find = (verdict: Replayed['verdict']): Replayed | undefined => {
    const found = family.filter((one) => one.verdict === verdict);
    return found.find((one) => one.workflowId === workflowId) ?? found[0];
  };
  const worst = find('fails') ?? find('unknown');
  if (worst === undefined) return [];
  const which = worst.workflowId === workflowId ? 'it' : `its child ${worst.workflowId}`;
  const cause = `${worst.cause?.replace(/\.$/, '')}.`;
  if (worst.verdict === 'unknown') {
    const message = `It is unknown whether ${workflowId} will continue, since ${which} could not be replayed: ${cause}`;
    const fix = worst.hint === undefined ? {} : { fix: worst.hint };
    return [toOpenRunFinding('run.not-replayed', { subject: workflowId, message, ...fix })];
  }
  const { beganOn, fix } = await readUpgradeStep(client, workflowId);
  const why = beganOn === undefined ? `The replay of ${which} fails: ${cause}` : `It began on release ${beganOn}.`;
  const message = `${workflowId} will not continue on workers of this version. ${why}`;
  return [toOpenRunFinding('run.will-not-continue', { subject: workflowId, message, fix })];
}
