/** Rounds that take a backup or a snapshot while events happen, and use it after more of them. */
import { setTimeout as delay } from 'node:timers/promises';
import { WorkflowFailedError } from '@temporalio/client';
import type { ArchiveReport } from '../../../workflows/contract/backup/archive.ts';
import type { BackupReport } from '../../../workflows/contract/backup/back-up.ts';
import type { DrillReport } from '../../../workflows/contract/backup/drill.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import type { Truth } from '../judge.ts';
import { toTruthAtInstant } from '../truth-at-instant.ts';
import { insist, run } from '../operator.ts';
import type { Round } from '../round.ts';
import type { Subject } from '../subject.ts';

/** A restore keeps the replication scope that the table has now, or gives it none where a peer would ship it. */
const SCOPE = /:REPLICATION_SCOPE$/;
const withoutScope = (truthOf: (subject: Subject) => Truth) => (subject: Subject) => ({
  ...truthOf(subject),
  mayDiffer: SCOPE,
});

async function backUp(round: Round): Promise<string | undefined> {
  const { report, status } = await insist<BackupReport>(round, {
    type: 'backUpTables',
    toRequest: (tables) => ({ ...round.place, set: round.namespace, tables, digests: round.isVariant }),
  });
  return report?.backupId ?? status?.backupId;
}

async function backUpBesideEvents(round: Round) {
  let backup: string | undefined;
  const truthOf = await round.beside(async () => (backup = await backUp(round)));
  await round.live('after');
  return { backup, truthOf: withoutScope(truthOf) };
}

async function restore(round: Round, fields: object): Promise<void> {
  await insist(round, { type: 'restoreTables', toRequest: (tables) => ({ ...round.place, tables, ...fields }) });
}

export async function restoreInPlace(round: Round): Promise<void> {
  const { backup, truthOf } = await backUpBesideEvents(round);
  await restore(round, { backup, overwrite: true });
  await round.judge({ cluster: round.home, truthOf });
  await round.judgeHarm(round.refused);
}

export async function restoreElsewhere(round: Round): Promise<void> {
  const { backup, truthOf } = await backUpBesideEvents(round);
  await flipBytes(round, backup);
  await restore(round, { backup, cluster: round.away });
  await round.judge({ cluster: round.away, truthOf });
  await round.judgeHarm(round.unfailed);
}

async function flipBytes(round: Round, backup: string | undefined): Promise<void> {
  const flipped = round.open.filter(({ life }) => life.hasFlippedByte);
  if (flipped.length === 0) return;
  const { rootUri } = await run<{ rootUri: string }>(round, 'showBackup', { ...round.place, backup });
  await round.forEach(flipped, async (subject) => {
    subject.suffer('flips-byte');
    await subject.carryOut(`flip_byte $T, '${rootUri}'`);
  });
}

export async function drill(round: Round): Promise<void> {
  const { backup, truthOf } = await backUpBesideEvents(round);
  const { report } = await insist<DrillReport>(round, {
    type: 'testRestore',
    toRequest: () => ({ ...round.place, cluster: round.away, backup }),
  });
  for (const subject of round.open) {
    const drilled = report?.tables.find(({ table }) => table === subject.table);
    // A drill takes the TTL off, so it counts expired cells too.
    const fewest = Math.min(...truthOf(subject).states.map(({ cells }) => countRows(cells)));
    if (drilled === undefined || drilled.rows < fewest) {
      subject.end('wrong', `the drill has proven ${drilled?.rows ?? 'no'} rows of at least ${fewest}`);
    }
  }
  await round.judgeHarm(round.unfailed);
}

const countRows = (cells: string[]): number => new Set(cells.map((cell) => cell.split('/')[0])).size;

