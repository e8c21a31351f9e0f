import { expect, test } from 'vitest';
import type { AdviceEntry } from '../../../client/render/migration/advice.ts';
import { runCli } from '../cli/run-cli.ts';
import { useScenes } from '../way-back/scene.ts';

const openScene = useScenes();

// The pair has the tables of other tests, so the verdict is judged only by the reasons that name this test.
test('advise sees a move, a reader of the moved table, and the queue of a foreign peer', async () => {
  const { bench, name, onOld, onNew, migrate } = await openScene('t', 'größe', 'fed');
  const [moved, remaining, fed] = [`${name}:t`, `${name}:größe`, `${name}:fed`];
  const args = ['advise', '--source', 'old', '--target', 'new', '--tables', `${name}:*`];
  const survey = async () => {
    const advice = JSON.parse((await runCli(bench, [...args, '--json'])).stdout) as AdviceEntry[];
    const { tables, reasons, peers } = advice[0]!.estate!;
    return {
      advice,
      tables: Object.fromEntries(tables.map((one) => [one.table, one])),
      codes: reasons
        .filter(({ code, message }) => code !== 'tables-remain' && message.includes(name))
        .map(({ code }) => code),
      queue: peers.find(({ id }) => id === name)?.queue,
    };
  };
  const cutover = { approval: 'automatic', switchClients: 'switch-writers' };
  const { plan } = await bench.hbase.planMigration({ source: 'old', target: 'new', tables: [moved] });
  await bench.hbase.waitForMigration((await migrate({ tables: [moved], cutover })).workflowId);
  const closed = await survey();
  expect([closed.codes, closed.tables[moved]?.state]).toEqual([[], 'moved']);
  await onOld.run(
    `enable '${moved}'`,
    `alter '${fed}', NAME => 'd', REPLICATION_SCOPE => 1`,
    `add_peer '${name}', CLUSTER_KEY => '${plan.target.clusterKey}', TABLE_CFS => { '${fed}' => [] }`,
  );
  await using _peer = { [Symbol.asyncDispose]: async () => void (await onOld.run(`remove_peer '${name}'`)) };

  // The receiver lacks the table, so the peer cannot ship these rows.
  await onOld.run(`fill '${fed}', 'd', 21..30`);
  const busy = new AbortController();
  const client = (async () => {
    while (!busy.signal.aborted) await onOld.run(`cells '${moved}'; fill '${remaining}', 'd', 1..2; sleep 0.5`);
  })();
  const during = await survey().finally(() => busy.abort());
  await client;
  expect(during.tables[moved]).toMatchObject({ state: 'moved', where: expect.stringContaining('moved to new at') });
  expect(during.tables[remaining]?.requests?.writesPerSecond).toBeGreaterThan(0);
  expect(during.advice.filter(({ table }) => table === moved)).toMatchObject([{ way: 'none' }]);
  expect([during.codes, during.queue?.isDrained]).toEqual([['still-read', 'peer-queue'], false]);

  await onNew.run(`create '${fed}', 'd'`);
  await expect.poll(() => onNew.readCells(fed), { timeout: 120_000, interval: 2_000 }).toHaveLength(10);
  const after = await survey();
  expect([after.codes, after.queue?.isDrained]).toEqual([[], true]);
  const { stdout } = await runCli(bench, args);
  expect(stdout).toContain('old must stay on:');
  expect((await survey()).tables[moved]?.requests).toEqual(after.tables[moved]?.requests);
});

test('advise sees a peer and a coprocessor of the target that know the source by another name', async () => {
  const { bench, name, onNew } = await openScene('t');
  const { clusterKey, rootDir } = bench.sandbox.clusters.old;
  const [key, root] = [clusterKey, rootDir].map((text) => text.replace('127.0.0.1', 'localhost'));
  const [table, jar] = [`${name}:audited`, `${root}/lib/${name}.jar`];
  // The jar does not exist, so the table stays disabled.
  await onNew.run(
    `create_namespace '${name}'; create '${table}', 'd'; disable '${table}'`,
    `alter '${table}', CONFIGURATION => {'hbase.table.sanity.checks' => 'false'}`,
    `alter '${table}', METHOD => 'table_att', 'coprocessor' => '${jar}|org.example.Audit|1|'`,
    `add_peer '${name}', CLUSTER_KEY => '${key}', TABLE_CFS => { '${table}' => [] }, STATE => 'DISABLED'`,
  );
  await using _peer = {
    [Symbol.asyncDispose]: async () => void (await onNew.run(`remove_peer '${name}'`, `drop '${table}'`)),
  };
  const args = ['advise', '--source', 'old', '--target', 'new', '--tables', `${name}:*`, '--json'];
  const { reasons } = (JSON.parse((await runCli(bench, args)).stdout) as AdviceEntry[])[0]!.estate!;
  const codes = reasons
    .filter(({ code, message }) => code === 'shared-service' || message.includes(name))
    .map(({ code }) => code);
  expect(codes).toEqual(['tables-remain', 'peer-inbound', 'coprocessor-jar']);
});
