/** HBase's own Thrift and REST gateways. They know one cluster, and run as the user of its servers. */
import { cp, readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import path from 'node:path';
import { formatXml } from '../../../../sandbox/hbase/conf.ts';
import { HDFS_USER } from '../../../../sandbox/hbase/daemons.ts';
import { findFreePorts } from '../../../../sandbox/host/free-ports.ts';
import { isAlive, startRecorded } from '../../../../sandbox/host/processes.ts';
import { runProgramOrFail } from '../../../../sandbox/host/run-program.ts';
import type { StartedSandbox } from '../../../../sandbox/index.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { openShellProcess } from '../../plain-client.ts';
import { installGateways, installHappybase } from './install-clients.ts';
import { type RowClient, toRowClient, toWords } from './ledger.ts';

const HOST = '127.0.0.1';
const CALL_TIMEOUT_MS = 180_000;
const KINDS = {
  thrift: { main: 'thrift.ThriftServer', settings: 'hbase.regionserver.thrift', address: 'ipaddress' },
  rest: { main: 'rest.RESTServer', settings: 'hbase.rest', address: 'host' },
};

export interface GatewayClient extends RowClient {
  /** Each region as `name@port`, in the order of their keys. */
  listRegions(table: string): Promise<string[]>;
}

/** Returns its port. The gateway ends with the sandbox. */
async function startGateway({ stateDir, clusters }: StartedSandbox, kind: keyof typeof KINDS): Promise<number> {
  const { main, settings, address } = KINDS[kind];
  const { binDir, confDir, logsDir, line } = clusters.old;
  const [port] = await findFreePorts(1);
  const ownConfDir = path.join(stateDir, `${kind}-conf`);
  await cp(confDir, ownConfDir, { recursive: true });
  const site = path.join(ownConfDir, 'hbase-site.xml');
  const own = { [`${settings}.${address}`]: HOST, [`${settings}.port`]: port, [`hbase.${kind}.info.port`]: -1 };
  const properties = formatXml(own).split('<configuration>')[1];
  await writeFile(site, (await readFile(site, 'utf8')).replace('</configuration>', properties));
  const logFile = path.join(logsDir, `${kind}-gateway.log`);
  const gateway = startRecorded(stateDir, {
    what: `${kind}-gateway`,
    command: path.join(binDir, 'hbase'),
    args: [`org.apache.hadoop.hbase.${main}`, 'start'],
    cwd: logsDir,
    env: {
      HADOOP_USER_NAME: HDFS_USER,
      HBASE_CONF_DIR: ownConfDir,
      HBASE_CLASSPATH: (await installGateways(line)).join(':'),
    },
    logFile,
    stopSignal: 'SIGKILL',
  });
  await waitUntil(`the ${kind} gateway listens`, async () => !isAlive(gateway) || (await accepts(port)), 120_000);
  if (!isAlive(gateway)) throw new Error(`The ${kind} gateway has ended: ${await readFile(logFile, 'utf8')}`);
  return port;
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, HOST, () => socket.end(() => resolve(true)));
    socket.once('error', () => resolve(false));
  });
}

export async function startHappybase(sandbox: StartedSandbox): Promise<GatewayClient & AsyncDisposable> {
  const [port, packages] = await Promise.all([startGateway(sandbox, 'thrift'), installHappybase()]);
  const script = path.join(import.meta.dirname, 'happybase_client.py');
  const program = openShellProcess(['python3', script, HOST, String(port)], { PYTHONPATH: packages });
  return {
    ...toRowClient('thrift', program),
    listRegions: async (table) => toWords(await program.run(`regions ${table}`)),
    [Symbol.asyncDispose]: () => program[Symbol.asyncDispose](),
  };
}

interface RestRows {
  Row: { key: string; Cell: { $: string }[] }[];
}

const encode = (text: string): string => Buffer.from(text).toString('base64');
const decode = (base64: string): Buffer => Buffer.from(base64, 'base64');

export async function startCurl(sandbox: StartedSandbox): Promise<GatewayClient> {
  const port = await startGateway(sandbox, 'rest');
  const curl = (resource: string, ...options: string[]) => {
    const always = [
      '--silent',
      '--show-error',
      '--fail-with-body',
      '--noproxy',
      HOST,
      '-H',
      'Accept: application/json',
    ];
    const url = `http://${HOST}:${port}/${resource}`;
    return runProgramOrFail(['curl', ...always, ...options, url], { timeoutMs: CALL_TIMEOUT_MS });
  };
  const send = (resource: string, row: string, column: string, value: string) => {
    const body = { Row: [{ key: encode(row), Cell: [{ column: encode(column), $: encode(value) }] }] };
    return curl(resource, '-X', 'PUT', '-H', 'Content-Type: application/json', '--data', JSON.stringify(body));
  };
  const toRows = (json: string) => (JSON.parse(json) as RestRows).Row;
  const toValue = (json: string) => decode(toRows(json)[0].Cell[0].$);
  return {
    family: 'rest',
    put: (table, row, value) => send(`${table}/${row}`, row, 'rest:q', value),
    get: async (table, row) => toValue(await curl(`${table}/${row}/rest:q`)).toString(),
    async increment(table, row) {
      // The gateway's answer does not have the sum.
      await send(`${table}/${row}?check=increment`, row, 'rest:count', '1');
      return Number(toValue(await curl(`${table}/${row}/rest:count`)).readBigInt64BE());
    },
    scan: async (table) =>
      toRows(await curl(`${table}/*?column=rest:q`)).map(({ key, Cell }) =>
        [key, Cell[0].$].map((part) => decode(part).toString()).join('='),
      ),
    async listRegions(table) {
      const { Region } = JSON.parse(await curl(`${table}/regions`)) as { Region: { name: string; location: string }[] };
      return Region.map(({ name, location }) => `${name}@${location.split(':')[1]}`);
    },
  };
}
