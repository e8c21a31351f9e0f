import { appendFile, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { StartedSandbox } from '../../sandbox/index.ts';
import { startTcpProxy } from '../support/tcp-proxy.ts';

const ROUND_TRIP_MS = 40;

export interface FarGateways extends AsyncDisposable {
  /** What the gateways of the source have sent to workers since the start. */
  bytesFromSource(): number;
}

/** Changes the sandbox's clusters file, so that each round trip from a worker to a gateway takes 40 ms longer. */
export async function moveGatewaysAway(sandbox: StartedSandbox): Promise<FarGateways> {
  const proxies = new AsyncDisposableStack();
  const counters: (() => number)[] = [];
  let clusters = await readFile(sandbox.clustersFile, 'utf8');
  for (const gateway of [...sandbox.gateways.old, ...sandbox.gateways.new]) {
    const { host, port, hostKey } = gateway;
    const proxy = proxies.adopt(await startTcpProxy(port), (one) => one.close());
    proxy.delay(ROUND_TRIP_MS / 2);
    if (sandbox.gateways.old.includes(gateway)) counters.push(proxy.received);
    clusters = clusters.replace(`${host}:${port}\n`, `${host}:${proxy.port}\n`);
    await appendFile(path.join(sandbox.stateDir, 'known_hosts'), `[${host}]:${proxy.port} ${hostKey}\n`);
  }
  await writeFile(sandbox.clustersFile, clusters);
  return {
    bytesFromSource: () => counters.reduce((sum, count) => sum + count(), 0),
    [Symbol.asyncDispose]: () => proxies.disposeAsync(),
  };
}
