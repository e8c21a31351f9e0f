import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import * as fc from 'fast-check';
import { beforeAll, describe, expect, test } from 'vitest';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { writeAgent } from '../support/write-agent.ts';
import { createGatewayHost, installJRuby, JRUBY_VERSIONS } from './gateway-host.ts';

const SCRIPT = new URL('json.rb', import.meta.url).pathname;

/** The worker sends only ASCII. */
const toAscii = (json) =>
  json.replaceAll(/[^ -~\t]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

const VALUES = await fc.sample(fc.jsonValue({ stringUnit: 'binary' }), { numRuns: 500 });
const DOCUMENTS = [
  ...VALUES.map((value) => toAscii(JSON.stringify([value]))),
  ...VALUES.slice(0, 100).map((value) => toAscii(JSON.stringify([value], null, '\t').replaceAll('\n', ' '))),
  String.raw`["\/\b\f\n\r\t\u00E4", 9007199254740991, 1E3, -2.5e-7, 1e+21, {"a": 1, "a": 2}, {}, []]`,
];
const CUTS = await fc.sample(fc.tuple(fc.constantFrom(...DOCUMENTS), fc.nat()), { numRuns: 500 });
const CUT = CUTS.map(([document, at]) => document.slice(0, at % document.length));

/** The agent leaves out a field without a value. */
const parse = (json) =>
  JSON.parse(json, function (_, value) {
    return value === null && !Array.isArray(this) ? undefined : value;
  });

describe.each(JRUBY_VERSIONS)('the JSON of the agent under JRuby %s', (version) => {
  let answers;

  beforeAll(async () => {
    const host = await createGatewayHost(await installJRuby(version));
    try {
      const lines = path.join(host.folder, 'lines');
      await writeFile(lines, `${[...DOCUMENTS, ...CUT].join('\n')}\n`);
      const argv = [host.hbase, ...JRUBY, SCRIPT, await writeAgent(host.folder), lines] as const;
      answers = (await runProgramOrFail(argv, { timeoutMs: 120_000 })).trimEnd().split('\n');
    } finally {
      await host.remove();
    }
  });

  test('reads and writes every document as JSON.parse reads it', () => {
    const read = DOCUMENTS.map((document, at) => [document, JSON.parse(answers[at]).value?.[0]]);
    expect(read).toEqual(DOCUMENTS.map((document) => [document, parse(document)]));
  });

  test('writes only ASCII', () => {
    expect(answers.filter((answer) => /[^ -~]/.test(answer))).toEqual([]);
  });

  test('refuses every document that is cut off', () => {
    expect(CUT.filter((_, at) => answers[DOCUMENTS.length + at] !== '"refused"')).toEqual([]);
  });
});
