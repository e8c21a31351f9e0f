import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { CONTINUED_RELEASES } from '../support/releases.ts';
import { addHistory, findChanges, HISTORIES, listFolder } from './history-files.ts';

const HISTORY = { events: [{ eventType: 'EVENT_TYPE_WORKFLOW_EXECUTION_STARTED' }] };

function createFolder(release?: string): string {
  const folder = mkdtempSync(join(tmpdir(), 'thb-histories-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  if (release !== undefined) cpSync(join(HISTORIES, release), folder, { recursive: true });
  return folder;
}

describe('checksums', () => {
  test.each(CONTINUED_RELEASES)('the histories of %s are as they were released', (version) => {
    expect(findChanges(join(HISTORIES, version))).toEqual([]);
  });

  test('a missing, a changed and an unlisted file are each reported', () => {
    const folder = createFolder('0.6.0');
    rmSync(join(folder, 'cleanRun-failed.json'));
    writeFileSync(join(folder, 'liftFence-failed.json'), '\n', { flag: 'a' });
    writeFileSync(join(folder, 'liftFence-terminated.json'), '{}');
    expect(findChanges(folder).toSorted()).toEqual([
      'cleanRun-failed.json is missing',
      'liftFence-failed.json has changed',
      'liftFence-terminated.json is not listed',
    ]);
  });

  test('a release without a checksum file is reported', () => {
    expect(findChanges(createFolder())).toEqual([expect.stringContaining('SHA256SUMS is missing')]);
  });
});

describe('addHistory', () => {
  test('adds the checksum in the folder of a release', () => {
    const folder = createFolder('0.6.0');
    addHistory(folder, 'liftFence-terminated', HISTORY);
    expect(JSON.parse(readFileSync(join(folder, 'liftFence-terminated.json'), 'utf8'))).toEqual(HISTORY);
    expect(findChanges(folder)).toEqual([]);
  });

  test('refuses to replace a plain history, a packed one, or a released one that was deleted', () => {
    const folder = createFolder('0.6.0');
    rmSync(join(folder, 'cleanRun-failed.json'));
    for (const name of ['liftFence-failed', 'migrateTables-completed', 'cleanRun-failed'])
      expect(() => addHistory(folder, name, HISTORY)).toThrow('is recorded already');
    expect(findChanges(folder)).toEqual(['cleanRun-failed.json is missing']);
  });

  test.each([
    ['a path', { message: `at ${process.cwd()}/worker/plugin.ts` }],
    ['the host, inside a payload', { data: Buffer.from(`"7@${hostname()}"`).toString('base64') }],
  ])('refuses a history that names this machine by %s', (_how, attributes) => {
    const folder = createFolder();
    expect(() => addHistory(folder, 'liftFence-failed', { events: [attributes] })).toThrow('names this machine');
    expect(listFolder(folder)).toEqual([]);
  });
});
