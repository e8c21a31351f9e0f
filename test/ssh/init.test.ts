import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { formatFingerprint, parsePinnedKey } from '../../activities/inventory/known-hosts.ts';
import { loadInventory } from '../../activities/inventory/load-inventory.ts';
import { startTestSshd } from '../support/sshd.ts';
import { runCli } from '../unit/client/run-cli.ts';

const { username } = userInfo();

/** A real sshd whose sessions find these shell scripts first, and a home without keys on the side of the operator. */
async function startGateway(programs: Record<string, string>, folder = 'bin', config = []) {
  const home = mkdtempSync(join(tmpdir(), 'thb-init-'));
  const bin = join(home, folder);
  for (const one of [bin, join(home, '.ssh')]) mkdirSync(one);
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(bin, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  const sshd = await startTestSshd({ config: [`SetEnv SHLVL=1 "PATH=${bin}:/usr/bin:/bin"`, ...config] });
  vi.stubEnv('HOME', home);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await sshd.stop();
    rmSync(home, { recursive: true });
  });
  const [file, login] = [join(home, 'clusters.yaml'), `old=${username}@127.0.0.1:${sshd.port}`];
  const init = (more: string[], answer?: string) =>
    runCli(['init', login, '--file', file, '--key-file', sshd.keyFile, ...more], { answer });
  return { home, bin, file, sshd, init, trusted: ['--fingerprints', formatFingerprint(parsePinnedKey(sshd.hostKey))] };
}

const PLAIN = { hbase: 'echo SLF4J says something; echo simple' };

test('a confirmed host key is pinned, and the programs are found', async () => {
  const { init, file, sshd, bin, trusted } = await startGateway(PLAIN);
  const { exitCode, stderr, stdout } = await init([], 'y');
  expect([exitCode, stderr, stdout]).toEqual([
    0,
    expect.stringContaining(trusted[1]),
    expect.stringContaining(`check --clusters ${file}`),
  ]);
  const cluster = loadInventory(file).clusters.get('old');
  expect(cluster).toMatchObject({
    gateways: [{ port: sshd.port, hostKeys: [sshd.hostKey] }],
    programs: { hbase: join(bin, 'hbase') },
  });
  expect([cluster.kerberos, cluster.sudoUser]).toEqual([undefined, undefined]);
});

test.each([
  ['a script without the fingerprint', [], undefined],
  ['a script with another fingerprint', ['--fingerprints', 'SHA256:other'], undefined],
  ['a person who says no', [], 'n'],
])('%s logs in nowhere, and writes nothing', async (_, more, answer) => {
  const { init, file, sshd, trusted } = await startGateway(PLAIN);
  expect(await init(more, answer)).toMatchObject({
    exitCode: 4,
    stderr: expect.stringContaining(`shows ${trusted[1]}, give it to --fingerprints`),
  });
  expect([existsSync(file), sshd.log().includes('Accepted')]).toEqual([false, false]);
});

test('known_hosts confirms a key, and a key that it contradicts is refused whatever the answer', async () => {
  const { init, home, sshd, file } = await startGateway(PLAIN);
  const other = readFileSync(`${sshd.keyFile}.pub`, 'utf8');
  writeFileSync(join(home, '.ssh/known_hosts'), `[127.0.0.1]:${sshd.port} ${other}`);
  expect(await init([], 'y')).toMatchObject({ exitCode: 4, stderr: expect.stringContaining('is NOT the one known') });
  writeFileSync(join(home, '.ssh/known_hosts'), `[127.0.0.1]:${sshd.port} ${sshd.hostKey}\r\n`);
  expect([(await init([])).exitCode, existsSync(file)]).toEqual([0, true]);
});

test('sudo and a keytab are found', async () => {
  const { init, file, home, trusted } = await startGateway({
    id: '[ "$1" = hbase ] || echo ops',
    sudo: 'shift 5; exec "$@"',
    hbase: 'case $2 in *.authentication) echo kerberos ;; hbase.master.*) echo "$0" ;; *) echo null ;; esac',
    klist:
      'printf "Keytab name: FILE:$2\\nKVNO Principal\\n---- ----\\n   3 hbase/gw1@EXAMPLE.ORG\\n   3 HTTP/gw1@EXAMPLE.ORG\\n"',
  });
  expect((await init(trusted)).exitCode).toBe(0);
  expect(loadInventory(file).clusters.get('old')).toMatchObject({
    sudoUser: 'hbase',
    kerberos: { principal: 'hbase/gw1@EXAMPLE.ORG', keytab: expect.stringContaining(home) },
  });
});

test('the keys of ~/.ssh are tried in turn', async () => {
  const { home, file, sshd, trusted } = await startGateway(PLAIN);
  for (const [name, key] of [
    ['id_ed25519', join(sshd.folder, 'host')],
    ['id_rsa', sshd.keyFile],
  ]) {
    writeFileSync(join(home, '.ssh', name), readFileSync(key));
    chmodSync(join(home, '.ssh', name), 0o600);
  }
  expect((await runCli(['init', `old=${username}@127.0.0.1:${sshd.port}`, '--file', file, ...trusted])).exitCode).toBe(
    0,
  );
  expect(readFileSync(file, 'utf8')).toContain('keyFile: ~/.ssh/id_rsa');
});

test.each([
  [{}, 'has no `hbase`'],
  [{ hbase: 'echo "JAVA_HOME is not set" >&2; exit 1' }, 'does not run: JAVA_HOME is not set'],
])('a gateway with the programs %o is refused', async (programs, why) => {
  const { init, file, trusted } = await startGateway(programs);
  expect([await init(trusted), existsSync(file)]).toMatchObject([
    { exitCode: 4, stderr: expect.stringContaining(why) },
    false,
  ]);
});

