import { NativeConnection, type NativeConnectionOptions } from '@temporalio/worker';
import { Failure } from '../workflows/contract/failure.ts';
import type { FailureCode } from '../workflows/contract/failures.ts';
import { findProxy } from './find-proxy.ts';

/** The connection timeout. The SDK can wait for minutes on a port that accepts connections and never answers. */
const ANSWER_SECONDS = 30;

/** The gRPC statuses with which a server refuses a namespace. */
const INVALID_ARGUMENT = 3;
const NOT_FOUND = 5;
const PERMISSION_DENIED = 7;
const UNAUTHENTICATED = 16;

interface TemporalPlace {
  connection: NativeConnectionOptions;
  namespace: string;
}

/**
 * Connects, and checks that the namespace is usable. `Worker.create` checks the namespace too, but starts a thread
 * first, and leaks that thread if the check fails.
 *
 * @throws Failure `temporal.unreachable`, `temporal.tls`, `temporal.denied`, or `request.invalid` for a malformed
 * address.
 */
export async function connectWorker(
  place: TemporalPlace,
  env: NodeJS.ProcessEnv = process.env,
): Promise<NativeConnection> {
  const proxy = place.connection.proxy === undefined ? findProxy(getAddress(place), env) : undefined;
  try {
    // Try a direct connection first, since many proxies cannot reach servers in the host's own network.
    return await connectInTime(place);
  } catch (direct) {
    if (proxy === undefined || !isUnreachable(direct)) throw direct;
    return connectInTime({ ...place, connection: { ...place.connection, proxy } }).catch((cause: unknown) => {
      if (!isUnreachable(cause)) throw cause;
      throw new Failure(
        direct.code,
        `${direct.message}\nthrough the proxy ${proxy.targetHost}: ${cause.message}`,
        {},
        { cause },
      );
    });
  }
}

function isUnreachable(error: unknown): error is Failure {
  return error instanceof Failure && error.code === 'temporal.unreachable';
}

async function connectInTime(place: TemporalPlace): Promise<NativeConnection> {
  const connecting = connectAndAsk(place);
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), ANSWER_SECONDS * 1_000);
  });
  const connection = await Promise.race([connecting, late]).finally(() => clearTimeout(timer));
  if (connection !== undefined) return connection;
  // The attempt to connect cannot be cancelled, so close its connection if it still succeeds, and ignore its failure.
  void Promise.allSettled([connecting.then((tooLate) => tooLate.close())]);
  throw new Failure('temporal.unreachable', describeTimeout(place));
}

async function connectAndAsk(place: TemporalPlace): Promise<NativeConnection> {
  const connection = await NativeConnection.connect(place.connection).catch((error: unknown) => {
    throw toTemporalFailure(error, place) ?? error;
  });
  try {
    await connection.workflowService.describeNamespace({ namespace: place.namespace });
  } catch (error) {
    const failure = toNamespaceFailure(error, place);
    // Any other error may be temporary. If it persists, `Worker.create` reports it.
    if (failure === undefined) return connection;
    await connection.close();
    throw failure;
  }
  return connection;
}

function toNamespaceFailure(cause: unknown, place: TemporalPlace): Failure | undefined {
  if (!(cause instanceof Error && 'code' in cause)) return undefined;
  if (cause.code === NOT_FOUND || cause.code === INVALID_ARGUMENT) {
    return new Failure('temporal.unreachable', describeNoNamespace(place), {}, { cause });
  }
  if (cause.code !== PERMISSION_DENIED && cause.code !== UNAUTHENTICATED) return undefined;
  return new Failure('temporal.denied', describeDenial(place, cause.message), {}, { cause });
}

/**
 * Translates an error of the SDK's native core, whose only detail is a Rust error text. Returns undefined if the error
 * is not about the server.
 */
export function toTemporalFailure(cause: unknown, place: TemporalPlace): Failure | undefined {
  if (!(cause instanceof Error)) return undefined;
  const found = readCause(cause, place);
  return found && new Failure(found.code, found.message, {}, { cause });
}

function readCause(
  { name, message: text }: Error,
  place: TemporalPlace,
): { code: FailureCode; message: string } | undefined {
  const address = getAddress(place);
  if (text.startsWith('Invalid address for Temporal')) {
    return { code: 'request.invalid', message: `the address of Temporal, "${address}", must be "host:port"` };
  }
  if (name !== 'TransportError' && !text.includes('Status { code:')) return undefined;
  const why = /(?:message: |error: )"([^"]+)"/.exec(text)?.[1] ?? text;
  if (
    /Request unauthorized|PermissionDenied|Unauthenticated|does not have (?:permission|valid authentication)/.test(text)
  ) {
    return { code: 'temporal.denied', message: describeDenial(place, why) };
  }
  if (text.includes('code: NotFound')) return { code: 'temporal.unreachable', message: describeNoNamespace(place) };
  const tlsProblem = findTlsProblem(text);
  if (tlsProblem !== undefined) return { code: 'temporal.tls', message: `TLS to ${address} failed: ${tlsProblem}` };
  // The text has no transport details, so it comes from a poll that the server has answered with an error.
  if (!/tonic::|GetSystemInfo/.test(text)) {
    return { code: 'temporal.unreachable', message: `the Temporal server at ${address} refuses this worker: ${why}` };
  }
  // The SDK's own timeout for its first call is as long as ours, so on a busy host either can come first.
  if (why === 'Timeout expired') return { code: 'temporal.unreachable', message: describeTimeout(place) };
  // An error that mentions GetSystemInfo means that the port accepted the connection, and then closed it without giving
  // a reason. The message then lists the likely causes.
  const needed = place.connection.tls ? 'a client certificate' : 'TLS';
  const guess = text.includes('GetSystemInfo') ? `. The port may be that of another program, or need ${needed}` : '';
  return { code: 'temporal.unreachable', message: `no Temporal server answers at ${address}: ${why}${guess}` };
}

function findTlsProblem(text: string): string | undefined {
  if (text.includes('InvalidContentType')) return 'the server does not use TLS';
  if (/ParseError|InconsistentKeys/.test(text))
    return 'a certificate or the key is not valid PEM, or they are not a pair';
  const [, ofServer] = /InvalidCertificate\((\w+)/.exec(text) ?? [];
  if (ofServer !== undefined) return `the certificate of the server is not accepted (${ofServer})`;
  const [, alert] = /(?:AlertReceived\(|received fatal alert: )(\w+)/.exec(text) ?? [];
  return alert === undefined ? undefined : `the server refuses the connection (${alert})`;
}

function describeTimeout(place: TemporalPlace): string {
  return `no Temporal server answers at ${getAddress(place)}: timed out after ${ANSWER_SECONDS} s`;
}

function describeNoNamespace(place: TemporalPlace): string {
  return `the Temporal server at ${getAddress(place)} has no namespace "${place.namespace}"`;
}

function describeDenial(place: TemporalPlace, why: string): string {
  return `the Temporal server at ${getAddress(place)} refuses this worker in the namespace "${place.namespace}": ${why}`;
}

function getAddress({ connection }: TemporalPlace): string {
  return connection.address ?? 'localhost:7233';
}
