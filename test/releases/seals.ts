import { readFileSync, writeFileSync } from 'node:fs';

const FILE = new URL('seals.json', import.meta.url);

/** For each release, the digest of the checksums of its stored data, so that writing that data again cannot go unnoticed. */
export function readSeals(): Record<string, string> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, string>;
}

/** @throws if the release has another seal already. */
export function addSeal(version: string, seal: string): void {
  const all = readSeals();
  if ((all[version] ?? seal) !== seal)
    throw new Error(`The stored data of ${version} has changed since it was sealed. Restore it.`);
  writeFileSync(FILE, `${JSON.stringify({ ...all, [version]: seal }, null, 2)}\n`);
}
