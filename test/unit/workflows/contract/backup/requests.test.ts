import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BACKUP } from '../../../../../workflows/contract/backup/requests/back-up-tables.ts';
import { EXPIRY } from '../../../../../workflows/contract/backup/requests/expire-backups.ts';
import { EXPORT } from '../../../../../workflows/contract/backup/requests/export-tables.ts';
import { IMPORT } from '../../../../../workflows/contract/backup/requests/import-tables.ts';
import { RESTORE } from '../../../../../workflows/contract/backup/requests/restore-tables.ts';
import { DRILL } from '../../../../../workflows/contract/backup/requests/test-restore.ts';
import type { ParsedRequest } from '../../../../../workflows/contract/requests/parse-request.ts';

const KINDS = [
  { noun: 'backup request', parse: BACKUP.parse, example: BACKUP.example, schema: BACKUP.toJsonSchema },
  { noun: 'restore request', parse: RESTORE.parse, example: RESTORE.example, schema: RESTORE.toJsonSchema },
  { noun: 'drill request', parse: DRILL.parse, example: DRILL.example, schema: DRILL.toJsonSchema },
  { noun: 'expiry request', parse: EXPIRY.parse, example: EXPIRY.example, schema: EXPIRY.toJsonSchema },
  { noun: 'export request', parse: EXPORT.parse, example: EXPORT.example, schema: EXPORT.toJsonSchema },
  { noun: 'import request', parse: IMPORT.parse, example: IMPORT.example, schema: IMPORT.toJsonSchema },
];

const problemsOf = (parsed: ParsedRequest<unknown>) => ('problems' in parsed ? parsed.problems : []);
const fieldsOf = (parsed: ParsedRequest<unknown>): string[] => problemsOf(parsed).map(({ field }) => field);
const requestOf = <Request>(parsed: ParsedRequest<Request>): Request => {
  if ('problems' in parsed) throw new Error(parsed.message);
  return parsed.request;
};

describe.each(KINDS)('a $noun', ({ noun, parse, example, schema }) => {
  test.each([undefined, null, {}, []])('an empty input %j is answered with an example that parses', (input) => {
    const parsed = parse(input);
    const message = 'message' in parsed ? parsed.message : '';
    expect(message).toContain(noun);
    expect(JSON.parse(message.slice(message.indexOf('{')))).toEqual(example);
    expect(problemsOf(parse(example))).toEqual([]);
  });

  test('an unknown field is refused, and the nearest known field is suggested', () => {
    expect(problemsOf(parse({ ...example, rooot: 'backups' }))).toMatchObject([
      { field: 'rooot', fix: 'Did you mean "root"?' },
    ]);
  });

  test('a command line instead of a root is refused', () => {
    expect(fieldsOf(parse({ ...example, root: 'hdfs://x/$(id)' }))).toEqual(['root']);
  });

  test('parsing never throws, whatever the JSON is', async () => {
    await fc.assert(fc.property(fc.jsonValue(), (input) => void parse(input)));
    const fields = Object.keys((schema() as { properties: object }).properties);
    const anything = fc.dictionary(fc.constantFrom(...fields), fc.jsonValue());
    await fc.assert(fc.property(anything, (changed) => void parse({ ...example, ...changed })));
  });

  test('the example has every required field of the JSON schema, which allows no unknown field', () => {
    const { required, properties } = schema() as { required: string[]; properties: object };
    expect(Object.keys(example)).toEqual(expect.arrayContaining(required));
    expect(Object.keys(properties)).toEqual(expect.arrayContaining(Object.keys(example)));
    expect(schema()).toMatchObject({ additionalProperties: false });
  });
});

describe('BACKUP.parse', () => {
  const smallest = { cluster: 'old', tables: ['default:t', 'shop:*'], root: 'backups' };

  test('the smallest request gets every default, and a set name made from its tables', () => {
    expect(requestOf(BACKUP.parse(smallest))).toEqual({
      cluster: 'old',
      tables: ['t', 'shop:*'],
      root: 'backups',
      set: 'old-default-t-and-1-more',
      cause: 'manual',
      tags: {},
      copy: { mappers: 4, bandwidthMb: 0, parallelTables: 4 },
      digests: false,
      allowOtherCluster: false,
    });
  });

  test('several mistakes are all reported, each with field, value and rule', () => {
    const input = { ...smallest, cluster: 'Old', tables: [], set: '../x', tags: { 'a b': 'c' }, copy: { mapers: 1 } };
    expect(problemsOf(BACKUP.parse(input))).toMatchObject([
      { field: 'cluster', message: expect.stringContaining('"Old" must be lower-case') },
      { field: 'tables', message: '[] must name at least one table or pattern' },
      { field: 'set', message: expect.stringContaining('"../x" must be letters') },
      { field: 'tags', message: expect.stringContaining('{"a b":"c"} must be names and texts') },
      { field: 'copy.mapers', fix: 'Did you mean "mappers"?' },
    ]);
  });

  test('a table that is named twice, in two spellings, is refused', () => {
    expect(fieldsOf(BACKUP.parse({ ...smallest, tables: ['t', 'default:t'] }))).toEqual(['tables']);
  });
});

