import { unescape } from 'node:querystring';
import type { NativeConnectionOptions } from '@temporalio/worker';

const LOOPBACK = /^(?:localhost|127(?:\.\d+){3}|\[::1\]|)$/;

/** The proxy that the commands use for this address. Their gRPC library reads these variables, and the worker's does not. */
export function findProxy(address: string, env: NodeJS.ProcessEnv): NativeConnectionOptions['proxy'] {
  const url = URL.parse(env['grpc_proxy'] || env['https_proxy'] || env['http_proxy'] || '');
  const host = address.replace(/:\d+$/, '').toLowerCase();
  const exempt = (env['no_grpc_proxy'] || env['no_proxy'] || '').split(/[\s,]+/).filter((end) => end !== '');
  if (url?.protocol !== 'http:' || LOOPBACK.test(host) || exempt.some((end) => end === '*' || host.endsWith(end)))
    return undefined;
  const basicAuth = { username: unescape(url.username), password: unescape(url.password) };
  return {
    type: 'http-connect',
    targetHost: `${url.hostname}:${url.port || 80}`,
    ...(url.username !== '' && { basicAuth }),
  };
}
