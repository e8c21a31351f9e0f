import { globSync, readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { createGatewayHost, installJRuby, JRUBY_VERSIONS } from './gateway-host.ts';

const SCRIPT = new URL('core-methods.rb', import.meta.url).pathname;
const SHIPPED = new URL('../../activities/**/*.rb', import.meta.url).pathname;

const HARMLESS = {
  force_encoding: 'Only the procedures of HBase 2 are decoded with it.',
  id: 'It is an attribute of a request.',
  java_class: 'Java classes and objects have it in each JRuby.',
  key: 'It is a Java method of an object in a listing of S3.',
};

async function listCoreMethods(version) {
  const host = await createGatewayHost(await installJRuby(version));
  onTestFinished(() => host.remove());
  return new Set((await runProgramOrFail([host.hbase, ...JRUBY, SCRIPT], { timeoutMs: 120_000 })).split('\n'));
}

// Ruby misses a method only when its line runs, and most lines need a cluster.
test('the scripts for gateways call no method that only one of the oldest and the newest JRuby has (HB70)', async () => {
  const [oldest, newest] = await Promise.all(JRUBY_VERSIONS.map(listCoreMethods));
  const code = globSync(SHIPPED)
    .map((file) => readFileSync(file, 'utf8').replaceAll(/^\s*#.*|'[^'\n]*'/gm, ''))
    .join('\n');
  const findAll = (pattern) => new Set([...code.matchAll(pattern)].map(([, name]) => name));
  const called = findAll(/(?:(?<!\.)\.|&:)(\w+[?!]?)/g);
  const own = findAll(/\bdef (?:self\.)?(\w+[?!]?)/g);
  const doubtful = oldest.symmetricDifference(newest).intersection(called).difference(own);
  expect(doubtful).toEqual(new Set(Object.keys(HARMLESS)));
});
