import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseDuration, parseInstant, parseSince } from '../../../../workflows/contract/parse-time.ts';
import { durationSchema } from '../../../../workflows/contract/requests/duration.ts';

const MS = Date.UTC(2026, 11, 26, 7, 15);
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

describe('parseInstant', () => {
  test.each([
    '2026-12-26T07:15:00Z',
    '2026-12-26T07:15Z',
    '2026-12-26t07:15:00z',
    '2026-12-26 15:15:00+08:00',
    '2026-12-26 07:15:00 UTC',
    '2026-12-26 7:15 GMT',
    '2026-12-26T15:15:00+0800',
    '2026-12-26 15:15:00+08',
    '2026-12-26 15:15:00 UTC+8',
    '2026-12-26 15:15:00 +0800 CST',
    '2026-12-26T01:45:00\u22120530',
    '2026/12/26 15:15:00 GMT+08:00',
    '2026-12-26T07:15:00.000999Z',
    '2026-12-26 07:15:00,000 UTC',
    '2026-12-26T08:15+01:00[Europe/Berlin]',
    ' 2026-12-26\u00a007:15:00Z\n',
    '20261226T071500Z',
    'Sat, 26 Dec 2026 07:15:00 GMT',
    'Sat Dec 26 07:15:00 UTC 2026',
    'Sat Dec 26 2026 08:15:00 GMT+0100 (Central European Standard Time)',
    String(MS),
    MS,
  ])('%j is the same instant', (written) => {
    expect(parseInstant(written)).toEqual({ ms: MS });
  });

  test('parses any instant in any time zone correctly', async () => {
    const anyInstant = fc.integer({ min: DAY_MS, max: Date.UTC(2999, 11, 30) });
    await fc.assert(
      fc.property(anyInstant, fc.integer({ min: -14 * 60, max: 14 * 60 }), (ms, offsetMinutes) => {
        const local = new Date(ms + offsetMinutes * 60_000).toISOString().replace('Z', '');
        const two = (part: number): string => String(Math.trunc(Math.abs(part))).padStart(2, '0');
        const zone = `${offsetMinutes < 0 ? '-' : '+'}${two(offsetMinutes / 60)}:${two(offsetMinutes % 60)}`;
        expect(parseInstant(`${local}${zone}`)).toEqual({ ms });
        expect(parseInstant(`${local.replace('T', ' ')}123 ${zone.replace(':', '')}`)).toEqual({ ms });
      }),
    );
  });

  test('twelve or fourteen digits that cannot be a date are read as milliseconds', () => {
    expect(['946684800000', '99999999999999'].map(parseInstant)).toEqual([
      { ms: Date.UTC(2000, 0, 1) },
      { ms: 99_999_999_999_999 },
    ]);
  });

  test.each([
    ['20261226030000', 'may be a date without separators'],
    ['202612260715', 'may be a date without separators'],
    ['26122026030000', 'may be a date without separators'],
    [20_261_226, 'may be a date without separators'],
    ['1798269300', 'may be seconds since 1970'],
    ['90', 'is a number without a unit'],
    ['2026-12-26 07:15:00', 'has no time zone'],
    ['2026-12-26', 'has no time of day'],
    ['2026-12-26 07:15:00 CST', 'has the zone "CST"'],
    ['2026-12-26 07:15 PM', 'has the zone "PM"'],
    ['01/02/2026 07:15Z', 'day and month are unclear'],
    ['2026-02-31T00:00:00Z', 'is not a time that exists'],
    ['2026-12-26T24:00:00Z', 'is not a time that exists'],
    ['2026-12-26T07:15:00+24:00', 'is not a time that exists'],
    [true, 'must be a time with its zone'],
  ])('%j is refused with its cause, and with examples that are allowed', (written, cause) => {
    const { rule } = parseInstant(written) as { rule: string };
    expect(rule).toContain(cause);
    const examples = rule.match(/(?<=")2026-11[^"]+/g) ?? [];
    expect(examples.map(parseInstant)).toEqual([{ ms: expect.any(Number) }, { ms: expect.any(Number) }]);
  });
});

