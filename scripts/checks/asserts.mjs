// Checks that every test can fail: it must assert something, and wait for a condition rather than for a fixed time.
import { listFiles, readText } from './files.mjs';

const START = /^( *)test(?:\.\w+(?:\([^)]*\))?)*\(/;
/**
 * Matches code that can fail a test: assertions, our helpers that assert or time out, and tests that run the list
 * `STORIES`, whose entries contain the assertions.
 */
const ASSERTS = /\bexpect|\bfc\.assert\(|\bwaitUntil\(|\b(?:proveWalRows|moveByStaging|shows)\(|\.each\(STORIES\)/;

/** @returns {string[]} tests that expect nothing */
export const findToothless = () =>
  listFiles(['test'], /\.ts$/).flatMap((file) => listToothless(readText(file)).map((title) => `${file}: ${title}`));

/** @returns {string[]} the first lines of the tests in a text that expect nothing */
export function listToothless(text) {
  const lines = text.split('\n');
  return lines.flatMap((line, at) => {
    const [, indent] = START.exec(line) ?? [];
    if (indent === undefined) return [];
    const rest = line.endsWith(');') ? [] : lines.slice(at + 1);
    // A test whose function is one expression has no closing line of its own, and ends where the next one begins.
    const end = rest.findIndex((one, index) => isEnd(one, indent) || START.exec(rest[index + 1] ?? '')?.[1] === indent);
    return ASSERTS.test([line, ...(end === -1 ? rest : rest.slice(0, end + 1))].join('\n')) ? [] : [line.trim()];
  });
}

const isEnd = (line, indent) => line.startsWith(indent) && /^(?:[}\]].*)?\);$/.test(line.slice(indent.length));

/** The files that may use real timers, each with the reason. */
const BY_THE_CLOCK = {
  'test/agent/slow-metrics.test.ts': 'is the pause of a server',
  'test/model/clock.ts': 'it is one',
  'test/support/wait-until.ts': 'looks again and again, with a limit',
  'test/support/plain-context.ts': 'is the clock of a step outside of Temporal',
  'test/support/tcp-proxy.ts': 'is a slow network',
  'test/e2e/hbase/wal-rows-tests.ts': 'looks again and again; on the model by its clock',
  'test/e2e/hbase/late-snapshot.test.ts': "outlasts a time limit of HBase's client",
  'test/support/keep-looking.ts': 'looks again and again until it is stopped',
  'test/e2e/migrate/beside-other-peers.test.ts': 'is the pace of a writer',
  'test/e2e/faults/dying-worker.ts': 'kills itself in the middle of a long step',
  'test/e2e/kills/asking-worker.ts': 'lets a kill meet the middle of a long step',
  'test/replay/stories/wait-stories.ts': 'polls for waits that take minutes',
  'test/package/foreign-project.ts': 'is the limit of a program',
};

/**
 * The folders whose files may use real timers. Benchmarks measure time. The tests in `lives` change tables at random
 * moments, and wait for the margins that the product allows for clock differences between servers.
 */
const PROGRAMS = /^test\/(?:bench|lives)\//;

/** @returns {string[]} tests that sleep instead of waiting for a condition */
export const findSleeps = () =>
  listFiles(['test'], /\.ts$/)
    .filter((file) => !PROGRAMS.test(file) && !(file in BY_THE_CLOCK))
    .filter((file) => /\bsetTimeout\b/.test(readText(file)));
