import { expect, test } from 'vitest';
import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { PURGE_HOLD_ATTRIBUTE } from '../model/descriptors.ts';
import { bringSourceBack, CUTOVER, cutOver, failOver, isOfferedFrom, loseSource, replicate } from './harness/moves.ts';
import { startSteeredRun, type SteeredRun, TABLES } from './harness/steered-run.ts';

const [ORDERS] = TABLES as [string];
const NO_WINDOW = { input: { cutover: { rollbackWindow: undefined } } };
const DAY_MS = 24 * 3_600_000;

type Member = SteeredRun['old'];

/** For how long the descriptor keeps delete markers. */
function describeHold({ state }: Member): string {
  const holdMs = Number(state.tables.get(ORDERS)?.attributes[PURGE_HOLD_ATTRIBUTE] ?? 0);
  if (holdMs > 100 * 365 * DAY_MS) return 'all';
  if (holdMs >= 30 * DAY_MS) return 'a month';
  return holdMs > 120_000 && holdMs < 180_000 ? 'minutes' : String(holdMs);
}

/** The hold with which the regions of the table open, each time that it is changed. The harness's own judge goes on. */
function recordHolds(member: Member): string[] {
  const seen: string[] = [];
  const { onReopen } = member.state;
  member.state.onReopen = (table, change) => {
    onReopen?.(table, change);
    if (table === ORDERS && PURGE_HOLD_ATTRIBUTE in (change.attributes ?? {})) seen.push(describeHold(member));
  };
  return seen;
}

const isOpenAfter = (attempts: number) => (status: MigrationStatus) =>
  status.canCutOver && status.cutovers.filter(({ outcome }) => outcome).length === attempts;
const listHoldResidues = ({ residues }: MigrationStatus) =>
  residues.filter(({ what }) => what.startsWith(`purge-hold ${ORDERS}`)).map(({ what }) => what);

test('only a real attempt shortens the hold, a failed one makes it long again, and no table is compared again', async () => {
  const proveDrained = (input, real) =>
    input.sentinel.endsWith('-2') ? Promise.reject(new Failure('cutover.failed', 'planted')) : real(input);
  const run = await startSteeredRun({ ...NO_WINDOW, sabotage: { proveDrained } });
  const holds = recordHolds(run.new);
  const { evidenceDigest } = await run.until(isOpenAfter(0));
  await run.send('approveCutover', { digest: `rehearse:${evidenceDigest}` });
  await run.until(isOpenAfter(1));
  expect(holds).toEqual(['all']);
  await run.approve();
  await run.until(isOpenAfter(2));
  expect(holds).toEqual(['all', 'minutes', 'all']);
  await run.approve();
  const report = await run.end();
  expect(holds).toEqual(['all', 'minutes', 'all', 'minutes']);
  expect([describeHold(run.new), listHoldResidues(report), [...run.broken]]).toEqual(['0', [], []]);
  expect(run.countSteps('compareTable')).toBe(TABLES.length);
});

test('a table whose own setting keeps markers for longer gets that before the fence, and nothing is left to reset', async () => {
  const run = await startSteeredRun({
    ...NO_WINDOW,
    traits: { version: '2.5.13' },
    adjust: ({ input, ...rest }) => ({
      ...rest,
      input: { ...input, acceptWarnings: [...input.acceptWarnings, 'bug.HBASE-28850', 'bug.HBASE-29987'] },
    }),
    prepare: async (world) => {
      world.member('old').state.tables.get(ORDERS)!.attributes[PURGE_HOLD_ATTRIBUTE] = '3600000';
    },
  });
  const holds = recordHolds(run.new);
  await run.approve();
  const report = await run.end();
  expect([holds, listHoldResidues(report)]).toEqual([['all', '3600000'], []]);
});

test('a rollback shortens the hold of the first source, and compares no table whole', async () => {
  const run = await cutOver();
  await run.send('rollBack');
  await run.until(({ canCutOver }) => canCutOver);
  expect(describeHold(run.old)).toBe('all');
  const holds = recordHolds(run.old);
  await run.approve();
  await run.until(isOfferedFrom('old'));
  expect([holds, [...run.broken]]).toEqual([['minutes'], []]);
  expect(run.countSteps('compareTable')).toBe(TABLES.length);
});

test('a standby keeps markers for a month, also after a cutover that was cancelled while it was prepared', async () => {
  const cancelled = Promise.withResolvers<void>();
  const predictCutover = async (input, real) => {
    if (describeHold(run.new) === 'minutes') await cancelled.promise;
    return real(input);
  };
  const run: SteeredRun = await replicate({ sabotage: { predictCutover } });
  const holds = recordHolds(run.new);
  expect(describeHold(run.new)).toBe('a month');
  await run.send('startCutover', { cutover: CUTOVER });
  await run.approve();
  await run.until(({ phase }) => phase === 'cutting-over');
  await run.send('cancelMigration');
  cancelled.resolve();
  await run.until(({ phase, requested }) => phase === 'replicating' && !requested);
  await run.clock.runFor(2 * 3_600_000);
  const { blockers } = await run.until(() => true);
  expect([holds, blockers, run.countSteps('compareTable')]).toEqual([['minutes', 'a month'], [], TABLES.length]);
});

test('a failover shortens the hold before the clients are switched', async () => {
  const run = await replicate();
  const holds = recordHolds(run.new);
  loseSource(run);
  await failOver(run);
  expect([holds, listHoldResidues(await bringSourceBack(run)), [...run.broken]]).toEqual([['minutes'], [], []]);
});

test('a failover does not wait for a table that refuses the change, and the report names its hold', async () => {
  const run = await replicate();
  loseSource(run);
  run.workers.onCall = ({ verb }) => {
    if (verb === 'alterTable') throw new Failure('hbase.failed', 'the master is busy');
  };
  await failOver(run);
  run.workers.onCall = undefined;
  expect(listHoldResidues(await bringSourceBack(run))).toEqual([expect.stringContaining('for over a month')]);
  expect(describeHold(run.new)).toBe('a month');
});
