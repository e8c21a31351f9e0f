import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

import { findClusterJdk, installJdk } from '../../../../sandbox/hbase/cluster-jdk.ts';
import { JDK_17 } from '../../../../sandbox/host/versions.ts';

let folder: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'cluster-jdk-'));
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

async function addJava(name: string, version: string, programs = ['java', 'javac']) {
  const home = join(folder, name);
  await mkdir(join(home, 'bin'), { recursive: true });
  await writeFile(join(home, 'release'), `IMPLEMENTOR="Debian"\nJAVA_VERSION="${version}"\n`);
  for (const program of programs) await writeFile(join(home, 'bin', program), '', { mode: 0o755 });
  return home;
}

const find = async (defaultHome: string) => (await findClusterJdk(defaultHome, join(folder, 'jvm')))?.javaHome;

test.each(['17.0.15', '22'])('the default JDK comes first if it is %s', async (version) => {
  await addJava('jvm/17', '17.0.1');
  const home = await addJava('default', version);
  expect(await find(home)).toBe(home);
});

test('beside JDK 25, an installed JDK that fits is used, and no older one or mere runtime', async () => {
  await addJava('jvm/a', '1.8.0_412');
  await addJava('jvm/b', '17.0.15', ['java']);
  await addJava('jvm/c', '23.0.2');
  const fitting = await addJava('jvm/d', '21.0.7');
  expect(await find(await addJava('default', '25.0.3'))).toBe(fitting);
});

test('JDK 25 alone is not used', async () => {
  expect(await find(await addJava('default', '25.0.3'))).toBeUndefined();
});

test('without conda, the message says what to install', async () => {
  vi.stubEnv('PATH', folder);
  await expect(installJdk(JDK_17, { cacheDir: folder })).rejects.toMatchObject({
    code: 'sandbox.missing-tool',
    message: expect.stringMatching(/JDK 17 to 22.*apt-get install.*micromamba/),
  });
});
