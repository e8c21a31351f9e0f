import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { formatXml } from '../../../sandbox/hbase/conf.ts';
import { installExtras } from '../../../sandbox/hbase/install-extras.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { startRecorded, stopProcess } from '../../../sandbox/host/processes.ts';
import { readLogTail } from '../../../sandbox/host/read-log-tail.ts';
import { HBASE_LINES } from '../../../sandbox/host/versions.ts';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import type { SandboxDescription } from '../../../sandbox/index.ts';

export interface KeyServer extends AsyncDisposable {
  /** For `hadoop.security.key.provider.path`. */
  uri: string;
}

/** Hadoop's KMS on the jars of the target of a sandbox, which also stops it at last, with one key for each entry. Only the user of an entry may decrypt by that key. */
export async function startKeyServer(
  { stateDir, clusters }: SandboxDescription,
  { folder, readers }: { folder: string; readers: Record<string, string> },
): Promise<KeyServer> {
  const { hadoop } = HBASE_LINES['2.6.1'];
  const artifacts = [`org.apache.hadoop:hadoop-kms:${hadoop}`, 'org.slf4j:jul-to-slf4j:1.7.36'];
  const jars = await installExtras({ name: `kms-${hadoop}`, what: 'KMS', artifacts });
  const [port = 0] = await findFreePorts(1);
  await writeConf(folder, { port, readers });
  const logFile = path.join(folder, 'kms.log');
  const started = startRecorded(stateDir, {
    what: 'kms',
    command: path.join(clusters.new.binDir, 'hbase'),
    args: ['org.apache.hadoop.crypto.key.kms.server.KMSWebServer'],
    cwd: folder,
    env: { HBASE_CLASSPATH: jars.join(':'), HBASE_OPTS: `-Dkms.config.dir=${folder} -Dkms.log.dir=${folder}` },
    logFile,
  });
  for (const name of Object.keys(readers)) {
    const wanted = { what: `the key ${name} of the KMS`, timeoutMs: 120_000, describe: () => readLogTail(logFile) };
    await waitUntil(() => createKey(port, name), wanted);
  }
  return { uri: `kms://http@127.0.0.1:${port}/kms`, [Symbol.asyncDispose]: () => stopProcess(started, 5_000) };
}

async function writeConf(folder: string, { port, readers }: { port: number; readers: Record<string, string> }) {
  const site = {
    'hadoop.kms.http.host': '127.0.0.1',
    'hadoop.kms.http.port': port,
    'hadoop.kms.key.provider.uri': `jceks://file@${path.join(folder, 'kms.jks')}`,
  };
  const acls = [
    ...['MANAGEMENT', 'GENERATE_EEK', 'READ'].map((right) => [`whitelist.key.acl.${right}`, '*'] as const),
    ...Object.entries(readers).map(([name, user]) => [`key.acl.${name}.DECRYPT_EEK`, user] as const),
  ];
  await writeFile(path.join(folder, 'kms-site.xml'), formatXml(site));
  await writeFile(path.join(folder, 'kms-acls.xml'), formatXml(Object.fromEntries(acls)));
  await writeFile(path.join(folder, 'core-site.xml'), formatXml({}));
}

async function createKey(port: number, name: string): Promise<boolean> {
  const answer = await fetch(`http://127.0.0.1:${port}/kms/v1/keys?user.name=hdfs`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ name, cipher: 'AES/CTR/NoPadding', length: 128 }),
  });
  if (!answer.ok) throw new Error(`the KMS answers ${answer.status}: ${await answer.text()}`);
  return true;
}
