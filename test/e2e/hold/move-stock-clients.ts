import { expect } from 'vitest';
import { type SandboxOptions, startSandbox } from '../../../sandbox/index.ts';
import { startStockClient, toCreate, UNHARMED } from '../../support/stock-client/start-stock-client.ts';
import { tellCutover } from '../bound/waves.ts';
import { openPlainClient } from '../plain-client.ts';
import { BACKUP_ROOT, openBench, runWorkflow } from '../support.ts';
import { createOperator, isOfferedFrom } from '../way-back/operator.ts';
import { listAborts, listTraces, REDIRECTED } from './traces.ts';

const TABLE = 'orders';
/** HBase reads these only under Kerberos, and fills in the values from the sandbox's configuration. */
const LOGGED_IN = [
  `-Dhbase.client.keytab.principal=\${sandbox.writer.principal}`,
  `-Dhbase.client.keytab.file=\${sandbox.writer.keytab}`,
];

/** A rehearsal, a cutover and a rollback under clients of both lines, which know only `old`. */
export async function expectUnnoticedMoves(options: SandboxOptions): Promise<void> {
  await using sandbox = await startSandbox({ ...options, pinnedTemporal: true });
  await using onOld = openPlainClient(sandbox.clusters.old, LOGGED_IN);
  await using onNew = openPlainClient(sandbox.clusters.new, LOGGED_IN);
  await using bench = await openBench(sandbox.description, 'hold');
  await onOld.run(toCreate(TABLE, 6), "create 'quiet', 'd'", "fill 'quiet', 'd', 1..9");
  await using older = await startStockClient(bench.sandbox, { table: TABLE, jarsOf: 'old' });
  await using newer = await startStockClient(bench.sandbox, { table: TABLE, jarsOf: 'new' });
  const expectUnharmed = async (after: string) => {
    const reports = await Promise.all([older.waitForProgress(), newer.waitForProgress()]);
    console.log(`longest calls until after ${after}: ${reports.map((one) => one.longestCallMs).join(' and ')} ms`);
    expect(reports, after).toMatchObject([UNHARMED, UNHARMED]);
  };
  const { workflowId } = await bench.hbase.startMigration({
    ...REDIRECTED,
    tables: [TABLE, 'quiet'],
    cutover: { ...REDIRECTED.cutover, rollbackWindow: '1h' },
    verify: { fullInsideFenceCells: 0 },
  });
  const operator = createOperator(bench, workflowId);
  const approve = async (...flags: string[]) => {
    const { evidenceDigest } = await operator.until('the gate', ({ canCutOver }) => canCutOver);
    return operator.run('approve', '--digest', evidenceDigest!, '--wait', ...flags);
  };

  expect(await approve('--rehearse')).toContain('the rehearsal could have set the mark');
  await onOld.run(`split_another_region '${TABLE}'`);
  expect(await onOld.run(`borders '${TABLE}'`)).toContain('..08 ');
  await expectUnharmed('the rehearsal');
  expect(await approve()).toContain('the clients are switched');
  tellCutover(await bench.hbase.readStatus(workflowId));
  await operator.until('the way back', isOfferedFrom('new'));
  await expectUnharmed('the cutover');
  await onNew.run(`split_at '${TABLE}', 'c0'`);
  await expectUnharmed('a split on the target');
  const borders = await onNew.run(`borders '${TABLE}'`);
  expect([await onOld.run(`borders '${TABLE}'`), borders]).toEqual([borders, expect.stringContaining('..c0 ')]);
  expect(await operator.run('status')).toMatch(/127\.0\.0\.1 as \w+, last at/);

  await onOld.run("fill 'quiet', 'd', 10..10");
  for (const agentCompareCells of [5_000_000, 0]) {
    const compare = { source: 'old', target: 'new', tables: ['quiet'], agentCompareCells };
    expect(await runWorkflow(bench, 'compareTables', compare)).toMatchObject({ result: 'different' });
  }
  const exported = { cluster: 'old', root: BACKUP_ROOT, tables: ['quiet'], chain: 'stale' };
  expect(await runWorkflow(bench, 'exportTables', exported)).toMatchObject({ rows: 9 });

  await operator.run('rollback');
  await approve();
  const back = await operator.until('the way forward', isOfferedFrom('old'));
  expect(back.notices.filter(({ message }) => message.includes('compared whole'))).toEqual([]);
  await expectUnharmed('the rollback');
  await operator.run('complete');
  await operator.until('the redirect alone', ({ phase }) => phase === 'redirecting');
  await operator.run('switched');
  expect(await bench.hbase.waitForMigration(workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  await expectUnharmed('the end of the redirect');

  expect([await older.check('old'), await newer.check('old')]).toMatchObject([UNHARMED, UNHARMED]);
  expect(await onNew.run(`setting '${TABLE}', 'READONLY'`)).toBe('true');
  for (const shell of [onOld, onNew]) expect(await listTraces(shell, [TABLE, 'hbase:meta'])).toEqual([]);
  expect([await bench.findNewLeaks(), await listAborts(sandbox)]).toEqual([[], []]);
}
