import { chmod, readFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { stopRecordedProcesses } from '../../../sandbox/host/processes.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import { createForeignProject, ROOT } from '../../package/foreign-project.ts';
import { startRefusingProxy } from '../../support/refusing-proxy.ts';
import { openPlainClient } from '../plain-client.ts';
import { WebUi } from '../ui/web-ui.ts';
import { withScreenshot } from '../ui/with-screenshot.ts';

const README = await readFile(path.join(ROOT, 'README.md'), 'utf8');
const findLine = (start: string): string =>
  README.split('\n')
    .find((line) => line.startsWith(start))
    .replace(/ +#.*/, '');
const toShell = (start: string, more = ''): [string, ...string[]] => [
  'bash',
  '-c',
  `${findLine('export PATH')}; exec ${findLine(`temporal-hbase ${start}`)} ${more}`,
];

/** OpenSSH finds its configuration by the account and not by HOME, so a wrapper on the PATH names ours. */
async function defineAliases(project, hosts) {
  const blocks = Object.entries(hosts).map(
    ([alias, { host, port, user, keyFile }]) =>
      `Host ${alias}\nHostName ${host}\nPort ${port}\nUser ${user}\nIdentityFile ${keyFile}\n`,
  );
  await project.write({
    known: Object.values(hosts)
      .map(({ host, port, hostKey }) => `[${host}]:${port} ${hostKey}\n`)
      .join(''),
    config: `UserKnownHostsFile ${project.folder}/known\n${blocks.join('')}`,
    'node_modules/.bin/ssh': `#!/bin/sh\nPATH=\${PATH#*:} exec ssh -F ${project.folder}/config "$@"\n`,
  });
  await chmod(path.join(project.folder, 'node_modules/.bin/ssh'), 0o755);
}

test("the README's commands back up, restore and migrate behind a proxy, even if serve is killed", async () => {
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
  await using proxy = await startRefusingProxy();
  const state = path.join(project.folder, 'state');
  // serve downloads Temporal, which this proxy would refuse.
  const environment = { ...proxy.environment, NODE_USE_ENV_PROXY: '', XDG_STATE_HOME: state, TEMPORAL_CLI: '' };
  const program = path.join(project.folder, 'node_modules/.bin/temporal-hbase');
  const run = (...words: string[]) => project.run([program, ...words], environment);

  await defineAliases(project, { gw1: gateways.old[0], gw2: gateways.new[0] });
  await project.runOrFail(toShell('init'), environment);
  const file = parse(await readFile(path.join(project.folder, 'clusters.yaml'), 'utf8'));
  // The gateways log in to the account that runs the tests, whose home must stay as it is.
  for (const name of ['old', 'new']) file.clusters[name].workDir = path.join(stateDir, 'gateway', name);
  const storageRoots = { good: { uri: `${clusters.new.hdfs}/backups` }, typo: { uri: 'hfds://127.0.0.1:1/backups' } };
  const root = /```yaml\n(.*?)```/s.exec(README)[1].replace('hdfs://namenode:8020', clusters.new.hdfs);
  await project.write({
    'clusters.yaml': stringify(file) + root,
    'with-roots.yaml': stringify({ ...file, storageRoots }),
  });
  const checked = await run('check', '--clusters', 'with-roots.yaml');
  expect(checked).toMatchObject({ exitCode: 5, stdout: expect.stringMatching(/new +storage root good +writable/) });
  expect(checked.stdout.match(/^error .*/gm)).toEqual(
    Array(2).fill(expect.stringMatching(/root\.unwritable.*typo.*hfds/)),
  );

  const serve = (answer?: string) => project.start(toShell('serve', answer), { ready: /^serving/m, environment });
  await using _left = {
    [Symbol.asyncDispose]: async () => void (await stopRecordedProcesses(path.join(state, 'temporal-hbase/serve'))),
  };
  await using first = await serve('--trust-local-users');
  for (const command of ['backup now', 'backup restore']) await project.runOrFail(toShell(command), environment);
  expect(await source.run("digest_cells 'orders_restored'")).toBe(await source.run("digest_cells 'orders'"));
  const planned = await project.run(toShell('plan'), environment);
  expect(planned.stdout).toContain(
    '\n  temporal-hbase migrate --source old --target new --tables orders --accept-warnings bug.HBASE-29987\n',
  );
  expect(planned.stdout.split('\n').length).toBeLessThanOrEqual(24);
  const link = new URL(/open (http\S+)/.exec(planned.stdout)[1]);
  const workflowId = link.searchParams.get('workflowId');
  const readPage = async () => (await fetch(`http://127.0.0.1:8234/`)).text();
  await using ui = await WebUi.open(link.origin);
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
  expect(await target.run("digest_cells 'orders'")).toBe(
    await source.run("while_enabled('orders') { digest_cells 'orders' }"),
  );
  expect(await target.run("digest_cells 'orders'")).toMatch(/^200 /);
});
