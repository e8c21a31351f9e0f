import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { loadInventory, parseInventory } from '../../../../activities/inventory/load-inventory.ts';
import { loadBackupsFile, parseBackupsFile } from '../../../../client/backup/schedules/backups-file.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import {
  BACKUPS,
  changed,
  CLUSTERS,
  mistyped,
  NOT_UTF8,
  REFUSED_SAVINGS,
  SAVINGS,
} from '../../../support/written-input.ts';

const folder = mkdtempSync(join(tmpdir(), 'thb-config-'));
afterAll(() => rmSync(folder, { recursive: true }));

const nowMs = Date.UTC(2026, 10, 20);

function save(content: string | Buffer): string {
  writeFileSync(join(folder, 'f.yaml'), content);
  return join(folder, 'f.yaml');
}

const load = (content: string | Buffer) => loadBackupsFile(save(content), { nowMs });

/** Any other error than a refusal of the file is thrown on. */
function problemsOf(read: () => unknown): string[] {
  try {
    read();
    return [];
  } catch (error) {
    if (!(error instanceof Failure) || !['backups.invalid', 'inventory.invalid'].includes(error.code)) throw error;
    return error.problems.map(({ field, message }) => `${field.replace(`${folder}/`, '')} ${message}`);
  }
}

const SET = `sets:
  all:
    cluster: old
    root: backups
    schedule: { cron: '0 3 * * *' }
`;
const SMALL = `${SET}    tables: [t]\n`;

describe('a file that is saved with other encodings or stray characters', () => {
  test.each(SAVINGS)('%s: loads the same as the clean file', (_, toBytes) => {
    expect(load(toBytes(stringify(BACKUPS)))).toEqual(load(stringify(BACKUPS)));
    expect(loadInventory(save(toBytes(stringify(CLUSTERS))))).toEqual(loadInventory(save(stringify(CLUSTERS))));
  });

  test.each(REFUSED_SAVINGS)('%s: is refused, with the way to save it', (_, toBytes) => {
    expect(() => load(toBytes(SMALL))).toThrow(NOT_UTF8);
    expect(() => loadInventory(save(toBytes(stringify(CLUSTERS))))).toThrow(NOT_UTF8);
  });

  test('a Markdown code fence is refused with a single problem', () => {
    expect(problemsOf(() => load(`\`\`\`yaml\n${SMALL}`))).toEqual([expect.stringMatching(/^f.yaml:1:1 .*Markdown/)]);
  });

  test('a no-break space inside a value is kept', () => {
    expect(load(`${SMALL}    owner: 'Müller,\u00a0J.'\n`).sets[0]?.owner).toBe('Müller,\u00a0J.');
  });
});