describe('parseDuration', () => {
  test.each([
    [7 * DAY_MS, ['7d', '1w', '7 days', '1 week', '7D', '168h', 'P7D', 'P1W', ' 7\u00a0d ']],
    [1.5 * HOUR_MS, ['1h30m', '1h 30m', '1.5h', '90 min', '1 hour and 30 minutes', '1 hr, 30 mins', 'PT1H30M']],
    [1_100, ['1.1s', '1s100ms', 'PT1.1S']],
  ])('%i ms can be written as %j', (ms, forms) => {
    expect(forms.map(parseDuration)).toEqual(forms.map(() => ({ ms })));
  });

  test('a duration of several parts is their sum', async () => {
    const unit = fc.constantFrom(['ms', 1] as const, ['s', 1_000] as const, ['m', 60_000] as const);
    await fc.assert(
      fc.property(fc.array(fc.tuple(fc.nat(10_000), unit), { minLength: 1, maxLength: 4 }), (parts) => {
        const text = parts.map(([count, [name]]) => `${count}${name}`).join('');
        expect(parseDuration(text)).toEqual({ ms: parts.reduce((sum, [count, [, ms]]) => sum + count * ms, 0) });
      }),
    );
  });

  test.each([
    ['90', 'has no unit'],
    [90, 'has no unit'],
    ['1M', 'could be minutes or months'],
    ['P1M', 'months or years'],
    ['1 year', 'months or years'],
    ['3 fortnights', 'unknown unit "fortnights"'],
    ['0.5ms', 'a part of a millisecond'],
  ])('%j is refused with its cause', (written, cause) => {
    expect(parseDuration(written)).toEqual({ cause: expect.stringContaining(cause) });
  });

  test.each(['', '-1h', '1h30', '1,5h', 'h', 'P', '1h and'])('%j is no duration', (written) => {
    expect(parseDuration(written)).toEqual({});
  });
});

test.each([
  ['1s', '1m'],
  ['1h', '366d'],
  ['10m', '366d'],
  ['1d', '36600d'],
])('durationSchema from %s to %s suggests only examples that it accepts', (least, most) => {
  const schema = durationSchema({ least, most });
  const message = schema.safeParse('soon').error?.issues[0]?.message ?? '';
  const examples = message.split('such as')[1]?.match(/(?<=")\d\w+/g) ?? [];
  expect(examples.length).toBeGreaterThan(0);
  expect(examples.filter((example) => !schema.safeParse(example).success)).toEqual([]);
});

describe('parseSince', () => {
  test.each([
    ['30d', MS - 30 * DAY_MS],
    ['10 minutes ago', MS - 600_000],
    ['99999999999d', 0],
    ['0000-01-01T00:00+08:00', 0],
    ['99999999999999', Date.UTC(2262, 0)],
    ['2026-11-01', Date.UTC(2026, 10, 1)],
    ['2026-11', Date.UTC(2026, 10, 1)],
    ['2026-11-01 08:00 +0800', Date.UTC(2026, 10, 1)],
  ])('%j begins at %i', (written, ms) => {
    expect(parseSince(written, MS)).toEqual({ ms });
  });

  test.each([
    ['90', 'has no unit; it must be an age or a time'],
    ['3 months', 'months or years'],
    ['2026-02-31', 'is not a time that exists'],
    ['2026-11-01T00:00:00', 'has no time zone'],
    ['20261226030000', 'may be a date'],
  ])('%j is refused with its cause', (written, cause) => {
    expect(parseSince(written, MS)).toEqual({ rule: expect.stringContaining(cause) });
  });

  test('any input gives either a broken rule or a time that fits a Date', async () => {
    const pieces = fc.constantFrom('2026', '-', '12', '31', '99999999', 'T', ' ', ':', '00', 'Z', '+', '.', 'd', 'P');
    const typed = fc.oneof(fc.string({ unit: pieces, maxLength: 16 }), fc.anything());
    await fc.assert(
      fc.property(typed, (written) => {
        const parsed = parseSince(written, MS);
        expect('rule' in parsed ? parsed.rule : new Date(parsed.ms).toISOString()).not.toBe('');
      }),
      { numRuns: 2_000 },
    );
  });
});
