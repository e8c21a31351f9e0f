import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openServeFolder } from '../../../../client/serve/serve-folder.ts';

vi.mock('../../../../client/serve/network-folder.ts', () => ({ findNetworkFileSystem: async () => 'NFS' }));

test('on NFS no database is begun, and only the one host of an existing database continues', async () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'thb-serve-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const note = vi.fn<(line: string) => void>();
  const open = () => openServeFolder(folder, { flags: { trustLocalUsers: true }, output: { note } } as never);
  await expect(open()).rejects.toThrow(/is on NFS.*Give --state-dir a folder on a local disk/);
  expect(readdirSync(folder)).toEqual([]);

  mkdirSync(path.join(folder, 'database'));
  writeFileSync(path.join(folder, `local-users-are-trusted-on-${hostname()}`), '');
  await (await open())[Symbol.asyncDispose]();
  expect(note).toHaveBeenCalledWith(expect.stringMatching(/^warning: .* is on NFS/));

  writeFileSync(path.join(folder, 'local-users-are-trusted-on-another'), '');
  await expect(open()).rejects.toThrow('Another host has used it');
});
