import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';

import { Failure } from '../../workflows/contract/failure.ts';
import { findFreePorts } from '../host/free-ports.ts';
import { isAlive, startRecorded, type ProcessRecord } from '../host/processes.ts';
import { readLogTail } from '../host/read-log-tail.ts';
import { runProgram, runProgramOrFail } from '../host/run-program.ts';
import { waitUntil } from '../host/wait-until.ts';
import { installKerberos, type KerberosPrograms } from './install-kerberos.ts';
import { formatKdcConfig, formatKrb5Config, REALM, type RealmFiles, TICKET_SECONDS } from './realm-files.ts';

const TIMEOUT_MS = 30_000;

/**
 * Hadoop logs in once for each JVM, and several servers share one here: all are this one. The host has to be the name
 * by which clients know them.
 */
const SERVERS = 'hbase/localhost';
const ZOOKEEPER = 'zookeeper/localhost';
const WEB = 'HTTP/localhost';
const GATEWAY = 'gateway';
const WRITER = 'writer';

/** Who may log in, and with which file. */
export interface Keytab {
  /** It includes the realm. */
  principal: string;
  /** Absolute path. */
  keytab: string;
}

/** A Kerberos server of this machine, with a principal for each part of the sandbox. */
export interface StartedRealm {
  /** Absolute path of the `krb5.conf` of its clients. */
  krb5Config: string;
  /** Folder with `kinit`, and nothing else. */
  binDir: string;
  /** HDFS and HBase of both clusters. */
  servers: Keytab;
  zooKeeper: Keytab;
  web: Keytab;
  /** The product, on the gateways of both clusters. */
  gateway: Keytab;
  /** Clients that read and write. */
  writer: Keytab;
}

export interface RealmPlace {
  stateDir: string;
  /** Kept between runs and shared by all sandboxes of a user. */
  cacheDir: string;
  report: (message: string) => void;
}

/** Starts a new realm on loopback in about a second. It needs no rights, and nothing of the machine's own Kerberos. */
export async function startRealm(place: RealmPlace): Promise<StartedRealm> {
  const programs = await installKerberos(place);
  const folder = path.join(place.stateDir, 'kerberos');
  const binDir = path.join(folder, 'bin');
  await mkdir(binDir, { recursive: true, mode: 0o700 });
  await symlink(programs.kinit, path.join(binDir, 'kinit'));
  const [port = 0] = await findFreePorts(1);
  const environment = await writeRealm({ folder, port });
  const realm = { programs, folder, environment };
  await runProgramOrFail([programs.kdb5_util, '-r', REALM, '-P', 'of the sandbox', 'create', '-s'], toOptions(realm));
  const names = [SERVERS, ZOOKEEPER, WEB, GATEWAY, WRITER] as const;
  const keytabs: Keytab[] = [];
  // One after another: each locks the database.
  for (const name of names) keytabs.push(await addPrincipal(realm, name));
  const [servers, zooKeeper, web, gateway, writer] = keytabs as [Keytab, Keytab, Keytab, Keytab, Keytab];
  await startServer(place, { ...realm, first: gateway });
  return { krb5Config: environment.KRB5_CONFIG, binDir, servers, zooKeeper, web, gateway, writer };
}

/** Tickets for HBase and HDFS that the gateways got, and that have ended by now, as the log of the server has them. */
export async function countExpiredTickets(stateDir: string): Promise<number> {
  const log = await readFile(path.join(stateDir, 'kerberos', 'kdc.log'), 'utf8');
  const issued = log.matchAll(new RegExp(`ISSUE: authtime (\\d+),.* ${GATEWAY}@\\S+ for ${SERVERS}@`, 'g'));
  return [...issued].filter(([, seconds]) => (Number(seconds) + TICKET_SECONDS) * 1_000 < Date.now()).length;
}

interface Realm {
  programs: KerberosPrograms;
  folder: string;
  environment: Record<'KRB5_CONFIG' | 'KRB5_KDC_PROFILE' | 'KRB5CCNAME', string>;
}

async function writeRealm(files: RealmFiles): Promise<Realm['environment']> {
  const inside = (name: string): string => path.join(files.folder, name);
  await writeFile(inside('krb5.conf'), formatKrb5Config(files));
  await writeFile(inside('kdc.conf'), formatKdcConfig(files));
  return {
    KRB5_CONFIG: inside('krb5.conf'),
    KRB5_KDC_PROFILE: inside('kdc.conf'),
    KRB5CCNAME: `FILE:${inside('tickets')}`,
  };
}

function toOptions({ environment, folder }: Realm) {
  return { timeoutMs: TIMEOUT_MS, cwd: folder, env: { ...process.env, ...environment } };
}

async function addPrincipal(realm: Realm, name: string): Promise<Keytab> {
  const keytab = path.join(realm.folder, `${name.replace('/', '-')}.keytab`);
  const ask = (query: string) =>
    runProgramOrFail([realm.programs['kadmin.local'], '-r', REALM, '-q', query], toOptions(realm));
  await ask(`addprinc -randkey ${name}`);
  await ask(`ktadd -k ${keytab} ${name}`);
  return { principal: `${name}@${REALM}`, keytab };
}

async function startServer({ stateDir }: RealmPlace, realm: Realm & { first: Keytab }): Promise<void> {
  const { programs, folder, environment, first } = realm;
  const logFile = path.join(stateDir, 'logs', 'kerberos.log');
  const server = startRecorded(stateDir, {
    what: 'kerberos',
    command: programs.krb5kdc,
    args: ['-n', '-r', REALM, '-P', path.join(folder, 'pid')],
    cwd: folder,
    env: environment,
    logFile,
  });
  const logsIn = async () => {
    await assertAlive(server, logFile);
    const result = await runProgram([programs.kinit, '-k', '-t', first.keytab, first.principal], toOptions(realm));
    if (result.exitCode !== 0) throw new Error(result.stderr.trim());
    return true;
  };
  await waitUntil(logsIn, { what: 'the Kerberos server', timeoutMs: TIMEOUT_MS, describe: () => readLogTail(logFile) });
}

async function assertAlive(server: ProcessRecord, logFile: string): Promise<void> {
  if (isAlive(server)) return;
  throw new Failure('sandbox.failed', `The Kerberos server ended while starting.\n${await readLogTail(logFile)}`);
}
