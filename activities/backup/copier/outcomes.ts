import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import type { FileOutcome } from '../../hbase/copier-verbs.ts';
import { sumBytes } from './divide-files.ts';

/** By path. */
export type FileOutcomes = ReadonlyMap<string, FileOutcome>;

const WRITTEN: ReadonlySet<FileOutcome['state'] | undefined> = new Set(['copied', 'replaced']);

export function listWrong(files: readonly BackedUpFile[], outcomes: FileOutcomes): FileOutcome[] {
  return files
    .flatMap(({ path }) => outcomes.get(path) ?? [])
    .filter(({ state }) => state !== 'present' && !WRITTEN.has(state));
}

/** Whether the outcome is about the original. */
export function isDamaged({ state }: FileOutcome): boolean {
  return state === 'damaged' || state === 'both-damaged';
}

/** e.g. `archive/data/… has a damaged block at byte 65601`. */
export function describeWrong({ path, detail }: FileOutcome): string {
  return `${path} ${detail}`;
}

/** The bytes and the number of those files that the copier has written. */
export function countCopied(files: readonly BackedUpFile[], outcomes: FileOutcomes): { bytes: number; files: number } {
  const copied = files.filter(({ path }) => WRITTEN.has(outcomes.get(path)?.state));
  return { bytes: sumBytes(copied), files: copied.length };
}

/** Gives each file the digest that the copier has found. Call it only for files that are right. */
export function withDigests(files: readonly BackedUpFile[], outcomes: FileOutcomes): BackedUpFile[] {
  return files.map(({ path, bytes }) => ({ path, bytes, sha256: outcomes.get(path)?.detail }));
}