describe('YAML', () => {
  test.each([
    ['tables: [*_events]', /^f.yaml:6:14 .*"\*_events".*begins with \* or ! in quotes/],
    ['tables: [*]', /^f.yaml:6:14 .*begins with \* or ! in quotes/],
    ['tables:\n      - shop:*\n      - !shop:tmp_*', /^f.yaml:8:\d+ .*"!shop:tmp_\*".*in quotes/],
    ['tables: [shop, ! tmp]', /^f.yaml:6:\d+ .*the YAML tag "!"/],
    ['tables: &a [*a]', /^f.yaml:6:17 .*inside of its own anchor/],
    ['tables: [t]\n    root: other', /^f.yaml:7:5 has "root" twice/],
    ['tables: [t]\n    <<: defaults', /^f.yaml:7:5 .*"<<: \*defaults"/],
    ['tables: [t]\n    owner: {{ owner }}', /^f.yaml:7:13 .*template/],
    ['tables: [t]\n    owner: "CORP\\ops"', /^f.yaml:7:\d+ .*single quotes/],
    ['tables: [t]\n    expire: { cron: @daily }', /^f.yaml:7:21 .*put the value in quotes/],
    ['tables: [t]\n    expire:\n      cron: */5 * * * *', /^f.yaml:8:13 .*in quotes/],
    ['tables: [t]\n---\nsets: {}', /^f.yaml:7:1 .*second YAML document/],
    [
      'tables: [t]\n    keep: { last: "7" }',
      /^f.yaml:7:19: sets.all.keep.last "7" must be a whole number.*without quotes$/,
    ],
    ['tables: [t]\n    paused: "true"', /must be true or false, without quotes$/],
    ['tables: [2024]', /^f.yaml:6:14: sets.all.tables.0 2024 .*put it in quotes$/],
    ['tables: [t\u200b]', /"t\\u200b" must be a valid HBase table name/],
    ['tables:', /^f.yaml:6:\d+: sets.all.tables is missing/],
    ['tables: [t]\n  lost:', /^f.yaml:7:\d+: sets.lost is missing/],
    ['tables: [t]\n    ownr:', /^f.yaml:7:5: .*Did you mean "owner"/],
  ])('%j is refused with its line and the cause', (lines, problem) => {
    expect(problemsOf(() => load(`${SET}    ${lines}\n`))).toEqual([expect.stringMatching(problem)]);
  });

  test('an optional field without a value is left out', () => {
    const nulls = `taskQueue: ~\n${SMALL.replace("*' }", "*', every: null }")}    owner:\n    keep: null\n---\n`;
    expect(load(nulls)).toEqual(load(SMALL));
  });

  test("120 sets can share defaults, and a set's own value overrides them", () => {
    const others = Array.from({ length: 120 }, (_, index) => `  s${index}: { tables: [t${index}], <<: *d }\n`);
    const { sets } = load(SMALL.replace('all:', 'all: &d') + others.join(''));
    expect(sets).toHaveLength(121);
    expect(sets[120]).toMatchObject({ name: 's119', cluster: 'old', root: 'backups', tables: ['t119'] });
  });

  test('a wrong value among shared defaults is reported where it is written', () => {
    const text = `${SMALL.replace('all:', 'all: &d').replace('old', 'OLD')}  other: { <<: *d }\n`;
    expect(problemsOf(() => load(text)).map((problem) => problem.split(' ', 2).join(' '))).toEqual([
      'f.yaml:3:14: sets.all.cluster',
      'f.yaml:3:14: sets.other.cluster',
    ]);
  });
});

describe('limits', () => {
  const names = (count: number) => Array.from({ length: count }, (_, index) => `t${index}`);
  const bomb = names(10).map((name, index) => `${name}: &${name} [${(index ? `*t${index - 1},` : 'x,').repeat(9)}]`);

  test.each([
    ['YAML aliases that expand exponentially', bomb.join('\n'), /^f.yaml:6:\d+ has more than 500,000 values, counting/],
    ['10,000 levels', `sets: ${'['.repeat(10_000)}`, /^f.yaml:1:\d+ is nested more than 100 levels/],
    ['a million line ends', '\n'.repeat(1_000_000), /^f.yaml:1:1 has more than 500,000 YAML tokens/],
    ['100,000 tables', `${SET}    tables: [${names(100_000).join()}]`, /^f.yaml:6:13 has more than 50,000 entries/],
  ])('refuses %s', (_, text, problem) => {
    expect(problemsOf(() => load(text))).toEqual([expect.stringMatching(problem)]);
  });

  test('refuses an endless file such as /dev/zero', () => {
    expect(() => loadInventory('/dev/zero')).toThrow('it is larger than the limit of 4 MiB');
  });

  test('as many tables as the limit allows are read', () => {
    expect(load(`${SET}    tables: [${names(50_000).join()}]`).sets[0]?.tables).toHaveLength(50_000);
  });

  test('of thousands of problems the first 200 are listed', () => {
    const problems = problemsOf(() => load(`${SMALL}${names(5_000).join(': 1\n')}: 1`));
    expect(problems).toHaveLength(201);
    expect(problems.at(-1)).toContain('only the first 200 are listed');
  });
});

describe.each([
  ['backups file', BACKUPS, (text: string) => parseBackupsFile(text, { file: 'f.yaml', nowMs })],
  ['clusters file', CLUSTERS, (text: string) => parseInventory('f.yaml', text)],
])('for any content of a %s', (_, sample, parse) => {
  test.each([
    ['other values', changed(sample).map((value) => stringify(value))],
    ['typing mistakes', mistyped(stringify(sample))],
  ])('with %s, the file loads or each problem names its line', async (_how, texts) => {
    await fc.assert(
      fc.property(texts, (text) => {
        expect(problemsOf(() => parse(text)).filter((problem) => !/^f.yaml:\d+:\d+/.test(problem))).toEqual([]);
      }),
      { numRuns: 200 },
    );
  });
});
