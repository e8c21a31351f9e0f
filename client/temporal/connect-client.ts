import { Client, Connection } from '@temporalio/client';
import { loadClientConnectConfig } from '@temporalio/envconfig';
import { findProxy } from '../../worker/find-proxy.ts';
import { toIdentity } from './identity.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { DEFAULT_TASK_QUEUE } from '../../workflows/contract/workflow-types.ts';
import { isCloud } from './cloud.ts';
import { toDataConverter } from './remote-codec.ts';
import type { ConnectedClient, ConnectionFlags, TemporalTarget } from './connect.ts';

/** One page of a history can exceed the 4 MiB that gRPC takes by default. Temporal ends a whole history at 50 MiB. */
const CHANNEL_ARGS = { 'grpc.max_receive_message_length': 128 * 2 ** 20 };

export function resolveTarget(flags: ConnectionFlags, env: NodeJS.ProcessEnv): TemporalTarget {
  const config = loadConfig(flags.profile, env);
  const address = flags.address ?? config.connectionOptions.address ?? 'localhost:7233';
  const codec = env['TEMPORAL_CODEC_ENDPOINT'];
  return {
    connectionOptions: { ...config.connectionOptions, address },
    address,
    namespace: flags.namespace ?? config.namespace ?? 'default',
    taskQueue: flags.taskQueue ?? env['TEMPORAL_HBASE_TASK_QUEUE'] ?? DEFAULT_TASK_QUEUE,
    uiUrl: (env['TEMPORAL_UI_URL'] ?? guessUiUrl(address)).replace(/\/$/, ''),
    ...(codec === undefined ? {} : { codec: { endpoint: codec, auth: env['TEMPORAL_CODEC_AUTH'] } }),
  };
}

/**
 * @throws Failure `request.invalid` with only the first line of the SDK's error. The other lines quote `temporal.toml`,
 * which may contain a secret key.
 */
function loadConfig(profile: string | undefined, env: NodeJS.ProcessEnv): ReturnType<typeof loadClientConnectConfig> {
  try {
    return loadClientConnectConfig({ overrideEnvVars: definedOnly(env), profile });
  } catch (error) {
    const [why] = String(error instanceof Error ? error.message : error).split('\n');
    throw new Failure('request.invalid', `temporal.toml does not say how to connect: ${why}`);
  }
}

/**
 * Guesses the URL of the Web UI. Temporal Cloud has a fixed one, and a development server serves the UI on its own
 * host. For other servers, the user must set TEMPORAL_UI_URL.
 */
function guessUiUrl(address: string): string {
  const host = address.replace(/:\d+$/, '');
  return isCloud(host) ? 'https://cloud.temporal.io' : `http://${host}:8233`;
}

function definedOnly(env: NodeJS.ProcessEnv): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
}

/** @throws Failure `temporal.unreachable` naming the address, after at most ten seconds. */
export async function connectClient(target: TemporalTarget): Promise<ConnectedClient> {
  // Decide on the proxy here. The gRPC library would read it from the environment itself, but supports fewer kinds of
  // `no_proxy` entries.
  const proxy = findProxy(target.address, process.env);
  const channelArgs = { ...CHANNEL_ARGS, 'grpc.enable_http_proxy': proxy === undefined ? 0 : 1 };
  const options = { ...target.connectionOptions, channelArgs };
  const connection = await Connection.connect({ ...options, connectTimeout: '10s' }).catch((cause: unknown) => {
    const why = cause instanceof Error ? cause.message : String(cause);
    const route = proxy === undefined ? '' : describeRoute(proxy.targetHost);
    const message = `no Temporal server answers at ${target.address}${route}: ${why}`;
    throw new Failure('temporal.unreachable', message, {}, { cause });
  });
  const client = new Client({
    connection,
    namespace: target.namespace,
    dataConverter: toDataConverter(target),
    identity: toIdentity(process.env),
  });
  return { client, target, [Symbol.asyncDispose]: () => connection.close() };
}

/**
 * Says, for an error message, whether the proxy was used. The gRPC library bypasses the proxy if `no_proxy` has an
 * empty entry, because it treats that entry as a suffix that matches every host.
 */
function describeRoute(proxy: string): string {
  const entries = (process.env['no_grpc_proxy'] || process.env['no_proxy'] || undefined)?.split(',');
  return entries?.includes('')
    ? ` without the proxy ${proxy}, which is used only if no_proxy has no empty entry`
    : ` through the proxy ${proxy}`;
}
