import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** A proxy on another host cannot reach our loopback. This one ends every connection. */
export async function startRefusingProxy() {
  const server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    environment: { http_proxy: url, https_proxy: url, no_proxy: '', NO_PROXY: '', NODE_USE_ENV_PROXY: '1' },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
