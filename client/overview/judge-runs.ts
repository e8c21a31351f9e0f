/**
 * Determines the state of each run, and the tasks that need a person. The worst state wins, and an unknown state never
 * counts as healthy.
 */
import { type Blocker, needsPerson } from '../../workflows/contract/findings.ts';
import { describeSwitch } from '../../workflows/contract/migration/describe-switch.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';
import { formatPause } from '../render/migration/pause-forecast.ts';
import { toCommands } from '../../workflows/contract/migration/to-commands.ts';
import { formatTrying, isTryingAgain } from '../render/pending.ts';
import { describeSilentServers } from '../../workflows/contract/progress.ts';
import { isMove, type OpenRun } from './overview.ts';

/** From the worst to the best. */
const STATES = ['error', 'waiting', 'warn', 'unknown', 'ok'] as const;
export type State = (typeof STATES)[number];

/** One thing that a person has to do. */
export interface Task extends Pick<Blocker, 'message' | 'table'> {
  state: State;
  since?: string;
  /** What the person must know before following the advice. */
  warnings?: string[];
  /** What to do. Its commands still lack the connection options, which are added when the page is rendered. */
  advice: string;
}

export interface JudgedRun extends OpenRun {
  state: State;
  tasks: Task[];
  /** Problems that may resolve without a person. */
  troubles: string[];
}

/** These blockers are normal: the run is healthy, and only waits for a decision. */
const DECISIONS: ReadonlySet<string> = new Set(['approval', 'paused', 'rejected', 'redirect']);
/**
 * A manual switch of the clients is normal. But no client can write meanwhile, so a switch that takes longer than this
 * is an error.
 */
const LONG_SWITCH_MS = 120_000;
/** The page warns of a disk that will be full within this time, as the alert `disk-forecast` does. */
const DISK_FULL_SOON_MS = 86_400_000;

export function worstState(states: readonly State[]): State {
  return STATES.find((state) => states.includes(state)) ?? 'ok';
}

export function byState(a: { state: State }, b: { state: State }): number {
  return STATES.indexOf(a.state) - STATES.indexOf(b.state);
}

export function judgeRun(run: OpenRun, nowMs: number): JudgedRun {
  const { answer, noWorker } = run;
  const tasks = listBlockers(run)
    .filter(({ code }) => needsPerson(code))
    .map((blocker) => toTask(blocker, run, nowMs));
  if (answer?.of === 'no-one') tasks.push({ state: 'error', message: answer.why, advice: toShowCommand(run) });
  const troubles = listTroubles(run, nowMs);
  const own: State = troubles.length > 0 ? 'warn' : answer === undefined ? 'unknown' : 'ok';
  return { ...run, tasks, troubles, state: worstState([noWorker ? 'error' : own, ...tasks.map(({ state }) => state)]) };
}

function listBlockers({ answer, lastKnown }: OpenRun): Blocker[] {
  if (answer?.of === 'migration') return answer.view.status.blockers;
  return answer?.of === 'operation' ? answer.blockers : (lastKnown?.waitsFor ?? []);
}

function toShowCommand(run: OpenRun): string {
  return isMove(run) ? `temporal-hbase status ${toShellWord(run.workflowId)}` : '';
}

function toTask({ code, since, message, table, fix }: Blocker, run: OpenRun, nowMs: number): Task {
  const { workflowId, answer } = run;
  const id = toShellWord(workflowId);
  const isNormal = DECISIONS.has(code) || (code === 'clients' && nowMs - Date.parse(since) < LONG_SWITCH_MS);
  const task = { since, message, table, state: isNormal ? 'waiting' : 'error' } as const;
  const status = answer?.of === 'migration' ? answer.view.status : undefined;
  if (code === 'approval' && status?.canCutOver === true)
    return {
      ...task,
      warnings: warnApprover(status),
      advice: `temporal-hbase approve ${id} --digest ${status.evidenceDigest}`,
    };
  if (fix === undefined) return { ...task, advice: toShowCommand(run) };
  const hurry = code === 'held' && !isMove(run) ? `; to try again at once: temporal-hbase resume ${id}` : '';
  return { ...task, advice: toCommands(fix, { workflowId, table }) + hurry };
}

/**
 * Returns the warnings that `approve` shows before it asks for confirmation. The page must show them, since the command
 * that it offers has a digest and therefore does not ask.
 */
function warnApprover(status: MigrationStatus): string[] {
  const outage = describeSwitch(status);
  return [
    ...(outage === undefined ? [] : [toCommands(outage, status)]),
    ...(status.pauseForecast?.fits === false ? formatPause(status) : []),
  ];
}

function listTroubles({ answer, noWorker }: OpenRun, nowMs: number): string[] {
  if (noWorker === true || answer?.of === 'no-one')
    return ['no worker answers for it, so this is its last known state'];
  if (answer === undefined) return [];
  const { pending } = answer.of === 'migration' ? answer.view : answer;
  const retries = pending.filter(isTryingAgain).map((step) => formatTrying(step, nowMs));
  if (answer.of !== 'migration') return retries;
  const silent = answer.view.progress.flatMap(({ silentServers }) => describeSilentServers(silentServers));
  return [...silent, ...retries, ...listRisks(answer.view.status, nowMs)];
}

function listRisks({ phase, blockers, heldWals, source, target }: MigrationStatus, nowMs: number): string[] {
  // Lag is normal while the target catches up after the copy.
  const lag = blockers.filter(({ code }) => code === 'lag' && phase !== 'catching-up').map(({ message }) => message);
  const disks = [
    [source, heldWals?.diskFullAt],
    [target, heldWals?.target?.diskFullAt],
  ].flatMap(([cluster, at]) =>
    at !== undefined && Date.parse(at) - nowMs < DISK_FULL_SOON_MS
      ? `the disk of ${cluster} is full at ${at} at this rate`
      : [],
  );
  return [...lag, ...disks];
}
