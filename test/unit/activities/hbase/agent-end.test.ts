import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { toAgentEndFailure } from '../../../../activities/hbase/agent-end.ts';

const PREFIX = 'The agent of old did not start on gw1: it ended with exit code 1. ';

/** What a real JVM printed on its standard error. */
const readOutput = (name: string) => readFileSync(new URL(`./jvm-output/${name}.txt`, import.meta.url), 'utf8');

function toShownLines(stderr: string): string[] {
  const failure = toAgentEndFailure({ cluster: 'old', host: 'gw1', exit: { exitCode: 1 }, stderr, wasReady: false });
  expect(failure.code).toBe('agent.misconfigured');
  expect(failure.message.startsWith(PREFIX)).toBe(true);
  return failure.message.slice(PREFIX.length).split('\n');
}

test('a long stack is shown by its first line and its causes', () => {
  const cause = 'com.ctc.wstx.exc.WstxParsingException: Unexpected close tag </configuration>; expected </property>.';
  expect(toShownLines(readOutput('broken-xml-jruby-9.2'))).toEqual([
    `java.lang.RuntimeException: ${cause}`,
    'at [row,col,system-id]: [1,40,"file:/tmp/gateway/conf/hbase-site.xml"]',
    `Caused by: ${cause}`,
  ]);
});

test('a missing jar is shown without the warnings that came before', () => {
  expect(toShownLines(`SLF4J: Class path contains multiple bindings.\n${readOutput('missing-jar-jruby-1.6')}`)).toEqual(
    [
      'NameError: cannot link Java class org.apache.hadoop.hbase.HBaseConfiguration, probable missing dependency: com/google/common/base/Preconditions',
    ],
  );
});

test('an error of the Java launcher is shown with its cause', () => {
  expect(toShownLines(readOutput('missing-jruby'))).toEqual([
    'Error: Could not find or load main class org.jruby.Main',
    'Caused by: java.lang.ClassNotFoundException: org.jruby.Main',
  ]);
});

test('of very many causes, the innermost are shown below the first line', () => {
  const causes = Array.from({ length: 50 }, (_, depth) => `Caused by: a.BException: ${depth}`);
  const first = 'Exception in thread "main" a.BException: outer';
  const stderr = [first, ...causes].join('\n\tat a.B.c(B.java:1)\n\t... 7 more\n');
  expect(toShownLines(stderr)).toEqual([first, ...causes.slice(-5)]);
});

test('output without an exception is shown by its last lines', () => {
  expect(toShownLines('1\n2\n3\n4\n5\nsh: hbase: not found\n')).toEqual(['2', '3', '4', '5', 'sh: hbase: not found']);
});
