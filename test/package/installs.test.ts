import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { defaultCacheDir } from '../../sandbox/host/folders.ts';
import { startTemporal } from '../../sandbox/temporal/start-temporal.ts';
import { COMMAND, expectUsable } from './expect-usable.ts';
import { createForeignProject, readInstalledVersion, type Install, type Place } from './foreign-project.ts';

const RANGE = manifest.peerDependencies['@temporalio/worker'];

async function readWantedVersion(project: Place, sdk: Install['sdk']): Promise<string | undefined> {
  if (sdk === 'oldest') return RANGE.slice(1);
  const listed = await project.runOrFail(['npm', 'view', `@temporalio/worker@${RANGE}`, 'version', '--json']);
  const versions = [JSON.parse(listed) as string | string[]].flat();
  return versions.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1);
}

// The fourth combination is in tarball.test.ts.
describe.each<Install>([
  { from: 'tarball', sdk: 'newest' },
  { from: 'git', sdk: 'oldest' },
  { from: 'git', sdk: 'newest' },
])('an install from $from, with the $sdk SDK', (install) => {
  let project: Place;
  beforeAll(async () => {
    project = await createForeignProject(install);
  });
  afterAll(() => project?.[Symbol.asyncDispose]());

  test('every entry loads and the command line runs', async () => {
    const wanted = await readWantedVersion(project, install.sdk);
    expect(await readInstalledVersion(project, '@temporalio/worker')).toBe(wanted);
    await expectUsable(project);
  });

  test("the worker starts without a warning of Node and without webpack's report", async () => {
    await using temporal = await startTemporal({ stateDir: project.folder, cacheDir: defaultCacheDir() });
    // The worker greets its clusters at its start. This gateway is the test's own server, which speaks no SSH.
    const [host, port] = temporal.address.split(':');
    await project.runOrFail(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', 'key']);
    const ssh = { hosts: [host], port: Number(port), user: 'ops', keyFile: 'key', knownHosts: 'known_hosts' };
    await project.write({ known_hosts: '', 'clusters.yaml': JSON.stringify({ clusters: { old: { ssh } } }) });
    await using worker = await project.start([COMMAND, 'worker', '--clusters', 'clusters.yaml', '--log', 'json'], {
      ready: /^polling "hbase"/m,
      environment: { TEMPORAL_ADDRESS: temporal.address },
    });
    const before = worker.output().split(/^polling /m)[0] ?? '';
    const lines = before.split('\n').filter((line) => line !== '');
    expect(lines.filter((line) => !line.startsWith('{') || /webpack|Ignoring/.test(line))).toEqual([]);
  });
});
