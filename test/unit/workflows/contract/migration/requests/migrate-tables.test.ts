import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Problem } from '../../../../../../workflows/contract/failures.ts';
import type { MigrationRequest } from '../../../../../../workflows/contract/migration/plan.ts';
import { MIGRATION } from '../../../../../../workflows/contract/migration/requests/migrate-tables.ts';

const smallest = { source: 'old', target: 'new', tables: ['shop:orders'] };

function requestOf(input: unknown): MigrationRequest {
  const parsed = MIGRATION.parse(input);
  if ('problems' in parsed) throw new Error(parsed.message);
  return parsed.request;
}
function problemsOf(input: unknown): Problem[] {
  const parsed = MIGRATION.parse(input);
  return 'problems' in parsed ? parsed.problems : [];
}
const fieldsOf = (input: unknown): string[] => problemsOf(input).map(({ field }) => field);

describe('MIGRATION.parse', () => {
  test('the smallest request gets every default', () => {
    expect(requestOf(smallest)).toEqual({
      ...smallest,
      name: 'old-to-new-shop-orders',
      copy: { via: 'direct', mappers: 4, bandwidthMb: 0, parallelTables: 4 },
      cutover: { approval: 'required', approvalExpiresMs: 86_400_000, maxWritePauseMs: 30_000, fence: 'readonly' },
      verify: {
        level: 'cells',
        fullInsideFenceCells: 20_000,
        by: 'auto',
        agentCompareCells: 5_000_000,
        mappers: 32,
        showKeys: false,
      },
      acceptWarnings: [],
    });
  });

  test('the example is a valid request', () => {
    expect(problemsOf(MIGRATION.example)).toEqual([]);
  });

  test.each([undefined, null, {}, []])('an empty input %j is answered with an example that parses', (input) => {
    const parsed = MIGRATION.parse(input);
    const example = 'message' in parsed ? parsed.message.slice(parsed.message.indexOf('{')) : '';
    expect(problemsOf(JSON.parse(example))).toEqual([]);
  });

  test('an unknown field at any depth is refused, and the nearest known field is suggested', () => {
    const problems = problemsOf({ ...smallest, tabels: [], cutover: { maxWritesPause: '1s' } });
    expect(problems.map(({ field, fix }) => [field, fix])).toEqual([
      ['cutover.maxWritesPause', 'Did you mean "maxWritePause"?'],
      ['tabels', 'Did you mean "tables"?'],
    ]);
  });

  test('several mistakes are all reported, each with field, value and rule', () => {
    const problems = problemsOf({ source: 'Old!', target: 'new', tables: ['a b'], copy: { mappers: 0 } });
    expect(problems.map(({ field }) => field)).toEqual(['source', 'tables.0', 'copy.mappers']);
    expect(problems.map(({ message }) => message)).toEqual([
      expect.stringContaining('"Old!" must be lower-case letters'),
      expect.stringContaining('"a b" must be a valid HBase table name or pattern'),
      '0 must be a whole number from 1 to 1000',
    ]);
  });

  test('a missing field is reported as missing', () => {
    expect(problemsOf({ source: 'old', tables: ['t'] })[0]?.message).toMatch(/^is missing; it must be the name of/);
  });

  test('durations become milliseconds', () => {
    const { cutover } = requestOf({ ...smallest, cutover: { maxWritePause: '1m30s', approvalExpires: '2d' } });
    expect(cutover).toMatchObject({ maxWritePauseMs: 90_000, approvalExpiresMs: 172_800_000 });
  });

  test.each(['30', '30 x', '', '-5s', '100ms', '2h', 30])('the write pause %j is refused', (maxWritePause) => {
    expect(fieldsOf({ ...smallest, cutover: { maxWritePause } })).toEqual(['cutover.maxWritePause']);
  });

  test.each(['hbase:meta', 'backup:system', 'backup:system_bulk'])('the system table %s is refused', (t) => {
    expect(fieldsOf({ ...smallest, tables: [t] })).toEqual(['tables.0']);
  });

  test('a target that equals the source is refused', () => {
    expect(fieldsOf({ ...smallest, target: 'old' })).toEqual(['target']);
  });

  test('a table that is named twice in two spellings is refused, and names become canonical', () => {
    expect(fieldsOf({ ...smallest, tables: ['t', 'default:t'] })).toEqual(['tables']);
    expect(requestOf({ ...smallest, tables: ['default:t'] }).tables).toEqual(['t']);
  });

  test('a command fence without a command is refused', () => {
    expect(fieldsOf({ ...smallest, cutover: { fence: 'command' } })).toEqual(['cutover.fenceCommand']);
  });

  test('readOnlyAfterMark is refused with a fence that HBase enforces', () => {
    expect(fieldsOf({ ...smallest, cutover: { readOnlyAfterMark: true } })).toEqual(['cutover.readOnlyAfterMark']);
  });

  test('a staging root without staging is refused', () => {
    expect(fieldsOf({ ...smallest, copy: { staging: 's3' } })).toEqual(['copy.staging']);
  });

  test('a command line instead of a name is refused', () => {
    expect(fieldsOf({ ...smallest, cutover: { switchClients: 'sh -c "rm -rf /"' } })).toEqual([
      'cutover.switchClients',
    ]);
  });

  test('parsing never throws, whatever the JSON is', async () => {
    await fc.assert(fc.property(fc.jsonValue(), (input) => void MIGRATION.parse(input)));
  });
});

describe('MIGRATION.toJsonSchema', () => {
  test('the schema describes the input, with durations as text', () => {
    expect(MIGRATION.toJsonSchema()).toMatchObject({
      required: ['source', 'target', 'tables'],
      properties: { cutover: { properties: { maxWritePause: { type: 'string' } } } },
    });
  });
});
