import { appendFile, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { StartedSandbox } from '../../../sandbox/index.ts';
import { startTcpProxy } from '../../support/tcp-proxy.ts';

/** Changes the sandbox's clusters file, so that each round trip from a worker to a gateway takes this much longer. */
export async function moveGatewaysAway(sandbox: StartedSandbox, roundTripMs: number): Promise<AsyncDisposable> {
  const proxies = new AsyncDisposableStack();
  let clusters = await readFile(sandbox.clustersFile, 'utf8');
  for (const { host, port, hostKey } of [...sandbox.gateways.old, ...sandbox.gateways.new]) {
    const proxy = proxies.adopt(await startTcpProxy(port), (one) => one.close());
    proxy.delay(roundTripMs / 2);
    clusters = clusters.replace(`${host}:${port}\n`, `${host}:${proxy.port}\n`);
    await appendFile(path.join(sandbox.stateDir, 'known_hosts'), `[${host}]:${proxy.port} ${hostKey}\n`);
  }
  await writeFile(sandbox.clustersFile, clusters);
  return proxies;
}
