import type { DigestFilesInput } from '../../../../workflows/contract/backup/back-up.ts';
import type { BackedUpFile, BackedUpTable } from '../../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { type FilesToRead, readFiles, toPaths } from '../../../backup/compare/file-digests.ts';
import { findProvenEarlier, readKnownFiles } from '../../../backup/compare/known-files.ts';
import { noteAdoption } from '../../../backup/roots/note-adoption.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import type { FileDigest } from '../../../hbase/backup-verbs.ts';
import { getStorageKind } from '../../../inventory/storage-uri.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';

const PROBED_AT_ONCE = 1_000;

/**
 * Computes digests of the exported files that no earlier backup has read. HBase never changes a file, so each is read
 * once. Digests are stored in the root as they are computed, so that a retry continues from there.
 */
export const digestFiles = defineActivity({
  name: 'digestFiles',
  on: ({ run }) => run.source,
  plan: ({ root }) => ({
    command: `read each file in ${root.uri} that no earlier backup has read`,
    undo: 'none needed: the digests go with the unfinished backup',
    doneWhen: 'every file has a digest',
  }),
  run: digest,
});

async function digest(input: DigestFilesInput, world: StepWorld): Promise<Required<BackedUpTable>['read']> {
  const { run, table, snapshot, root, backupId: id } = input;
  if (input.isAdopted) await noteAdoption(input, world);
  const cluster = await world.deps.cluster(run.source);
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: root.uri });
  // Only a listing of the archive folder has the files' times. Somebody else's export may have its files elsewhere.
  const look = input.isAdopted ? 'lengths' : 'archive';
  const listed = await cluster.listSnapshotFiles({ name: snapshot, rootUri: root.uri, look });
  if (!listed) throw new Failure('backup.failed', `${root.uri}: the export of ${table} is gone.`, { table });
  const known = await readKnownFiles(catalogue, input);
  // The files of somebody else's export are listed without times, so only their lengths can be compared.
  const files = listed.map((file) => {
    const earlier = findProvenEarlier(known, { ...file, modifiedMs: file.modifiedMs ?? 0 });
    return { path: file.path, bytes: file.bytes, sha256: earlier?.sha256 };
  });
  const fresh = files.filter(({ sha256 }) => sha256 === undefined);
  const done = new Set((await catalogue.readDigests({ id, table })).map(({ path }) => path));
  const isLeft = ({ path }: BackedUpFile): boolean => !done.has(path);
  const place = { run, cluster, table, files: fresh.filter(isLeft) };
  const own = await readOriginals(input, place, world);
  const read = files.filter(({ sha256 }) => sha256 !== undefined);
  requireSame(input, { read: read.filter(({ path }) => own.has(path)), own });
  await requireReadable(input, { cluster, files: read.filter(isLeft) }, world);
  await catalogue.addDigests({ id, table }, read.filter(isLeft));
  await readFiles({ ...place, rootUri: root.uri }, world, async (group) => {
    requireSame(input, { read: group, own });
    await catalogue.addDigests({ id, table }, group);
  });
  return { files: fresh.length, bytes: fresh.reduce((sum, { bytes }) => sum + bytes, 0) };
}

type Digests = ReadonlyMap<string, string | undefined>;

/**
 * The digests of the original files, by path: for a backup they are read from the cluster, and for a copy of a backup
 * they come from the root that has the original.
 */
async function readOriginals(
  { isUnproven, copyOf, run, backupId, table }: DigestFilesInput,
  place: FilesToRead,
  world: StepWorld,
): Promise<Digests> {
  const own = new Map<string, string | undefined>();
  const take = (read: readonly BackedUpFile[]): void => read.forEach(({ path, sha256 }) => own.set(path, sha256));
  if (copyOf === undefined) {
    if (isUnproven) await readFiles(place, world, take);
    return own;
  }
  const original = await openCatalogue(world.deps, { cluster: run.source, rootUri: copyOf.uri });
  const recorded = (await original.readTableFiles(backupId, table)).files;
  take(recorded.filter(({ sha256 }) => sha256 !== undefined));
  const files = place.files.filter(({ path }) => !own.has(path));
  await readFiles({ ...place, files, rootUri: copyOf.uri }, world, take);
  return own;
}

/**
 * Checks that the files of earlier backups are readable. A bucket's lifecycle rule may have moved them to an archive
 * class, where listings still show their length (HB164).
 */
async function requireReadable(
  { root, table }: DigestFilesInput,
  { cluster, files }: Pick<FilesToRead, 'cluster' | 'files'>,
  { ctx }: StepWorld,
): Promise<void> {
  if (getStorageKind(root.uri) !== 'objects') return;
  for (let done = 0; done < files.length; done += PROBED_AT_ONCE) {
    ctx.progress({ phase: 'checking files of earlier backups', table, done, total: files.length, unit: 'files' });
    const paths = toPaths(files.slice(done, done + PROBED_AT_ONCE));
    const [first] = await cluster.findUnreadable({ rootUri: root.uri, paths });
    if (first === undefined) continue;
    const message = `${table}: ${root.uri}/${first.path} is in an archive class and cannot be read, so this backup could not be restored. Remove the rule that archives objects of the root, and bring them back; or back up into another root. The storage says: ${first.why}`;
    throw new Failure('backup.failed', message, { table });
  }
}

/**
 * Compares the exported files with their originals. Later exports skip a file that the root already has with the same
 * length, so one wrong file would corrupt every later backup that shares it (H43).
 */
function requireSame(
  { run, root, table, isUnproven, copyOf }: DigestFilesInput,
  { read, own }: { read: readonly FileDigest[]; own: Digests },
): void {
  const isCompared = isUnproven || copyOf !== undefined;
  const source = copyOf?.name ?? run.source;
  const isOther = ({ path, sha256 }: FileDigest): boolean => isCompared && own.get(path) !== sha256;
  const [first, ...others] = read.filter((file) => file.sha256 === undefined || isOther(file));
  if (first === undefined) return;
  const lost = read.find(({ path, sha256 }) => isCompared && sha256 !== undefined && own.get(path) === undefined);
  if (lost !== undefined) {
    const advice = `Its copy in ${root.uri} may be the last good one: leave it there. Start the DataNodes that are missing, or restore the table from a backup.`;
    throw new Failure('backup.failed', `${table}: ${source} cannot read ${lost.path}. ${advice}`, { table });
  }
  const more = others.length === 0 ? '' : ` (and ${others.length} more)`;
  const message = `${table}: ${root.uri}/${first.path} is missing or differs from the file of ${source}${more}. Move what differs out of ${root.uri}, and ${copyOf === undefined ? 'back up' : 'copy'} again.`;
  throw new Failure('backup.damaged', message, { table });
}
