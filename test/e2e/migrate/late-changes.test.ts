import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox, type StartedSandbox } from '../../../sandbox/index.ts';
import { runCli } from '../cli/run-cli.ts';
import { openPlainClient } from '../plain-client.ts';
import { ACCEPTED, approveWhenReady, openBench, waitForStatus } from '../support.ts';

const QUOTAS = { 'hbase.quota.enabled': true };

let sandbox: StartedSandbox;

beforeAll(async () => {
  sandbox = await startSandbox({ hbaseSite: { old: QUOTAS, new: QUOTAS }, acl: true, pinnedTemporal: true });
});

afterAll(async () => {
  await sandbox?.stop();
});

test('tables, permissions and quotas that come after the last check are carried or named', async () => {
  await using bench = await openBench(sandbox.description, 'late');
  await using source = openPlainClient(sandbox.description.clusters.old);
  await using target = openPlainClient(sandbox.description.clusters.new);
  await source.run(
    "create_namespace 'shop'; create 'shop:orders', 'd'; fill 'shop:orders', 'd', 1..5",
    "grant 'alice', 'RW', 'shop:orders'",
  );
  const { workflowId } = await bench.hbase.startMigration({
    source: 'old',
    target: 'new',
    tables: ['shop:*'],
    carry: ['acls', 'quotas'],
    // The cutover is not what is tested, and must not be refused on a slow machine.
    cutover: { maxWritePause: '2m' },
    acceptWarnings: ACCEPTED,
  });
  await approveWhenReady(bench, workflowId, { pollMs: 500 });
  await waitForStatus(bench, workflowId, {
    what: 'the switch',
    is: ({ blockers }) => blockers.some(({ code }) => code === 'clients'),
    pollMs: 500,
  });
  await source.run(
    "create 'shop:late', 'd'; fill 'shop:late', 'd', 1..3",
    "grant 'dave', 'RW', 'shop:orders'; revoke 'alice', 'shop:orders'; grant 'app', 'RW'",
    "set_quota TYPE => THROTTLE, TABLE => 'shop:orders', LIMIT => '1000req/sec'",
  );
  await bench.hbase.clientsSwitched(workflowId, 'test');
  const { residues } = await bench.hbase.waitForMigration(workflowId);

  const grants = (await target.readCells('hbase:acl')).join(' ');
  expect(grants).toContain('shop:orders/l:dave/');
  expect(grants, 'an operator who locks the source does not lock the target').toContain('shop:orders/l:alice/');
  const { stdout } = await runCli(bench, ['status', workflowId]);
  const said = stdout.replaceAll(/\s+/g, ' ');
  for (const named of [
    'the new table shop:late matches the request',
    'alice RW on table shop:orders',
    'app RW',
    'those for shop:orders have changed',
  ])
    expect(said).toContain(named);

  const { command = '' } = residues.find(({ what }) => what.includes('shop:late')) ?? {};
  const planned = await runCli(bench, command.split(' ').slice(1));
  expect(planned.stdout).toContain('shop:late');
});