describe('RESTORE.parse', () => {
  const smallest = { cluster: 'old', root: 'backups' };

  test('the smallest request restores all tables of the newest backup to their own names, replacing none', () => {
    expect(requestOf(RESTORE.parse(smallest))).toEqual({
      ...smallest,
      tags: {},
      tables: [],
      as: {},
      overwrite: false,
      compare: 'before',
      copy: { mappers: 4, bandwidthMb: 0, parallelTables: 4 },
      acceptWarnings: [],
    });
  });

  test.each([
    ['2026-11-21T07:15:00Z', '2026-11-21T07:15:00.000Z'],
    ['2026-11-21T07:15Z', '2026-11-21T07:15:00.000Z'],
    ['2026-11-21T07:15:00.5+01:00', '2026-11-21T06:15:00.500Z'],
    ['2026-02-28T23:30:00-03:30', '2026-03-01T03:00:00.000Z'],
  ])('the instant %s is %s', (to, iso) => {
    expect(requestOf(RESTORE.parse({ ...smallest, to })).toMs).toBe(Date.parse(iso));
  });

  test.each([
    ['2026-11-21T07:15:00', 'has no time zone; add "Z"'],
    ['2026-11-21T07:15', 'has no time zone; add "Z"'],
    ['2026-11-21', 'has no time of day and no time zone'],
    ['yesterday', 'must be a time with its zone'],
    ['20261121071500', 'may be a date without separators'],
    [1_795_245_300, 'may be seconds since 1970'],
    ['2026-02-30T07:15:00Z', 'is not a time that exists'],
    ['2026-11-21T24:00:00Z', 'is not a time that exists'],
    ['2026-11-21T07:60:00Z', 'is not a time that exists'],
    ['2026-11-21T07:15:00+25:00', 'is not a time that exists'],
  ])('the instant %j is refused, since it %s', (to, rule) => {
    expect(problemsOf(RESTORE.parse({ ...smallest, to }))).toMatchObject([
      { field: 'to', message: expect.stringContaining(`${JSON.stringify(to)} ${rule}`) },
    ]);
  });

  test('a backup ID together with a set or tags is refused, even if another field is wrong too', () => {
    const input = { ...smallest, backup: '20261121T071500Z-k3x9', set: 'shop', tags: { a: 'b' }, to: 'now' };
    expect(fieldsOf(RESTORE.parse(input))).toEqual(['to', 'set', 'tags']);
  });

  test('an empty list of tables is refused, rather than read as all tables', () => {
    expect(fieldsOf(RESTORE.parse({ ...smallest, tables: [] }))).toEqual(['tables']);
  });

  test("Phoenix's catalogue can be backed up and restored by name, and HBase's system tables cannot", () => {
    const tables = ['shop:*', 'SYSTEM.*', 'SYSTEM:STATS'];
    expect(fieldsOf(BACKUP.parse({ ...BACKUP.example, tables }))).toEqual([]);
    expect(fieldsOf(RESTORE.parse({ ...RESTORE.example, tables }))).toEqual([]);
    expect(fieldsOf(BACKUP.parse({ ...BACKUP.example, tables: ['hbase:meta'] }))).toEqual(['tables.0']);
    expect(fieldsOf(EXPORT.parse({ ...EXPORT.example, tables: ['SYSTEM.*'] }))).toEqual(['tables.0']);
  });

  test('tables of our own runs can be excluded by name, but not selected', () => {
    expect(fieldsOf(BACKUP.parse({ ...BACKUP.example, tables: ['*:*', '!thb_*:*'] }))).toEqual([]);
    expect(fieldsOf(BACKUP.parse({ ...BACKUP.example, tables: ['*:*', 'thb_drill_x:*'] }))).toEqual(['tables.1']);
  });

  test.each(['hbase', 'SYSTEM', 'thb_lab', 'a:b', ''])('the namespace %j to restore into is refused', (namespace) => {
    expect(fieldsOf(RESTORE.parse({ ...smallest, as: { namespace } }))).toEqual(['as.namespace']);
  });
});

