/** Starts a migration or a standing replication, and answers it as its operator does. */
import { setTimeout as delay } from 'node:timers/promises';
import { type WorkflowHandle, WorkflowUpdateFailedError } from '@temporalio/client';
import { ApplicationFailure } from '@temporalio/common';
import { formatBound } from '../../../workflows/contract/migration/pause-forecast.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import type { Truth } from '../judge.ts';
import { answerComplaints, insist, RUN_LIMIT_MS, startRun, toHang, waitForEnd } from '../operator.ts';
import type { Round } from '../round.ts';
import type { Subject } from '../subject.ts';

export const BY = 'lives';
const POLL_MS = 2_000;
/** A run sets the scope on the source, where the judge sees it after each event, and the hold of delete markers on the target. */
export const SCOPE = /:REPLICATION_SCOPE$/;
const OF_THE_RUN = /:REPLICATION_SCOPE$|^hbase\.hstore\.time\.to\.purge\.deletes$/;
export const FENCED = /:REPLICATION_SCOPE$|^READONLY$|^temporal-hbase\.moved$/;
/** Rounds that share the clusters can cause these warnings between the plan and the run. */
const OF_OTHER_ROUNDS = ['cluster.regions-in-transition', 'peer.buffers'];

/** The plan names what is refused. The run is started for the other tables, and accepts the warnings of the plan. */
export async function start(
  round: Round,
  types: { plan: string; run: string },
  { suffix, byPattern, ...fields }: { suffix?: string; byPattern?: true; [field: string]: unknown },
): Promise<WorkflowHandle | undefined> {
  const { isSummed, isByFiles } = round.stage;
  const byWals = types.run === 'migrateTables' && { fullInsideFenceCells: 0 };
  const verify = {
    ...(fields['verify'] as object),
    ...(isSummed && { writes: 'sums' }),
    ...(isByFiles && { by: 'files' }),
    ...byWals,
  };
  const toRequest = (tables: string[]) => ({
    source: round.home,
    target: round.away,
    tables: suffix ? tables.map((table) => ({ table, as: table + suffix })) : tables,
    name: round.namespace,
    ...fields,
    ...((isSummed || isByFiles) && { verify }),
  });
  const { report } = await insist<{ plan: Pick<MigrationStatus, 'findings'> }>(round, { type: types.plan, toRequest });
  if (report === undefined) return undefined;
  const warned = report.plan.findings.filter(({ level }) => level === 'warn').map(({ code }) => code);
  const acceptWarnings = [...new Set([...warned, ...OF_OTHER_ROUNDS])];
  await round.forEach(round.open, async (subject) => void (await subject.carryOut('remember_schema $T')));
  round.note(round.open, types.run);
  if (byPattern) await round.removeEnded();
  const handle = await startRun(round, types.run, {
    ...toRequest(byPattern ? [`${round.namespace}:*`] : round.open.map(({ table }) => table)),
    acceptWarnings,
  });
  // An event before the run's own preflight would only repeat what the plan has shown.
  await attend(round, handle, { until: ({ phase }) => phase !== 'planning' });
  return handle;
}

/** @returns the reason if the run refuses the message, as it does when its state has just changed. */
export async function send(handle: WorkflowHandle, name: string, body: object): Promise<string | undefined> {
  try {
    await handle.executeUpdate(name, { args: [body] });
    return undefined;
  } catch (error) {
    if (error instanceof WorkflowUpdateFailedError) return error.cause?.message ?? error.message;
    throw error;
  }
}

interface Attendance {
  until(status: MigrationStatus): boolean;
  approves?: true;
  /** A message that is sent after each look. */
  sends?(status: MigrationStatus): [name: string, body: object];
  limitMs?: number;
}

/** Watches the run as its operator does: a table that is held is copied again, or left out. */
export async function attend(
  round: Round,
  handle: WorkflowHandle,
  { until, approves, sends, limitMs = RUN_LIMIT_MS }: Attendance,
): Promise<void> {
  const startedMs = Date.now();
  const answered: Look['answered'] = new Map();
  let refusal: string | undefined;
  for (;;) {
    const status = await handle.query<MigrationStatus>('status');
    if (status.phase === 'failed') throw new Error(`The run has failed: ${JSON.stringify(status.failure)}`);
    if (until(status) || round.open.length === 0) return;
    // A table that begins another phase shows that the run works. Advice is followed only twice, so this has an end.
    const movedMs = Math.max(startedMs, ...status.tables.map(({ since }) => Date.parse(since)));
    if (Date.now() > movedMs + limitMs)
      throw await toHang(handle, { phase: status.phase, blockers: status.blockers, refusal });
    for (const subject of round.subjects)
      refusal = (await answerBlockers({ handle, status, answered }, subject)) ?? refusal;
    await answerOutdatedPlan(handle, status);
    if (approves && status.canCutOver) refusal = await answerGate(handle, status);
    if (sends) refusal = await send(handle, ...sends(status));
    await delay(POLL_MS);
  }
}

