import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { expect, inject, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { requirePrograms } from '../../../sandbox/host/debian-programs.ts';
import { defaultCacheDir } from '../../../sandbox/host/folders.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { startTemporal } from '../../../sandbox/temporal/start-temporal.ts';
import { METRICS } from '../../../workflows/contract/metrics.ts';
import { createPlace, type Place, ROOT } from '../../package/foreign-project.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { startRefusingProxy } from '../../support/refusing-proxy.ts';

const toExample = (name: string) => path.join(ROOT, 'docs/examples', name);
const RULES = toExample('prometheus-rules.yml');
const [UNIT, DOCKERFILE] = ['temporal-hbase-worker.service', 'Dockerfile'].map((name) =>
  readFileSync(toExample(name), 'utf8'),
);
const OF_UNIT = /^ExecStart=(.*)$/m.exec(UNIT)[1].split(' ');
const OF_IMAGE: string[] = JSON.parse(/^CMD (.*)$/m.exec(DOCKERFILE)[1]);
const HEALTHCHECK: string[] = JSON.parse(/^HEALTHCHECK .* CMD (.*)$/m.exec(DOCKERFILE)[1]);
/** No gateway answers, so a migration is held after a minute of attempts. */
const GATEWAY = { user: 'ops', keyFile: 'key' };
const CLUSTERS = stringify({
  clusters: { old: { ssh: { host: '127.0.0.1:1', ...GATEWAY } }, new: { ssh: { host: '127.0.0.1:2', ...GATEWAY } } },
});

async function startPrometheus(place: Place, ports: number[]) {
  const { prometheus } = await requirePrograms({ prometheus: 'prometheus' });
  const [port] = await findFreePorts(1);
  const scrape = { job_name: 'temporal-hbase', static_configs: [{ targets: ports.map((one) => `127.0.0.1:${one}`) }] };
  const global = { scrape_interval: '2s', evaluation_interval: '1s' };
  await place.write({ 'prometheus.yml': stringify({ global, rule_files: [RULES], scrape_configs: [scrape] }) });
  const started = await place.start(
    [prometheus, '--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=127.0.0.1:${port}`],
    { ready: /ready to receive/, environment: {} },
  );
  const query = async (expression: string) =>
    (await (await fetch(`http://127.0.0.1:${port}/api/v1/query?query=${encodeURIComponent(expression)}`)).json()).data
      .result;
  const listFiring = async (): Promise<string[]> =>
    (await query('ALERTS')).map(({ metric }) => metric.alertname).toSorted();
  return { query, listFiring, [Symbol.asyncDispose]: () => started[Symbol.asyncDispose]() };
}

test('the image pins each package of the SDK to the version that is tested', () => {
  const { peerDependencies, devDependencies } = JSON.parse(readFileSync(path.join(ROOT, 'package.json'), 'utf8'));
  const [, version, names] = /ARG SDK=(\S+).*@\$SDK " ([a-z ]+)\)/s.exec(DOCKERFILE);
  const [, ofEnvconfig] = /ARG ENVCONFIG=(\S+).*envconfig@\$ENVCONFIG /s.exec(DOCKERFILE);
  const [, ofPlugin] = /ARG PLUGIN=(\S+).*plugin@\$PLUGIN /s.exec(DOCKERFILE);
  const pinned = [...names.split(' ').map((name) => [name, version]), ['plugin', ofPlugin], ['envconfig', ofEnvconfig]];
  expect(Object.fromEntries(pinned.map(([name, one]) => [`@temporalio/${name}`, one]))).toEqual(
    Object.fromEntries(Object.keys(peerDependencies).map((name) => [name, devDependencies[name]])),
  );
});

test('systemd accepts the unit', async () => {
  await using place = await createPlace();
  const programs = await requirePrograms({ 'systemd-analyze': 'systemd' });
  await place.write({ 'worker.service': UNIT.replace(OF_UNIT[0], process.execPath) });
  expect(await place.run([programs['systemd-analyze'], 'verify', './worker.service'])).toEqual({
    exitCode: 0,
    stdout: '',
    stderr: '',
  });
});

test('each documented rule fires on bad values of our metrics, and none on good ones', async () => {
  const nowSeconds = Math.round(Date.now() / 1_000);
  const [ofSet, ofRun] = ['set="s",cluster="old",root="r"', 'source="old",target="new",migration="m"'];
  const series: [name: string, labels: string, good: number, bad: number][] = [
    [METRICS.completeAt.name, ofSet, nowSeconds, nowSeconds - 7_200],
    [METRICS.rpo.name, ofSet, 3_600, 3_600],
    [METRICS.watchedAt.name, ofSet, nowSeconds, nowSeconds - 7_200],
    [METRICS.gaps.name, ofSet, 0, 1],
    [METRICS.blockedSince.name, `${ofRun},kind="approval"`, 0, nowSeconds - 7_200],
    [METRICS.blockedSince.name, `${ofRun},kind="clients"`, 0, nowSeconds - 60],
    [METRICS.blockers.name, `${ofRun},kind="disk"`, 0, 1],
    [METRICS.diskFullAt.name, ofRun, 0, nowSeconds + 3_600],
    [METRICS.currentLag.name, ofRun, Number.NaN, 90],
    [METRICS.arrivedUntil.name, ofRun, 0, nowSeconds - 3_600],
  ];
  let isBad = true;
  let isUp = true;
  await using exporter = createServer((_, response) => {
    const lines = series.map(([name, labels, good, bad]) => `${name}{${labels}} ${isBad ? bad : good}\n`);
    response.writeHead(isUp ? 200 : 503, { 'content-type': 'text/plain; version=0.0.4' }).end(lines.join(''));
  }).listen(0, '127.0.0.1');
  await once(exporter, 'listening');
  await using place = await createPlace();
  await using prometheus = await startPrometheus(place, [(exporter.address() as AddressInfo).port]);
  const all = parse(readFileSync(RULES, 'utf8')).groups[0].rules.map(({ alert }) => alert);
  await expect
    .poll(prometheus.listFiring, { timeout: 60_000 })
    .toEqual(all.filter((name) => name !== 'HBaseWorkersDown').toSorted());
  isUp = false;
  await expect.poll(prometheus.listFiring, { timeout: 60_000 }).toEqual(['HBaseBackupWatchSilent', 'HBaseWorkersDown']);
  isUp = true;
  isBad = false;
  await expect.poll(prometheus.listFiring, { timeout: 60_000 }).toEqual([]);
});

test('with two workers (unit and image), the alert of a held run survives a restart, and ends on both', async () => {
  await using place = await createPlace();
  await place.write({ 'clusters.yaml': CLUSTERS });
  await place.runOrFail(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'key']);
  await using temporal = await startTemporal({ stateDir: place.folder, cacheDir: defaultCacheDir(), pinnedOnly: true });
  const ports = await findFreePorts(2);
  const toLocal = (words: string[], port: number) =>
    words.map((word) => word.replace('/etc/temporal-hbase/', '').replace(/[\d.]+:9464/, `127.0.0.1:${port}`));
  await using proxy = await startRefusingProxy();
  const environment = {
    ...proxy.environment,
    TEMPORAL_ADDRESS: temporal.address,
    TEMPORAL_HBASE_WORKFLOW_BUNDLE: inject('workflowBundle'),
  };
  const startWorker = ([, ...words]: string[], port: number) =>
    place.start(['node', path.join(ROOT, 'client/bin.ts'), ...toLocal(words, port)], { ready: /polling/, environment });
  const readCodes = () =>
    Promise.all(
      ['healthz', 'readyz'].map(async (page) => (await fetch(`http://127.0.0.1:${ports[0]}/${page}`)).status),
    );
  await using prometheus = await startPrometheus(place, ports);
  const readHeld = async () =>
    (await prometheus.query(`${METRICS.blockers.name}{kind="held"}`)).map(({ value }) => value[1]);

  await using first = await startWorker(OF_UNIT, ports[0]);
  expect(await readCodes()).toEqual([200, 200]);
  await place.runOrFail(toLocal(HEALTHCHECK, ports[0]) as [string], proxy.environment);
  const connection = await Connection.connect({ address: temporal.address });
  await using _ = { [Symbol.asyncDispose]: () => connection.close() };
  const args = [{ source: 'old', target: 'new', tables: ['orders'] }];
  const run = await new Client({ connection }).workflow.start('migrateTables', {
    taskQueue: 'hbase',
    workflowId: 'held',
    args,
  });
  await expect.poll(prometheus.listFiring, { timeout: 180_000, interval: 1_000 }).toEqual(['HBaseMigrationBlocked']);

  process.kill(first.pid, 'SIGKILL');
  await waitUntil('its series have ended', async () => (await readHeld()).length === 0, 30_000);
  await using _again = await startWorker(OF_UNIT, ports[0]);
  await using _second = await startWorker(OF_IMAGE, ports[1]);
  // One series for each worker: that of the workflow and that of the renewal are the same.
  await expect.poll(readHeld, { timeout: 90_000, interval: 1_000 }).toEqual(['1', '1']);
  await run.signal('cancelMigration', { by: 'ann' });
  await expect.poll(readHeld, { timeout: 90_000, interval: 1_000 }).toEqual(['0', '0']);
  await expect.poll(prometheus.listFiring, { timeout: 10_000 }).toEqual([]);

  await temporal.kill();
  expect(await readCodes()).toEqual([200, 503]);
  await temporal.restart();
  await expect.poll(readCodes, { timeout: 60_000 }).toEqual([200, 200]);
});
