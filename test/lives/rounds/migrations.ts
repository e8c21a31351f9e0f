/** Rounds of a migration and of a standing replication. Both hold a table until a person answers. */
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { RUN_LIMIT_MS } from '../operator.ts';
import type { Round } from '../round.ts';
import { readState, type Subject } from '../subject.ts';
import { attend, cancel, FENCED, isCalm, liveOn, SCOPE, start, toCopyTruth } from './attend.ts';

const COMPARE_EVERY_MS = 10 * 60_000;

/** `during` happens from the start on, and `after` at the gate. */
export async function migrate(round: Round): Promise<void> {
  const suffix = round.isVariant ? '_renamed' : '';
  const handle = await start(
    round,
    { plan: 'planMigration', run: 'migrateTables' },
    {
      // Tables get their new names one after another, in seconds each, so a whole round of them does not fit the default bound.
      cutover: { switchClients: 'switch-writers', ...(round.isVariant && { maxWritePause: '5m' }) },
      // The variant treats every table as a large one, of which the fence compares only the touched rows. It also renames them.
      ...(round.isVariant && { suffix, verify: { fullInsideFenceCells: 0 } }),
    },
  );
  if (handle !== undefined) {
    await round.live('during');
    await attend(round, handle, { until: ({ canCutOver }) => canCutOver });
    await liveOn(round);
    await attend(round, handle, { until: ({ phase }) => phase === 'done', approves: true });
    if (round.open.length === 0) await cancel(handle);
  }
  await round.judge({ cluster: round.away, suffix, truthOf: toCopyTruth, keepsState: true });
  await round.judgeHarm(round.open, FENCED);
  await round.judgeHarm(round.refused, SCOPE);
}

/** `after` happens when the copies are up to date. They count as soon as the run has proven each of them since. */
export async function replicate(round: Round): Promise<void> {
  const fields = { compareEvery: `${COMPARE_EVERY_MS / 60_000}m` };
  const handle = await start(round, { plan: 'planReplication', run: 'replicateTables' }, fields);
  if (handle !== undefined) {
    await round.live('during');
    await attend(round, handle, { until: isCalm });
    await liveOn(round);
    const lastEventMs = Date.now();
    const isProven = ({ tables }: MigrationStatus, { table }: Subject) => {
      const verdict = tables.find((one) => one.table === table)?.verification;
      return verdict?.result === 'equal' && verdict.provenUntilMs > lastEventMs;
    };
    const until = (status: MigrationStatus) =>
      isCalm(status) && round.open.every((subject) => isProven(status, subject));
    await attend(round, handle, { until, limitMs: 2 * COMPARE_EVERY_MS + RUN_LIMIT_MS });
    await round.judge({ cluster: round.away, truthOf: toCopyTruth, keepsState: true });
    await cancel(handle);
  }
  await round.forEach(round.open, async (subject) => {
    const left = await readState(round.stage.shells[round.away], subject.table);
    if (left !== undefined) subject.end('wrong', 'the cancel was to drop the copy, and has left it');
  });
  await round.judgeHarm(round.unfailed, SCOPE);
}
