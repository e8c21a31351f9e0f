import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { readRequest } from '../../../../client/terminal/read-request.ts';
import { mistyped, NOT_UTF8, REFUSED_SAVINGS, SAVINGS } from '../../../support/written-input.ts';

const folder = mkdtempSync(join(tmpdir(), 'thb-request-'));
afterAll(() => rmSync(folder, { recursive: true }));

const REQUEST = { cluster: 'old', root: 'backups', set: 'shop', by: 'Jörg', tables: ['shop:*'], copy: { mappers: 8 } };
const TEXT = JSON.stringify(REQUEST, null, 2);

function read(content: string | Buffer) {
  writeFileSync(join(folder, 'r.json'), content);
  return readRequest('restoreTables', { file: join(folder, 'r.json'), options: {} });
}

test.each(SAVINGS)('a request saved as %s is read like the plain one', async (_, toBytes) => {
  expect(await read(toBytes(TEXT))).toEqual(REQUEST);
});

test.each(REFUSED_SAVINGS)('a request saved as %s is refused, with the way to save it', async (_, toBytes) => {
  await expect(read(toBytes(TEXT))).rejects.toMatchObject({
    code: 'request.invalid',
    message: expect.stringMatching(NOT_UTF8),
  });
});

test('standard input is decoded like a file', () => {
  const module = new URL('../../../../activities/inventory/text-file.ts', import.meta.url).href;
  const program = `process.stdout.write((await import('${module}')).readTextFile('-'))`;
  const input = Buffer.from(`\uFEFF${TEXT}`, 'utf16le');
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', program], { input }).toString()).toBe(TEXT);
});

test('null counts as an omitted field, even beside a field that it would conflict with', async () => {
  const nulls = { ...REQUEST, backup: null, to: null, as: null, copy: { mappers: 8, bandwidthMb: null } };
  expect(await read(JSON.stringify(nulls))).toStrictEqual(REQUEST);
});

test('a field that is given twice with the same value is accepted', async () => {
  expect(await read(TEXT.replace('{', '{ "set":"shop" ,'))).toEqual(REQUEST);
});

test.each([
  [TEXT.replace('"by"', '"set"'), /r.json:5:3 has "set" twice/],
  [TEXT.replace('"shop:*"', '"shop:*",'), /r.json:8:3 is not JSON: remove the comma before "]"/],
  [TEXT.replace('"old"', '“old”'), /r.json:2:14 is not JSON: text needs straight double quotes/],
  [TEXT.replace('"old",', '"old", // from'), /r.json:2:21 is not JSON: JSON has no comments/],
  [TEXT.replace('"old",', '"old"'), /r.json:3:3 is not JSON: Expected ','/],
  [TEXT.replace('"old"', '\u200b"old"'), /r.json:2:14 is not JSON: the character U\+200B/],
  [`\`\`\`json\n${TEXT}`, /r.json:1:1 begins with the ``` of Markdown/],
  [TEXT.replace('8', '"8"'), /copy.mappers: "8" must be a whole number.*without quotes/],
  [
    TEXT.replace('"shop:*"', `${'['.repeat(10_000)}${']'.repeat(10_000)}`),
    /r.json:7:\d+ is nested more than 100 levels/,
  ],
  [' '.repeat(5 * 2 ** 20), /larger than the limit of 4 MiB/],
])('a malformed request is refused with its position and its cause (%#)', async (content, message) => {
  await expect(read(content)).rejects.toMatchObject({
    code: 'request.invalid',
    message: expect.stringMatching(message),
  });
});

test('any input is either read or refused as request.invalid', async () => {
  await fc.assert(
    fc.property(
      fc.oneof(
        mistyped(TEXT),
        fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      ),
      async (content) => {
        const outcome = await read(content).then(
          () => 'read',
          (error) => error.code ?? error,
        );
        expect(['read', 'request.invalid']).toContain(outcome);
      },
    ),
    { numRuns: 300 },
  );
});
