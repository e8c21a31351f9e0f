import { expect, test } from 'vitest';
import { newNamespace } from '../hbase/open-clusters.ts';
import { ACCEPTED, openSharedBench, startTraffic } from '../support.ts';
import { createOperator } from '../way-back/operator.ts';

test('a person who follows the command line sees a current lag, and loses no write', { timeout: 600_000 }, async () => {
  await using bench = await openSharedBench();
  const name = newNamespace();
  const table = `${name}:t`;
  await using writer = await startTraffic(bench, [{ name: table, regions: 3, rows: 100 }], { name, rate: 30 });
  const request = { source: 'old', target: 'new', tables: [table], name, acceptWarnings: ACCEPTED };
  const { workflowId } = await bench.hbase.startMigration(request);
  const operator = createOperator(bench, workflowId);
  const { evidenceDigest, since } = await operator.until('the gate', ({ canCutOver }) => canCutOver);

  const hasLagOfGate = async () => {
    const { backlog } = JSON.parse(await operator.run('status', '--json'));
    return backlog?.probeLagMs !== undefined && backlog.asOf > since;
  };
  await expect.poll(hasLagOfGate, { interval: 2_000, timeout: 120_000 }).toBe(true);
  const atGate = await operator.run('status');
  expect(atGate).toContain('there is no switch command, so writes will fail');

  const approved = await operator.run('approve', '--digest', evidenceDigest!, '--wait');
  expect(approved).toMatch(/do not switch yet.*old refuses writes since.*\nswitch now: .*\n$/s);
  await writer.switchTo('new');
  await operator.run('switched');
  const { cutovers } = await bench.hbase.waitForMigration(workflowId);
  expect(await operator.run('status')).not.toMatch(/lag|held WALs/);

  await writer.stop();
  expect(await writer.check(bench.sandbox.clusters.new)).toMatchObject({ lost: [], resurrected: [], unexpected: [] });
  const { ops } = await writer.readLedger();
  const refused = ops.find(({ outcome, note }) => outcome !== 'ACK' && /read.?only/i.test(note));
  expect(Date.parse(cutovers.at(-1)!.pausedAt!)).toBeLessThanOrEqual(refused!.endedMs!);
});
