import { createHash } from 'node:crypto';
import type { RunId, TableName } from '../../workflows/contract/names.ts';
import type { RecordNoteKind } from './run-record.ts';

/**
 * HDFS limits a path component to 255 bytes (HB78). This leaves room for the longer temporary name under which a file
 * is first written.
 */
const MAX_NAME_LENGTH = 200;

/** The jar of a hold's coprocessors. WARNING: never rename it, since table descriptors refer to it. */
export const HOLD_JAR = 'hold.jar';

/**
 * Whether the file is the jar of a hold's coprocessors. The jar stays when the record is closed, so it does not count
 * as a record. The name is matched by prefix, since it has a suffix while the jar is being written.
 */
export function isHoldJar({ name }: { name: string }): boolean {
  return name.startsWith(HOLD_JAR);
}

/** Paths of a run's files below the state folder. WARNING: older runs are found by them; never change one. */
export function createRecordPaths(stateDir: string) {
  const run = (runId: RunId): string => `${stateDir}/runs/${runId}`;
  return {
    claims: `${stateDir}/claims`,
    runs: `${stateDir}/runs`,
    allKept: `${stateDir}/snapshots`,
    kept: (runId: RunId) => `${stateDir}/snapshots/${runId}.json`,
    claim: (table: TableName) => `${stateDir}/claims/${encodePathName(table)}.json`,
    run,
    plan: (runId: RunId) => `${run(runId)}/plan.json`,
    closed: (runId: RunId) => `${run(runId)}/closed.json`,
    jobs: (runId: RunId) => `${run(runId)}/jobs`,
    mark: (runId: RunId, epoch: number) => `${run(runId)}/mark-${epoch}.json`,
    seen: (runId: RunId, name: string) => `${run(runId)}/seen/${encodePathName(name)}.json`,
    storeFiles: (runId: RunId, table: TableName) => `${run(runId)}/store-files/${encodePathName(table)}`,
    digests: (runId: RunId, name: string) => `${run(runId)}/digests/${encodePathName(name)}`,
    allNotes: (runId: RunId) => `${run(runId)}/notes`,
    notes: (runId: RunId, kind: RecordNoteKind) => `${run(runId)}/notes/${kind}`,
    note: (runId: RunId, kind: RecordNoteKind, subject: string) =>
      `${run(runId)}/notes/${kind}/${encodePathName(subject)}.json`,
  };
}

export type RecordPaths = ReturnType<typeof createRecordPaths>;

/**
 * Encodes a name as one path component, without collisions. HDFS allows no colon, and `~` starts an escape, so
 * `shop:orders` becomes `shop~3aorders`. A name that is too long is shortened and ends in its digest.
 */
export function encodePathName(name: string): string {
  const encoded = Buffer.from(name).reduce((text, byte) => text + encodeByte(byte), '');
  if (encoded.length <= MAX_NAME_LENGTH) return encoded;
  return `${encoded.slice(0, MAX_NAME_LENGTH - 66)}~~${createHash('sha256').update(name).digest('hex')}`;
}

/** Reverses `encodePathName`. A shortened name is returned unchanged. */
export function decodePathName(file: string): string {
  const encoded = file.replace(/\.json$/, '');
  if (encoded.includes('~~')) return encoded;
  const bytes = encoded.replace(/~([0-9a-f]{2})/g, '%$1');
  return decodeURIComponent(bytes);
}

function encodeByte(byte: number): string {
  const char = String.fromCharCode(byte);
  // A dot is encoded too: `..` would be another folder, and hidden files are skipped by Hadoop's listings.
  return /[A-Za-z0-9_-]/.test(char) ? char : `~${byte.toString(16).padStart(2, '0')}`;
}

/** WARNING: these names are stored on clusters. */
const LASTING_FOLDERS = ['unshipped', 'late', 'target-writes'] as const;

/** A folder of a run that is beside the run records of a cluster, and so outlives them. */
export function toLastingFolder(
  record: { folder: string },
  kind: (typeof LASTING_FOLDERS)[number],
  runId: RunId,
): string {
  return `${toLastingParent(record, kind)}/${runId}`;
}

/** The folders that have the lasting folders of all runs. Any record of the cluster shows where they are. */
export function listLastingParents(record: { folder: string }): string[] {
  return LASTING_FOLDERS.map((kind) => toLastingParent(record, kind));
}

function toLastingParent({ folder }: { folder: string }, kind: string): string {
  return `${folder.replace(/\/runs\/[^/]+$/, '')}/${kind}`;
}

export function listLastingFolders(record: { folder: string }, runId: RunId): string[] {
  return LASTING_FOLDERS.map((kind) => toLastingFolder(record, kind, runId));
}