/** The second backup shares files with the first, which expires. */
export async function expire(round: Round): Promise<void> {
  const { backup: first } = await backUpBesideEvents(round);
  const second = await backUp(round);
  if (round.open.length === 0) return;
  const request = { ...round.place, set: round.namespace, keep: { last: 1 }, grace: '0s' };
  const { expired } = await run<ExpiryReport>(round, 'expireBackups', request);
  round.note(
    round.open,
    `expireBackups has expired ${expired.length === 0 ? 'nothing' : expired.join(', ')}, of ${first}`,
  );
  await restore(round, { backup: second, as: { suffix: '_kept' } });
  await round.judge({
    cluster: round.home,
    suffix: '_kept',
    truthOf: withoutScope(({ last }) => ({ states: [last] })),
  });
  await round.judgeHarm(round.unfailed);
}

export async function restoreSnapshot(round: Round): Promise<void> {
  const place = { cluster: round.home, set: round.namespace };
  const truthOf = await round.beside(() =>
    insist(round, { type: 'snapshotTables', toRequest: (tables) => ({ ...place, tables }) }),
  );
  await round.live('after');
  const suffix = round.isVariant ? '_then' : '';
  const how = round.isVariant ? { as: { suffix } } : { overwrite: true };
  await insist(round, { type: 'restoreSnapshot', toRequest: (tables) => ({ ...place, tables, ...how }) });
  // A table must not depend on the snapshot that it was made from.
  if (round.open.length > 0) await run(round, 'removeSnapshots', place);
  await round.judge({ cluster: round.home, suffix, truthOf: withoutScope(truthOf) });
  await round.judgeHarm([...(round.isVariant ? round.open : []), ...round.refused]);
}

/** An archive ends two seconds before its tick, and a backup counts from its end plus the difference of the clocks. */
export const ARCHIVE_MARGIN_MS = 5_000;

/**
 * Here `during` happens between the backup and the instant, and `after` between the instant and the last tick. The variant has a
 * tick on each side of the instant with no event between them, so its schema is known.
 */
export async function restoreInstant(round: Round): Promise<void> {
  const archive = { ...round.place, set: round.namespace };
  const tick = async () => {
    const { notices } = await run<ArchiveReport>(round, 'archiveWals', {
      ...archive,
      tables: [`${round.namespace}:*`],
    });
    round.note(round.open, 'archiveWals');
    await cancelNewBase(round, notices);
  };
  await round.forEach(round.open, (subject) => subject.endRest());
  await tick();
  try {
    await delay(ARCHIVE_MARGIN_MS);
    const backup = await backUp(round);
    const atBackup = new Map(round.open.map((subject) => [subject, subject.states.length - 1]));
    await delay(ARCHIVE_MARGIN_MS);
    await round.live('during');
    if (round.isVariant) await delay(ARCHIVE_MARGIN_MS).then(tick);
    const to = new Date(Date.now() + 500).toISOString();
    const atInstant = new Map(round.open.map((subject) => [subject, subject.last]));
    round.note(round.open, `the instant is ${to}`);
    await delay(1_000);
    if (round.isVariant) await delay(ARCHIVE_MARGIN_MS).then(tick);
    await round.live('after');
    await delay(ARCHIVE_MARGIN_MS).then(tick);
    await restore(round, { backup, to, as: { suffix: '_then' } });
    const truthOf = (subject: Subject) => {
      const sinceBackup = subject.states.slice(atBackup.get(subject));
      const betweenTicks = round.isVariant ? [] : sinceBackup;
      return toTruthAtInstant({ atInstant: atInstant.get(subject) ?? subject.last, sinceBackup, betweenTicks });
    };
    await round.judge({ cluster: round.home, suffix: '_then', truthOf });
    await round.judgeHarm(round.unfailed);
  } finally {
    await run(round, 'stopArchive', archive);
  }
}

/** After a break the archive starts a new backup. The round restores from its own, and this one would outlive its tables. */
export async function cancelNewBase({ stage }: Round, notices: string[]): Promise<void> {
  const [workflowId] = /^hbase-base\/\S+/m.exec(notices.join('\n')) ?? [];
  if (workflowId === undefined) return;
  const handle = stage.temporal.workflow.getHandle(workflowId);
  await handle.cancel();
  await handle.result().catch((error: unknown) => {
    if (!(error instanceof WorkflowFailedError)) throw error;
  });
}
