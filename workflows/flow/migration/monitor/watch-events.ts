import { CancellationScope, condition } from '@temporalio/workflow';
import type { SeenEvent, WatchEvent } from '../../../contract/migration/run-watch.ts';
import { formatDuration } from '../../../contract/quantities.ts';
import { failWith } from '../../workflow-failure.ts';
import { kindOf } from '../run-kind.ts';
import { getWave, type Run } from '../run.ts';
import { STANDING_WHOLE_EVERY_MS } from '../verify/proofs.ts';

/** HBase keeps shipped WALs for ten minutes by default. After a longer blind time, a bulk load may have gone with them. */
const MAY_BE_MISSED_MS = 5 * 60_000;

/** Turns the problems that the watch reports into blockers and notices, and lifts those of the problems that are over. */
export function applyWatchAnswer(run: Run, answer: WatchEvent): void {
  const { watched } = run.state;
  watched.unlogged = answer.unlogged ?? watched.unlogged;
  if (answer.heldWals) run.tracker.update({ heldWals: answer.heldWals });
  for (const { key, kind, table, message, gone } of answer.events ?? [answer]) {
    const known = watched.seen.find((seen) => seen.key === key);
    if (gone === true && known) {
      watched.seen = watched.seen.filter((seen) => seen !== known);
      resolveProblem(run, known);
    } else if (gone !== true && !known) {
      const problem = { key, kind, table, message, atMs: Date.now() };
      watched.seen = [...watched.seen, problem];
      raiseProblem(run, problem);
    }
  }
  run.tracker.recordMilestone('watch');
}

function raiseProblem(run: Run, problem: SeenEvent): void {
  const { tracker, plan } = run;
  const { kind, table, message } = problem;
  switch (kind) {
    case 'disk-warning':
    case 'peer-lags':
      return tracker.notice(message);
    case 'disk-hold':
      return blockForDisk(run, message);
    case 'disk-limit':
      return void giveUpAtDiskLimit(run, message);
    case 'unlogged-writes':
      if (!plan.request.acceptWarnings.includes('writes.unlogged')) return outdateAllProofs(run, message);
      return tracker.notice(
        `${message} "acceptWarnings" says that they are for other tables, so nothing is compared for them.`,
      );
    case 'metrics-unreadable':
      return outdateAllProofs(run, message);
    case 'bulk-load':
      return tracker.block({
        code: kind,
        table,
        message,
        fix: 'wait: the run loads them on the target too, which lifts this; or retryTable, or cutOverWithout',
      });
    case 'table-dropped':
      return tracker.block({ code: kind, table, message, fix: 'cutOverWithout, or cancelMigration' });
    case 'hfile-refs':
    case 'schema-changed':
    case 'peer-changed':
    case 'marker-taken':
    case 'tables-taken':
    case 'not-replicated':
    case 'link':
    case 'watch-blind':
      return showOpenProblems(run, problem);
    case 'looked':
      return undefined;
  }
}

function resolveProblem(run: Run, problem: SeenEvent): void {
  const { tracker, proofs } = run;
  const { kind, table } = problem;
  const others = listOpenLike(run, problem);
  if (others.length === 0) tracker.unblock(kind === 'disk-hold' ? 'disk' : kind, table);
  else if (kind === 'disk-warning' || kind === 'peer-lags') return;
  else if (kind !== 'disk-hold') showOpenProblems(run, problem);
  // The other cluster's disk is still full. A blocker that an operator has lifted stays lifted.
  else if (tracker.isBlockedBy('disk')) blockForDisk(run, others.at(-1)?.message ?? '');
  if (kind === 'disk-warning') return;
  tracker.notice(`resolved: ${problem.message}`);
  const when = kindOf(tracker.status).isStanding ? 'at the next compare' : 'before the cutover';
  if (mayHaveMissedWrites(problem)) {
    if (kindOf(tracker.status).isStanding) proofs.outdate(getWave(run).map((planned) => planned.table));
    else proofs.outdateAll();
    tracker.notice(`whole tables are compared again ${when}: something may have been missed in the meantime`);
  }
  if (kind === 'schema-changed' && table !== undefined) {
    proofs.outdate([table]);
    tracker.notice(
      `${table} is compared whole again ${when}: cells may have been lost while its schema was another one`,
    );
  }
}