/** Of all events, only a switch of compactions, of the WAL or of MOB outdates a plan. The operator accepts that; any other cause is false. */
export async function answerOutdatedPlan(handle: WorkflowHandle, { blockers }: MigrationStatus): Promise<void> {
  const blocker = blockers.find(({ code }) => code === 'plan-outdated');
  if (blocker === undefined) return;
  if (!/compactions off|_WAL|MOB family/.test(blocker.message))
    throw new Error(`The plan is outdated without a true cause: ${blocker.message}`);
  console.log(`${handle.workflowId} is resumed. ${blocker.message}`);
  await send(handle, 'resume', { by: BY, code: blocker.code });
}

/** A round of many tables first needs the bound that the forecast advises. */
export function answerGate(handle: WorkflowHandle, status: MigrationStatus): Promise<string | undefined> {
  const neededMs = status.pauseForecast?.neededBoundMs;
  return neededMs === undefined
    ? send(handle, 'approveCutover', { by: BY, digest: status.evidenceDigest })
    : send(handle, 'changeCutover', { by: BY, maxWritePause: formatBound(neededMs) });
}

interface Look {
  handle: WorkflowHandle;
  status: MigrationStatus;
  /** The blockers of each table that were judged last, and whether the run has yet to accept the retry that they advise. */
  answered: Map<Subject, { blockers: string; wantsRetry: boolean; followedBefore: number }>;
}

async function answerBlockers({ handle, status, answered }: Look, subject: Subject): Promise<string | undefined> {
  const { table } = subject;
  const own = status.blockers.filter(
    (one) => one.table === table && one.code !== 'held' && !one.fix?.startsWith('wait'),
  );
  if (own.length === 0) return undefined;
  const blockers = own
    .map(({ code, since, message }) => `${code} ${since} ${message.includes('retry was refused')}`)
    .join();
  const last = answered.get(subject);
  // Advice whose retry the run has not accepted yet was not followed, so it cannot have failed.
  if (last?.wantsRetry && last.blockers !== blockers) subject.followed.length = last.followedBefore;
  const followedBefore = subject.followed.length;
  if (subject.outcome === undefined && last?.blockers !== blockers) {
    const advice = answerComplaints(
      subject,
      own.map(({ code, message, fix }) => `${code}: ${message} → ${fix}`),
    );
    if (advice) await subject.follow(advice);
    // A schema that is changed back lifts its own blocker, but not a quarantine.
    const liftsItself = advice?.changesBack && own.every(({ code }) => code !== 'table-quarantined');
    answered.set(subject, { blockers, followedBefore, wantsRetry: advice !== undefined && !liftsItself });
  }
  if (subject.outcome !== undefined) return send(handle, 'cutOverWithout', { by: BY, tables: [table] });
  const answer = answered.get(subject);
  if (!answer?.wantsRetry) return undefined;
  // No one writes to the cluster that the clients have left, so what differs there is to be discarded.
  const repair = own.some(({ message }) => message.startsWith('conflict'));
  const refusal = await send(handle, 'retryTable', { table, ...(repair && { repair }) });
  answer.wantsRetry = refusal !== undefined;
  if (refusal === undefined) subject.story.push('# retryTable');
  return refusal;
}

/** Advice that has helped once may be needed again after further events. */
export async function liveOn(round: Round): Promise<void> {
  await round.live('after');
  for (const { followed } of round.open) followed.length = 0;
}

export async function cancel(handle: WorkflowHandle): Promise<void> {
  const refusal = await send(handle, 'cancelMigration', { by: BY, dropTargetTables: true });
  const end = await waitForEnd(handle);
  if (!(end instanceof ApplicationFailure) || end.type !== 'cancelled') {
    throw new Error(`The cancel has not ended the run: ${refusal ?? JSON.stringify(end)}`);
  }
}

/** A copy keeps the switch of compactions that its snapshot had (docs/migration.md). */
export function toTruthOfCopy({ last, story }: Subject, mayDiffer: RegExp): Truth {
  const sinceStart = story.slice(story.findIndex((line) => /^# (?:migrate|replicate)Tables$/.test(line)));
  const wasSwitched = sinceStart.some((line) => /^alter .*COMPACTION_ENABLED/.test(line));
  const test = (key: string) => mayDiffer.test(key) || (wasSwitched && key === 'COMPACTION_ENABLED');
  return { states: [last], mayDiffer: { test } };
}

export const toCopyTruth = (subject: Subject) => toTruthOfCopy(subject, OF_THE_RUN);

export const isCalm = ({ phase, blockers }: MigrationStatus): boolean =>
  phase === 'replicating' && blockers.every(({ table }) => table === undefined);
