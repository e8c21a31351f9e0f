import { readFileSync, writeFileSync } from 'node:fs';

const FILE = new URL('seals.json', import.meta.url);

/** Digests of what a release has promised, so that deleting a name or writing its data again cannot go unnoticed. */
export interface Seals {
  /** Of its section in `public-names.txt`. */
  names: string;
  /** Of the file of checksums of its stored data. */
  stored?: string;
}

/** By the title of the section in `public-names.txt`. */
export function readSeals(): Record<string, Seals> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, Seals>;
}

/** @throws if the release has other seals already. */
export function addSeals(version: string, seals: Seals): void {
  const all = readSeals();
  const { names, stored } = all[version] ?? seals;
  if (names !== seals.names || stored !== seals.stored)
    throw new Error(`The names or the stored data of ${version} have changed since they were sealed. Restore them.`);
  writeFileSync(FILE, `${JSON.stringify({ ...all, [version]: seals }, null, 2)}\n`);
}
