import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readMigration } from '../../../../../client/commands/migration/request-flags.ts';
import { splitList } from '../../../../../client/terminal/flags.ts';
import { readRequest } from '../../../../../client/terminal/read-request.ts';
import { runCli } from '../../run-cli.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'thb-request-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

function writeInput(text: string): string {
  const file = join(folder, 'input.json');
  writeFileSync(file, text);
  return file;
}

describe.each(['migrate', 'plan'])('%s', (command) => {
  test('an invalid request exits with 2, lists every problem, and connects to nothing', async () => {
    const { exitCode, stderr, connects } = await runCli([
      command,
      '--source',
      'old',
      '--target',
      'old',
      '--tables',
      'hbase:meta,a b',
      '--max-write-pause',
      '3 weeks',
    ]);
    expect(exitCode).toBe(2);
    for (const field of ['tables.0', 'tables.1', 'cutover.maxWritePause']) expect(stderr).toContain(`  - ${field}: `);
    expect(connects).toEqual([]);
  });

  test('without any request, names the options that it needs, not JSON fields', async () => {
    const { exitCode, stderr } = await runCli([command]);
    expect(exitCode).toBe(2);
    expect(stderr).toContain('error request.invalid: give --source, --target, --tables, or a file by --input');
    expect(stderr).not.toContain('{');
  });

  test.each(['null', '[1]', '"old"', '{', ''])('an input file with %j exits with 2 and is named', async (text) => {
    const file = writeInput(text);
    const { exitCode, stderr } = await runCli([command, '--input', file]);
    expect(exitCode).toBe(2);
    expect(stderr).toContain(file);
  });
});

describe('backup', () => {
  test.each([
    ['now', ['--tables', 'a b'], 'tables.0'],
    ['restore', ['--to', 'yesterday'], 'to'],
    ['expire', ['--keep-within', '30', '--dry-run'], 'keep.within'],
    ['export', ['--tables', 'orders'], 'chain'],
  ])('%s with an invalid request exits with 2 and names the field, offline', async (command, options, field) => {
    const { exitCode, stderr, connects } = await runCli(['backup', command, '--cluster', 'old', ...options]);
    expect(exitCode).toBe(2);
    for (const wrong of [field, 'root']) expect(stderr).toContain(`  - ${wrong}: `);
    expect(connects).toEqual([]);
  });
});

describe('readMigration', () => {
  test('flags override the file, field by field', async () => {
    const file = { source: 'a', target: 'b', tables: ['x'], cutover: { maxWritePause: '10s', fence: 'readonly' } };
    const input = writeInput(JSON.stringify(file));
    expect(await readMigration({ input, target: 'c', tables: 'y, z', maxWritePause: '20s', automatic: true })).toEqual({
      source: 'a',
      target: 'c',
      tables: ['y', 'z'],
      cutover: { maxWritePause: '20s', fence: 'readonly', approval: 'automatic' },
    });
  });

  test('reads the limits that protect the source, and the fence command, from flags', async () => {
    const wave = { source: 'a', target: 'b', tables: 'x' };
    const copy = { mappers: 2, bandwidthMb: 20, totalBandwidthMb: 100, peerBandwidthMb: 0 };
    const cutover = { fence: 'command', fenceCommand: 'stop-app' } as const;
    const quietHours = 'MON-FRI 08:00-18:00, SAT 22:00-06:00';
    const others = { compareMappers: 8, diskLimitPercent: 85, quietHours, timezone: 'UTC' };
    expect(await readMigration({ ...wave, ...copy, ...cutover, ...others })).toMatchObject({
      copy,
      cutover,
      verify: { mappers: 8 },
      diskLimitPercent: 85,
      quietHours: { timezone: 'UTC', windows: ['MON-FRI 08:00-18:00', 'SAT 22:00-06:00'] },
    });
    await expect(readMigration({ ...wave, quietHours })).rejects.toThrow(/quietHours\.timezone/);
  });

  test('alert flags override the file, and an alert delay without a target is refused', async () => {
    const file = { source: 'a', target: 'b', tables: ['x'], alerts: { to: ['pager'], blockerAfter: '1h' } };
    const input = writeInput(JSON.stringify(file));
    expect((await readMigration({ input, alertTo: 'on-call, chat' })).alerts).toEqual({
      to: ['on-call', 'chat'],
      blockerAfter: '1h',
    });
    expect((await readMigration({ input, alertAfter: '5m' })).alerts).toEqual({ to: ['pager'], blockerAfter: '5m' });
    const nobody = { source: 'a', target: 'b', tables: 'x', alertAfter: '5m' };
    await expect(readMigration(nobody)).rejects.toThrow(/alerts\.to/);
  });

  test('a section of the wrong type is reported, not silently overwritten', async () => {
    const input = writeInput('{"source": "a", "target": "b", "tables": ["x"], "copy": "fast"}');
    await expect(readMigration({ input })).rejects.toThrow(/copy/);
  });

  test('durations stay text, so that the history keeps what was given', async () => {
    const request = await readMigration({ source: 'a', target: 'b', tables: 'x', maxWritePause: '1m' });
    expect(request.cutover).toEqual({ maxWritePause: '1m' });
  });
});

test('splitList splits names that are joined by commas and spaces', async () => {
  const name = fc.stringMatching(/^[a-z:*]{1,8}$/);
  await fc.assert(
    fc.property(fc.array(name), fc.stringMatching(/^ {0,2},? ?, ?$/), (names, comma) => {
      expect(splitList(names.join(comma))).toEqual(names);
    }),
  );
});

describe('readRequest', () => {
  test('options merge into a section of the file, and create no empty section', async () => {
    const file = writeInput(JSON.stringify({ cluster: 'old', root: 'backups', keep: { last: 7, daily: 14 } }));
    const options = { set: undefined, keep: { daily: 3, weekly: undefined }, as: { suffix: undefined } };
    expect(await readRequest('expireBackups', { file, options })).toEqual({
      cluster: 'old',
      root: 'backups',
      keep: { last: 7, daily: 3 },
    });
  });
});
