/** The copier of backups and restores (`mappers/copier`), which an agent and a mapper run alike. */
import * as z from 'zod';
import type { BackedUpFile } from '../../workflows/contract/backup/record.ts';

export interface CopierVerbs {
  /** Returns an outcome for each file. It throws only if a whole storage fails. */
  runCopier(route: CopyRoute, files: readonly BackedUpFile[]): Promise<FileOutcome[]>;
  /** Lists the cluster's other gateways. The agent of each starts at its first request. */
  listOtherCopiers(): Promise<OtherCopier[]>;
}

export interface OtherCopier extends Pick<CopierVerbs, 'runCopier'> {
  host: string;
}

export interface CopyRoute {
  /** The full URI of a root. */
  from: string;
  /** Without it, the files are only read and checked. */
  to?: string;
  /** Which of the two is the root of the cluster. A file is judged there where HBase will read it. */
  live?: 'from' | 'to';
  /** The user who must own the copies. */
  owner?: string | undefined;
  /** MB/s of each thread or mapper, 0 for no limit. */
  bandwidthMb: number;
  /** Reads the original even if the destination has the file. */
  readsOriginals?: true;
  /** Takes every file that can be read and has its length for right. */
  skipsContent?: true;
  /** Replaces a damaged file in a table's own folder. That table must be disabled. */
  repairs?: true;
}

const fileOutcome = z.object({
  path: z.string(),
  /**
   * The file is right, and `detail` is its SHA-256:
   * - `copied`: the destination lacked it. `replaced`: it had a damaged one. `present`: it was right already.
   *
   * Otherwise `detail` says what is wrong:
   * - `damaged`: with the original. `both-damaged`: with the original, and the destination has no sound one either.
   * - `different`: both are sound, but differ, and no digest says which is right.
   * - `shadowed`: with the file in a table's own folder, which HBase prefers to the good copy in its archive.
   * - `failed`: an error that may pass.
   */
  state: z.enum(['copied', 'replaced', 'present', 'damaged', 'both-damaged', 'different', 'shadowed', 'failed']),
  detail: z.string(),
});
export type FileOutcome = z.output<typeof fileOutcome>;

export function toRouteSettings(route: CopyRoute): Record<string, string> {
  return Object.fromEntries(
    Object.entries(route).flatMap(([name, value]) => (value === undefined ? [] : [[name, `${value}`]])),
  );
}

/** Tabs divide the fields, since the name of a family may have spaces. */
export function formatFileLines(files: readonly BackedUpFile[]): string {
  return files.map(({ path, bytes, sha256 = '' }) => `${path}\t${bytes}\t${sha256}\n`).join('');
}

export function formatOutcomes(outcomes: readonly FileOutcome[]): string {
  return outcomes.map(({ path, state, detail }) => `${path}\t${state}\t${detail}\n`).join('');
}

export function parseOutcomes(text: string): FileOutcome[] {
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const [path, state, detail] = line.split('\t');
      return fileOutcome.parse({ path, state, detail });
    });
}
