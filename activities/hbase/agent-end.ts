import { Failure } from '../../workflows/contract/failure.ts';
import { LOGIN_FAILED, toLoginFailure } from '../ssh/kerberos-login.ts';
import type { RemoteExit } from '../ssh/start-exec.ts';

/** Exit code of the line that starts an agent, outside those of JVMs and shells. */
export const SCRIPT_MISSING = 96;

/** A JVM prints this line on standard output before the `kill -9` that HBase's launcher has asked for (HB143). */
export const OUT_OF_MEMORY = /^# java\.lang\.OutOfMemoryError/m;
export const MORE_HEAP = 'Give it more with `_JAVA_OPTIONS: -Xmx1g` in `environment` of the clusters file.';

const MAX_TAIL = 1000;
const MAX_CAUSE_LINES = 5;
const MAX_CAUSE_LINE_CHARS = 400;

/** A frame of a stack: `at a.B.c(B.java:1)` and `... 7 more` of Java, `name at file:1` and `from file:1` of JRuby. */
const STACK_FRAME = /^(?:at [^\s(]+\(|\.\.\. \d+ |(?:block in )?\S+ at \S+:-?\d+$|from \S+:\d+)/;
/** The first line of a stack, or an error of the Java launcher. */
const FIRST_LINE = /^(?:Unhandled Java exception|[\w.:$]*(?:Error|Exception)\b)/;

export interface AgentEnd {
  cluster: string;
  host: string;
  exit: RemoteExit;
  /** The end of its standard error. */
  stderr: string;
  /** It had said hello, so its configuration is sound. */
  wasReady: boolean;
  isOutOfMemory?: boolean;
}

/**
 * Why an agent ended. One that ends by itself before its hello will do so again: a wrong path, Java version or class
 * path. Whatever comes from outside (a signal, a lost connection) may heal.
 */
export function toAgentEndFailure({ cluster, host, exit, stderr, wasReady, isOutOfMemory }: AgentEnd): Failure {
  if (exit.failure !== undefined) return exit.failure;
  const logTail = stderr.slice(-MAX_TAIL).trim();
  const place = { cluster, host, ...(logTail === '' ? {} : { logTail }) };
  if (isOutOfMemory) {
    const message = `The agent of ${cluster} on ${host} ran out of heap, and was killed. ${MORE_HEAP}`;
    return new Failure(wasReady ? 'agent.unavailable' : 'agent.misconfigured', message, place);
  }
  const how = exit.signal === undefined ? `with exit code ${exit.exitCode ?? 'unknown'}` : `by signal ${exit.signal}`;
  if (wasReady) return new Failure('agent.unavailable', `The agent of ${cluster} on ${host} ended ${how}.`, place);
  if (exit.exitCode === LOGIN_FAILED) return toLoginFailure({ cluster, host, stderr });
  const [ofSudo] =
    /^(?:sudo: (?!unable to resolve host).*|.*\bsudo: (?:command )?not found|Sorry, user .*)$/m.exec(
      stderr.trim().split('\n').at(-1) ?? '',
    ) ?? [];
  if (ofSudo !== undefined) return new Failure('gateway.sudo', `sudo fails on ${host} of ${cluster}: ${ofSudo}`, place);
  const outside = exit.signal !== undefined || exit.exitCode === undefined;
  const message = `The agent of ${cluster} did not start on ${host}: it ended ${how}. ${findCause(stderr)}`;
  return new Failure(outside ? 'agent.unavailable' : 'agent.misconfigured', message.trim(), place);
}

/** The first line of the last stack with its causes, without frames. If there is no stack, the last lines. */
function findCause(stderr: string): string {
  const lines = stderr
    // JRuby prints a cause on the line after these words.
    .replaceAll(/^Caused by:\s+/gm, 'Caused by: ')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !STACK_FRAME.test(line))
    .map((line) => line.slice(0, MAX_CAUSE_LINE_CHARS));
  const start = lines.findLastIndex((line) => FIRST_LINE.test(line));
  const rest = [...new Set(lines.slice(start + 1))].slice(-MAX_CAUSE_LINES);
  return (start === -1 ? rest : [lines[start], ...rest]).join('\n');
}
