import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { formatFingerprint, parsePinnedKey } from '../../../activities/inventory/known-hosts.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { stopRecordedProcesses } from '../../../sandbox/host/processes.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { createForeignProject } from '../../package/foreign-project.ts';
import { openPlainClient } from '../plain-client.ts';
import { WebUi } from '../ui/web-ui.ts';
import { withScreenshot } from '../ui/with-screenshot.ts';

test('from two logins to a migration: init, check, serve, start and approve in the Web UI, with serve killed in between', async () => {
  await using project = await createForeignProject({ from: 'tarball', sdk: 'oldest' });
  await using sandbox = await startSandbox({});
  const {
    gateways,
    description: { clusters, stateDir },
  } = sandbox;
  await using source = openPlainClient(clusters.old);
  await source.run(
    "create 'orders', 'd', SPLITS => ['5']",
    "(1..200).each { |row| put 'orders', row.to_s, 'd:v', row.to_s }",
  );
  const [port, uiPort, pagePort] = await findFreePorts(3);
  const state = path.join(project.folder, 'state');
  const environment = {
    XDG_STATE_HOME: state,
    TEMPORAL_CLI: '',
    TEMPORAL_ADDRESS: `127.0.0.1:${port}`,
    TEMPORAL_UI_URL: `http://127.0.0.1:${uiPort}`,
  };
  const program = path.join(project.folder, 'node_modules/.bin/temporal-hbase');
  const run = (...words: string[]) => project.run([program, ...words], environment);

  const [old, fresh] = [gateways.old[0], gateways.new[0]];
  const logins = Object.entries({ old, new: fresh }).map(
    ([name, { user, host, port: sshPort }]) => `${name}=${user}@${host}:${sshPort}`,
  );
  const fingerprints = [old, fresh].map(({ hostKey }) => formatFingerprint(parsePinnedKey(hostKey)));
  expect(await run('init', ...logins, '--key-file', old.keyFile, '--fingerprints', fingerprints.join())).toMatchObject({
    exitCode: 0,
  });
  const file = parse(await readFile(path.join(project.folder, 'clusters.yaml'), 'utf8'));
  // The gateways log in to the account that runs the tests, whose home must stay as it is.
  for (const name of ['old', 'new']) file.clusters[name].workDir = path.join(stateDir, 'gateway', name);
  const storageRoots = { good: { uri: `${clusters.new.hdfs}/backups` }, typo: { uri: 'hfds://127.0.0.1:1/backups' } };
  await project.write({ 'clusters.yaml': stringify(file), 'with-roots.yaml': stringify({ ...file, storageRoots }) });
  const checked = await run('check', '--clusters', 'with-roots.yaml');
  expect(checked).toMatchObject({ exitCode: 5, stdout: expect.stringMatching(/new +storage root good +writable/) });
  expect(checked.stdout.match(/^error .*/gm)).toEqual(
    Array(2).fill(expect.stringMatching(/root\.unwritable.*typo.*hfds/)),
  );

  const ports = ['--port', port, '--ui-port', uiPort, '--page-port', pagePort].map(String);
  const serve = (...more: string[]) =>
    project.start([program, 'serve', ...ports, ...more], { ready: /^serving/m, environment });
  await using _left = {
    [Symbol.asyncDispose]: async () => void (await stopRecordedProcesses(path.join(state, 'temporal-hbase/serve'))),
  };
  await using first = await serve('--trust-local-users');
  const planned = await run(
    'plan',
    '--source',
    'old',
    '--target',
    'new',
    '--tables',
    'orders',
    '--accept-warnings',
    'bug.HBASE-29987',
  );
  const link = new URL(/open (http\S+)/.exec(planned.stdout)[1]);
  const workflowId = link.searchParams.get('workflowId');
  const readPage = async () => (await fetch(`http://127.0.0.1:${pagePort}/`)).text();
  await using ui = await WebUi.open(environment.TEMPORAL_UI_URL);
  await withScreenshot(ui, async () => {
    await ui.startByLink(link.href, planned.stdout.trimEnd().split('\n').at(-1));
    await expect
      .poll(readPage, { timeout: 180_000, interval: 500 })
      .toMatch(/aria-current="step">(copy|catch up|compare)</);
    process.kill(first.pid, 'SIGKILL');
    await first.ended;
    await using _second = await serve();
    await expect.poll(readPage, { timeout: 300_000, interval: 1_000 }).toContain(`approve ${workflowId} --digest`);

    expect(await ui.listWorkflows('HBaseWaitsForPerson=true')).toEqual([workflowId]);
    await ui.openWorkflow(workflowId);
    await ui.waitForText('waits for a person: see the tab User Metadata');
    await ui.openLink(/href="([^"]*user-metadata)"/.exec(await readPage())[1]);
    const [body] = /\{"by": "", "digest": "\w+"\}/.exec(await ui.readShownDetails());
    await ui.sendSignal('approveCutover', body.replace('""', '"ann"'));
    await expect.poll(readPage, { timeout: 180_000, interval: 1_000 }).toContain('switch now: old refuses writes');
    await ui.sendSignal('clientsSwitched', '{"by": "ann"}');
    expect(await run('status', workflowId, '--watch')).toMatchObject({ exitCode: 0 });
    expect(JSON.parse((await run('leaks', '--json')).stdout)).toEqual([]);
    expect((await run('report', workflowId)).stdout).toMatch(
      /HBase 2\.4.*Accepted warnings.*HBASE-29987.*approved by ann/s,
    );
  });
  expect(ui.listForeignRequests()).toEqual([]);
  await using target = openPlainClient(clusters.new);
  expect(await target.run("digest_cells 'orders'")).toBe(await source.run("digest_cells 'orders'"));
  expect(await target.run("digest_cells 'orders'")).toMatch(/^200 /);
});
