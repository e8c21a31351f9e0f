/** Temporal's real server on PostgreSQL, with mutual TLS. Its command line has only a server on SQLite. */
import { existsSync, globSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { stringify } from 'yaml';
import { requirePrograms } from '../../../sandbox/host/debian-programs.ts';
import { defaultCacheDir } from '../../../sandbox/host/folders.ts';
import { findFreePorts } from '../../../sandbox/host/free-ports.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { Place } from '../../package/foreign-project.ts';

const VERSION = '1.31.0';
const PROGRAMS = path.join(defaultCacheDir(), `temporal-server-${VERSION}`);
const STORES = ['temporal', 'visibility'];
const SERVICES = ['frontend', 'history', 'matching', 'worker'];
export const BUILD_TIMEOUT_MS = 30 * 60_000;

export async function buildServer() {
  if (['server', 'sql'].every((name) => existsSync(path.join(PROGRAMS, name)))) return;
  const modules = ['server', 'tools/sql'].map((name) => `go.temporal.io/server/cmd/${name}@v${VERSION}`);
  const env = { ...process.env, GOBIN: PROGRAMS, CGO_ENABLED: '0' };
  await runProgramOrFail(['go', 'install', '-ldflags=-s -w', ...modules], { env, timeoutMs: BUILD_TIMEOUT_MS });
}

export async function startPostgres(place: Place) {
  await requirePrograms({ pg_createcluster: 'postgresql' });
  const [bin] = globSync('/usr/lib/postgresql/*/bin');
  const data = await mkdtemp(path.join(tmpdir(), 'thb-postgres-'));
  // PostgreSQL refuses to run as root.
  const isRoot = process.getuid() === 0;
  const asOwner = isRoot ? ['setpriv', '--reuid=postgres', '--regid=postgres', '--clear-groups'] : [];
  if (isRoot) await place.runOrFail(['chown', 'postgres', data]);
  await place.runOrFail([...asOwner, `${bin}/initdb`, '--auth=trust', '--username=temporal', data]);
  const [port] = await findFreePorts(1);
  const command = [...asOwner, `${bin}/postgres`, '-D', data, '-k', data, '-h', '127.0.0.1', '-p', `${port}`];
  const start = () => place.start(command, { ready: /ready to accept connections/, environment: {} });
  let running = await start();
  return {
    port,
    /** Its backends too, so that none ends a transaction in order. */
    async kill() {
      process.kill(running.pid, 'SIGSTOP');
      const children = await readFile(`/proc/${running.pid}/task/${running.pid}/children`, 'utf8');
      for (const pid of [...children.trim().split(' '), running.pid]) process.kill(Number(pid), 'SIGKILL');
      await running.ended;
    },
    restart: async () => (running = await start()).output(),
    async [Symbol.asyncDispose]() {
      await running[Symbol.asyncDispose]();
      await rm(data, { recursive: true });
    },
  };
}

/** Leaves `ca.pem`, `worker.pem` and `worker.key` in the place. */
export async function startServer(place: Place, databasePort: number) {
  await writeCertificates(place);
  for (const store of STORES) {
    const tool = [
      `${PROGRAMS}/sql`,
      ...`--plugin postgres12 --ep 127.0.0.1 -p ${databasePort} -u temporal --db ${store}`.split(' '),
    ];
    for (const step of ['create', 'setup-schema -v 0.0', `update-schema --schema-name postgresql/v12/${store}`])
      await place.runOrFail([...tool, ...step.split(' ')]);
  }
  const ports = await findFreePorts(2 * SERVICES.length);
  await place.write({ 'server.yaml': stringify(toConfig(ports, databasePort)) });
  const command = [`${PROGRAMS}/server`, '--config-file', 'server.yaml', '--allow-no-auth', 'start'];
  return {
    ...(await place.start(command, {
      ready: /Frontend is now healthy/,
      environment: { TEMPORAL_VERSION_CHECK_DISABLED: '1' },
    })),
    address: `localhost:${ports[0]}`,
  };
}

async function writeCertificates(place: Place) {
  const create = (name, more = '') =>
    place.runOrFail(
      `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${more}`.split(
        ' ',
      ),
    );
  await create('ca');
  for (const name of ['server', 'worker'])
    await create(
      name,
      ' -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:localhost',
    );
}

function toConfig(ports: number[], databasePort: number) {
  const sql = {
    pluginName: 'postgres12',
    connectAddr: `127.0.0.1:${databasePort}`,
    connectProtocol: 'tcp',
    user: 'temporal',
    maxConns: 8,
  };
  const toRpc = (at) => ({ grpcPort: ports[2 * at], membershipPort: ports[2 * at + 1], bindOnLocalHost: true });
  const tls = {
    server: { certFile: 'server.pem', keyFile: 'server.key', requireClientAuth: true, clientCaFiles: ['ca.pem'] },
    client: { serverName: 'localhost', rootCaFiles: ['ca.pem'] },
  };
  return {
    log: { stdout: true, level: 'info' },
    persistence: {
      defaultStore: 'temporal',
      visibilityStore: 'visibility',
      numHistoryShards: 4,
      datastores: Object.fromEntries(STORES.map((name) => [name, { sql: { ...sql, databaseName: name } }])),
    },
    global: { membership: { broadcastAddress: '127.0.0.1' }, tls: { frontend: tls, internode: tls } },
    services: Object.fromEntries(SERVICES.map((name, at) => [name, { rpc: toRpc(at) }])),
    clusterMetadata: {
      failoverVersionIncrement: 10,
      masterClusterName: 'active',
      currentClusterName: 'active',
      clusterInformation: { active: { enabled: true, initialFailoverVersion: 1, rpcAddress: `127.0.0.1:${ports[0]}` } },
    },
  };
}