describe('DRILL.parse', () => {
  test('a backup ID together with a set is refused', () => {
    const input = { cluster: 'lab', root: 'backups', set: 'shop', backup: '20261121T071500Z-k3x9' };
    expect(fieldsOf(DRILL.parse(input))).toEqual(['set']);
  });
});

describe('EXPIRY.parse', () => {
  const withKeep = (keep: unknown) => EXPIRY.parse({ cluster: 'old', root: 'backups', keep });

  test('omitted retention rules become 0, and durations become milliseconds', () => {
    expect(requestOf(withKeep({ last: 7, daily: 14, within: '30d', timezone: 'Europe/Berlin' }))).toEqual({
      cluster: 'old',
      root: 'backups',
      dryRun: false,
      keep: {
        last: 7,
        daily: 14,
        weekly: 0,
        monthly: 0,
        yearly: 0,
        withinMs: 30 * 86_400_000,
        timezone: 'Europe/Berlin',
      },
    });
  });

  test('the grace period becomes milliseconds, and may be at most a week', () => {
    const withGrace = (grace: string) => EXPIRY.parse({ cluster: 'old', root: 'backups', keep: { last: 1 }, grace });
    expect(requestOf(withGrace('90s'))).toMatchObject({ graceMs: 90_000 });
    expect(fieldsOf(withGrace('8d'))).toEqual(['grace']);
  });

  test.each([{}, { last: 0 }, { last: 0, daily: 0, within: '0s' }, { timezone: 'UTC' }])(
    'the rules %j are refused, since they keep nothing',
    (keep) => {
      expect(problemsOf(withKeep(keep))).toMatchObject([
        { field: 'keep', message: expect.stringContaining('keeps nothing') },
      ]);
    },
  );

  test('each invalid rule is reported, without a further problem that follows from them', () => {
    const keep = { last: -1, wekly: 3, within: '30x', timezone: 'Mars/Base', daily: 1.5 };
    expect(problemsOf(withKeep(keep)).map(({ field }) => field)).toEqual([
      'keep.last',
      'keep.daily',
      'keep.within',
      'keep.timezone',
      'keep.wekly',
    ]);
  });

  test.each(['+02:00', '', 'Berlin', 2])('the time zone %j is refused', (timezone) => {
    expect(fieldsOf(withKeep({ last: 1, timezone }))).toEqual(['keep.timezone']);
  });
});

describe('EXPORT.parse', () => {
  test('a time range is given as times or as milliseconds, and must be in order', () => {
    const range = { from: '1767225600000', to: '2026-01-02T00:00:00Z' };
    expect(requestOf(EXPORT.parse({ ...EXPORT.example, ...range }))).toMatchObject({
      fromMs: 1_767_225_600_000,
      toMs: 1_767_312_000_000,
    });
    expect(fieldsOf(EXPORT.parse({ ...EXPORT.example, from: range.to, to: range.from }))).toEqual(['from']);
  });

  test('exports one version by default, all with raw, or as many as the request says', () => {
    const versions = (more: object) => requestOf(EXPORT.parse({ ...EXPORT.example, ...more })).versions;
    expect([versions({}), versions({ raw: true }), versions({ raw: true, versions: 3 })]).toEqual([
      1, 2_147_483_647, 3,
    ]);
  });

  test('reports every problem at once', () => {
    const wrong = { versions: 0, families: ['a,b'], to: '2026-11-21', chain: '../x', raw: 'yes' };
    expect(fieldsOf(EXPORT.parse({ ...EXPORT.example, ...wrong })).toSorted()).toEqual(
      ['chain', 'families.0', 'raw', 'to', 'versions'].toSorted(),
    );
    expect(fieldsOf(EXPORT.parse({ ...EXPORT.example, families: ['d', 'd'], tables: ['a', 'default:a'] }))).toEqual([
      'tables',
      'families',
    ]);
  });
});

describe('IMPORT.parse', () => {
  test('refuses an empty list of tables, an invalid export ID and a reserved namespace', () => {
    const wrong = { tables: [], upTo: 'latest', as: { namespace: 'hbase' } };
    expect(fieldsOf(IMPORT.parse({ ...IMPORT.example, ...wrong })).toSorted()).toEqual([
      'as.namespace',
      'tables',
      'upTo',
    ]);
  });
});