test('a path that a clusters file cannot hold is named', async () => {
  const { init, trusted } = await startGateway(PLAIN, "a gateway's bin");
  expect(await init(trusted)).toMatchObject({
    exitCode: 4,
    stderr: expect.stringMatching(/cannot hold what was found: .*must be a name on the PATH/),
  });
});

test('all problems of a command line come at once, and an existing file stays as it is', async () => {
  const { file, home, sshd } = await startGateway(PLAIN);
  writeFileSync(file, 'mine');
  const logins = ['gw1', 'Old=ops@127.0.0.1:0', 'a=ops@127.0.0.1:0', 'a=ops@127.0.0.1:0'];
  const result = await runCli(['init', ...logins, '--file', file, '--key-file', join(home, 'none'), '--json']);
  const said = (result.document() as { error }).error.problems.map(({ message }) => message).join('\n');
  for (const rule of [
    'name=user@host',
    'lower-case',
    'port from 1',
    'repeats the name a',
    'never overwritten',
    'does not exist',
  ])
    expect(said).toContain(rule);
  expect([result.exitCode, readFileSync(file, 'utf8'), sshd.log().includes('Connection')]).toEqual([2, 'mine', false]);
  expect(readdirSync(home).filter((name) => name.endsWith('.tmp'))).toEqual([]);
});

test('check names a sudo that fails, and not the path of hbase', async () => {
  const { init, file, trusted } = await startGateway({
    ...PLAIN,
    sudo: 'echo "sudo: a password is required" >&2; exit 1',
  });
  await init(trusted);
  writeFileSync(file, `${readFileSync(file, 'utf8')}    sudoUser: hbase\n`);
  const { exitCode, stdout, connects } = await runCli(['check', '--clusters', file]);
  expect([exitCode, stdout, connects]).toEqual([
    5,
    expect.stringMatching(/gateway\.sudo: .*a password is required/),
    [],
  ]);
});

/** OpenSSH finds its configuration by the password file and not by HOME, so it gets one by its option. */
function configureOpenSsh(home: string, lines: string[]) {
  writeFileSync(join(home, 'config'), lines.join('\n'));
  writeFileSync(join(home, 'ssh'), `#!/bin/sh\nPATH=\${PATH#*:} exec ssh -F "${home}/config" "$@"\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${home}:${process.env['PATH']}`);
}

test('an alias is reached through its two jump hosts, each with its own key, and known by the file of the host', async () => {
  const { home, file, sshd } = await startGateway(PLAIN);
  const [outer, inner] = [await startTestSshd(), await startTestSshd()];
  onTestFinished(async () => void (await Promise.all([outer.stop(), inner.stop()])));
  const hosts = Object.entries({ outer, inner, gw1: sshd });
  writeFileSync(join(home, 'known'), hosts.map(([, one]) => `[127.0.0.1]:${one.port} ${one.hostKey}\n`).join(''));
  configureOpenSsh(home, [
    `GlobalKnownHostsFile ${home}/known`,
    'HostName 127.0.0.1',
    ...hosts.flatMap(([alias, one]) => [`Host ${alias}`, `Port ${one.port}`, `IdentityFile ${one.keyFile}`]),
    'ProxyJump outer,inner',
  ]);
  expect(await runCli(['init', 'old=gw1', '--file', file])).toMatchObject({ exitCode: 0 });
  expect(loadInventory(file).clusters.get('old').gateways).toEqual([
    sshd.target({ jump: inner.target({ jump: outer.target() }) }),
  ]);
});

test.each([
  [['Colour blue'], /Bad configuration option: colour/],
  [['HostName 127.0.0.1', 'Host gw1', 'ProxyJump other', 'Host other', 'ProxyJump gw1'], /within 5 jumps/],
])('the configuration %j is refused with its fault', async (lines, fault) => {
  const { home, file } = await startGateway(PLAIN);
  configureOpenSsh(home, lines);
  expect(await runCli(['init', 'old=gw1', '--file', file])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(fault),
  });
});

test('a certified host is trusted by its authority and not pinned, and one without a certificate is asked about', async () => {
  const plain = await startGateway(PLAIN);
  const [authority, key, known] = ['authority', 'host', 'known'].map((name) => join(plain.home, name));
  for (const file of [authority, key]) execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', file]);
  execFileSync('ssh-keygen', ['-q', '-s', authority, '-I', 'gw', '-h', '-n', '127.0.0.1', `${key}.pub`]);
  writeFileSync(known, `@cert-authority * ${readFileSync(`${authority}.pub`, 'utf8')}`);
  configureOpenSsh(plain.home, [`GlobalKnownHostsFile ${known}`]);
  expect((await plain.init([])).stderr).toContain('was not confirmed');
  writeFileSync(plain.sshd.keyFile, 'a key that is refused before any connection');
  expect((await plain.init([])).stderr).toContain('was not confirmed');

  const { init, file } = await startGateway(PLAIN, 'bin', [`HostKey ${key}`, `HostCertificate ${key}-cert.pub`]);
  expect(await init([])).toMatchObject({ exitCode: 0 });
  expect(loadInventory(file).clusters.get('old').gateways).toMatchObject([{ hostKeys: [], knownHostsFile: known }]);
});

test('init needs no OpenSSH', async () => {
  const { init, home, trusted } = await startGateway(PLAIN);
  vi.stubEnv('PATH', home);
  expect(await init(trusted)).toMatchObject({ exitCode: 0 });
});
