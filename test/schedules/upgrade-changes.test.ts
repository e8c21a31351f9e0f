import { describe, expect, test } from 'vitest';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { FENCE_COMMAND } from '../model/model-deps.ts';
import { CONTINUED_RELEASES, type Release } from '../support/releases.ts';
import { judgeMoves } from './harness/journey.ts';
import { cutOverAndRollBack } from './harness/moves.ts';
import { isBlockedBy, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';
import { getBuilds } from './harness/upgrade/upgrade.ts';

const isOpen = ({ canCutOver }: MigrationStatus) => canCutOver;

async function startOn(release: Release, cutover: object = {}) {
  const { from, to } = await getBuilds(release);
  const run = await startSteeredRun({ build: from, input: { cutover: { rollbackWindow: undefined, ...cutover } } });
  const upgrade = async () => {
    run.workers.upgrade(to, 100);
    await run.clock.runFor(5_000);
  };
  return { run, upgrade };
}

async function cutOver(run: SteeredRun): Promise<MigrationStatus> {
  await run.approve();
  const report = await run.end();
  run.clients.stop();
  await run.clock.runFor(10_000);
  const ofMarks = run.marks.flatMap(({ broken }) => broken);
  expect([...run.broken, ...run.workers.broken, ...ofMarks, ...judgeMoves(run), ...report.leaks!]).toEqual([]);
  expect(run.countSteps('takeSnapshot')).toBe(2);
  return report;
}

describe.each(CONTINUED_RELEASES)('a migration that %s began', (release) => {
  test('takes another bound and fence after its automatic attempt was refused, and then waits for a person', async () => {
    const { run, upgrade } = await startOn(release, { maxWritePause: '1s', approval: 'automatic' });
    await run.until((status) => status.cutovers.length === 1 && isOpen(status));
    await upgrade();
    await run.send('changeCutover', { maxWritePause: '2m', fence: 'command', fenceCommand: FENCE_COMMAND });
    await run.until((status) => status.changedCutover && isOpen(status));
    run.scenario.input.cutover!.fence = 'command';
    const { cutovers } = await cutOver(run);
    expect(cutovers).toMatchObject([{ outcome: 'unfenced' }, { epoch: 2, approvedBy: 'ann', outcome: 'cut-over' }]);
  });

  test('leaves out a healthy table while it is paused, and labels its copy', async () => {
    const { run, upgrade } = await startOn(release);
    const { evidenceDigest } = await run.until(isOpen);
    await run.send('pause');
    await upgrade();
    await run.send('cutOverWithout', { tables: ['shop:items'] });
    await run.clock.runFor(60_000);
    await run.send('resume');
    expect((await run.until(isOpen)).evidenceDigest).not.toBe(evidenceDigest);
    const { runId } = await cutOver(run);
    expect(run.new.state.tables.get('shop:items')!.attributes).toEqual({ thb_stale: runId });
  });

  test('takes a rollback window at its gate, and rolls back', async () => {
    const { run, upgrade } = await startOn(release);
    await run.until(isOpen);
    await upgrade();
    await run.send('changeCutover', { rollbackWindow: '1h' });
    await run.until((status) => status.changedCutover && isOpen(status));
    await cutOverAndRollBack(run);
    expect([...run.broken, ...run.workers.broken, ...judgeMoves(run)]).toEqual([]);
    expect(run.clients.homeOf('shop:orders')).toBe('old');
  });

  test('does not use an approval if the cutover settings have changed since', async () => {
    const { run, upgrade } = await startOn(release);
    const { evidenceDigest: digest } = await run.until(isOpen);
    await upgrade();
    await run.send('approveCutover', { digest });
    await run.send('changeCutover', { fence: 'disable' });
    await run.until((status) => status.changedCutover && isOpen(status));
    expect(run.countSteps('startFenceGuard')).toBe(0);
    await cutOver(run);
    expect(run.old.state.tables.get('shop:items')!.enabled).toBe(false);
  });

  test('takes a change when its approval has expired, and can be cancelled then', async () => {
    const { run, upgrade } = await startOn(release, { approvalExpires: '1m' });
    await run.until(isBlockedBy('approval-expired'));
    await upgrade();
    await run.send('changeCutover', { maxWritePause: '5m' });
    await run.until(({ changedCutover }) => changedCutover);
    await run.send('cancelMigration');
    await expect(run.end()).rejects.toThrow('everything it had made was undone');
    expect(run.old.state.peers.size).toBe(0);
  });
});