/** The peer has shipped to another cluster, or the check for writes has failed for minutes. */
function mayHaveMissedWrites({ kind, key, atMs }: SeenEvent): boolean {
  if (kind === 'peer-changed') return key.endsWith(':moved');
  return key === 'watch-blind:writes' && Date.now() - atMs > MAY_BE_MISSED_MS;
}

function outdateAllProofs({ tracker, proofs }: Run, message: string): void {
  proofs.outdateAll();
  const when = kindOf(tracker.status).isStanding
    ? `within ${formatDuration(STANDING_WHOLE_EVERY_MS)}`
    : 'before the cutover';
  tracker.notice(`${message}: whole tables are compared again ${when}`);
}

function blockForDisk({ tracker }: Run, message: string): void {
  const fix =
    'free space, which lifts this; or send resume to copy anyway; or send cancelMigration to release the WALs';
  tracker.block({ code: 'disk', message, fix });
}

/**
 * Before the disk of a production cluster is full, the run gives up the WALs that it retains there, and with them its copies
 * (H13). It waits for a cutover that has begun, since that ends soon and frees the disk too.
 */
function giveUpAtDiskLimit({ requests, tracker, plan }: Run, message: string): Promise<void> {
  // The watch that has reported the limit may be restarted during the wait.
  return CancellationScope.nonCancellable(async () => {
    if (tracker.status.phase === 'cutting-over') await condition(() => tracker.status.phase !== 'cutting-over');
    if (requests.isPastNoReturn || requests.isEndingOrEnded || requests.isStopping) return;
    const given = kindOf(tracker.status).isWayBack
      ? 'the way back'
      : 'its replication peer, and undid what it had made';
    const limit = `The limit of ${plan.request.diskLimitPercent} % is reached: the run gave up ${given}.`;
    requests.giveUp(failWith('disk.limit', `${message} ${limit}`));
  });
}

const FIXES = {
  'schema-changed': 'change it back, which lifts this, or retryTable to copy it again, or cutOverWithout',
  // Another copy would have the new schema, which no preflight has checked and no approver has seen.
  'source-schema-changed': 'change it back, which lifts this; or cutOverWithout, and migrate the table in another run',
  'peer-changed': 'set it back, which lifts this, or cancelMigration and start again',
  'schema-differs':
    'make both sides equal again, which lifts this; if the column families are others now, then send retryTable',
  'peer-lost': 'send resume to add it again; or cancelMigration',
  'peer-removed': 'cancelMigration and start again: the WALs that the peer held are lost',
  'hfile-refs':
    'let the target fetch them, which lifts this; or cancelMigration, which removes the queue, and start again',
  'marker-taken': 'exclude the table from that peer, which lifts this; the cutover does not wait for it',
  'not-replicated': 'send retryTable for each of them, which adds it; or start another replication for them',
  'tables-taken': 'exclude the tables from that peer until the migration has ended, which lifts this',
  link: 'repair the network, or start what is down; the run continues by itself',
  'watch-blind': 'fix the cause; this is lifted as soon as the watch can read everything again',
};

function listOpenLike({ state }: Run, { kind, table }: SeenEvent): SeenEvent[] {
  return state.watched.seen.filter((seen) => seen.kind === kind && seen.table === table);
}

/** All open problems of one kind and table share a blocker. */
function showOpenProblems(run: Run, problem: SeenEvent): void {
  const open = listOpenLike(run, problem);
  const message = open.map((one) => one.message).join(' ');
  run.tracker.block({ code: problem.kind, table: problem.table, message, fix: FIXES[chooseFix(run, problem, open)] });
}

function chooseFix({ tracker, ref }: Run, { kind, table }: SeenEvent, open: readonly SeenEvent[]): keyof typeof FIXES {
  const isReplication = kindOf(tracker.status).isStanding;
  const keys = open.map(({ key }) => key);
  if (kind === 'peer-changed' && keys.some((key) => key.endsWith(':removed')))
    return isReplication ? 'peer-lost' : 'peer-removed';
  if (kind !== 'schema-changed') return kind as keyof typeof FIXES;
  if (isReplication) return keys.every((key) => key.endsWith(':scope')) ? kind : 'schema-differs';
  return keys.includes(`schema-changed:${ref.source}:${table}`) ? 'source-schema-changed' : kind;
}
