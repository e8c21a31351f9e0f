import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MigrationClient } from '../../../client/migration/migration-client.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { openClusters } from '../../e2e/hbase/open-clusters.ts';
import { REDIRECTED } from '../../e2e/hold/traces.ts';
import { openPlainClient } from '../../e2e/plain-client.ts';
import { compileClients, startStockClient, toCreate } from '../../support/stock-client/start-stock-client.ts';
import { type PauseStage, READING_MS, waitForStatus } from './measure-cutover.ts';

export interface MeasuredHold {
  /** From the first call of the fence until look-ups lead to the target. */
  pauseMs: number;
  longestCallMs: number;
  /** Of a rehearsal with READONLY on the same table: only to the mark, and without a client. */
  readOnlyPauseMs?: number | undefined;
}

/** A rehearsal installs the coprocessors, so the longest call is that of the cutover alone. */
export async function measureHold(stage: PauseStage, { regions, withReadOnly = false }): Promise<MeasuredHold> {
  const table = `held${regions}`;
  await stage.shell.run(toCreate(table, regions).replace("'a',", "'a', REPLICATION_SCOPE => 1,"));
  const hbase = new MigrationClient({ client: stage.migrator.temporal });
  const cutover = { ...REDIRECTED.cutover, maxWritePause: '10m' };
  const { workflowId } = await hbase.startMigration({ ...REDIRECTED, tables: [table], cutover });
  const until = async (is: (status: MigrationStatus) => unknown): Promise<MigrationStatus> => {
    await waitForStatus(`${table} has advanced`, async () => {
      const status = await hbase.readStatus(workflowId);
      const failure = status.failure ?? status.cutovers.at(-1)?.failure;
      if (failure !== undefined) throw new Error(`${workflowId}: ${failure.message}`);
      return Boolean(is(status));
    });
    return hbase.readStatus(workflowId);
  };
  const attempt = async (fence: 'hold' | 'readonly', rehearse: boolean) => {
    const gate = await until(({ canCutOver }) => canCutOver);
    if (gate.pauseForecast?.fence !== fence) await hbase.changeCutover(workflowId, { by: 'bench', fence });
    const { evidenceDigest: digest = '' } = await until((now) => now.canCutOver && now.pauseForecast?.fence === fence);
    await sleep(READING_MS);
    await hbase.approveCutover(workflowId, { by: 'bench', digest, rehearse });
    const at = gate.cutovers.length;
    const ended = (await until(({ cutovers }) => cutovers[at]?.outcome && cutovers[at].writePauseMs)).cutovers[at]!;
    const steps = ended.steps.map(({ name, durationMs }) => `${name} ${durationMs}`).join(', ');
    stage.note(`${table}, ${fence}: pause ${ended.writePauseMs}, predicted ${ended.predictedPauseMs} ms (${steps})`);
    return ended;
  };
  const readOnlyPauseMs = withReadOnly ? (await attempt('readonly', true)).pauseToMarkMs : undefined;
  await attempt('hold', true);
  await using client = await startStockClient(stage.sandbox, { table, pauseMs: 250 });
  const { writePauseMs: pauseMs = Number.NaN } = await attempt('hold', false);
  const { longestCallMs } = await client.waitForProgress();
  const { errors, wrong } = await client.check('new');
  if (errors.length + wrong.length > 0) throw new Error([...errors, ...wrong].join('\n'));
  stage.note(`${table}: the longest call took ${longestCallMs} ms`);
  return { pauseMs, longestCallMs, readOnlyPauseMs };
}

/** The share of its write rate that a client loses. No migration runs, whose peer and proof would cost more. */
export async function measureOverheads({ sandbox, shell }: PauseStage) {
  const { old, new: target } = sandbox.clusters;
  await using opened = openClusters(sandbox.clustersFile);
  await using onNew = openPlainClient(target);
  await shell.run(...['plain', 'open', 'moved'].map((table) => toCreate(table, 4)));
  await onNew.run(toCreate('moved', 4));
  const [cluster, folder] = [opened.cluster('old'), '/user/hbase/bench-hold'];
  const order = { number: 1, tables: ['open'], moved: ['moved'], target: target.clusterKey };
  await cluster.placeHoldJar(folder);
  await cluster.files.create(`${folder}/order-000001.json`, JSON.stringify(order));
  const altered = ['open', 'moved', 'hbase:meta'];
  for (const table of altered) await cluster.alterTable(table, { addHold: folder });
  const env = { ...process.env, HBASE_CLASSPATH: await compileClients(sandbox) };
  const measure = async (...args: string[]): Promise<number> => {
    const said = await runProgramOrFail([path.join(old.binDir, 'hbase'), 'WriteRates', ...args], {
      env,
      timeoutMs: 600_000,
    });
    const [, plainNanos, ourNanos] = /NANOS (\d+) (\d+)/.exec(said)!;
    return 1 - Number(plainNanos) / Number(ourNanos);
  };
  const holdOverhead = await measure(old.clusterKey, 'plain', old.clusterKey, 'open');
  const redirectOverhead = await measure(target.clusterKey, 'moved', old.clusterKey, 'moved');
  if (!('1 OPEN' in (await cluster.probeHold('open', folder))) || (await cluster.hasRows('moved')))
    throw new Error('The coprocessors were not at work.');
  for (const table of altered) await cluster.alterTable(table, { removeHold: folder });
  return { holdOverhead, redirectOverhead };
}
