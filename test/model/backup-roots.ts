import type {
  FileDigest,
  FileQuestion,
  RootListing,
  SnapshotDescription,
  SnapshotFile,
  SnapshotPlace,
} from '../../activities/hbase/backup-verbs.ts';
import type { ManifestToPlace, StoreFileCopy } from '../../activities/hbase/snapshot-verbs.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { describeLoss, digestNode, NO_SUPERUSER, nodesBelow } from './files.ts';
import type { Cell } from './rows.ts';
import { manifestPath, type Manifest, type SnapshotWorld } from './snapshots.ts';
import { describeTable } from './descriptors.ts';
import { buildTable } from './tables.ts';

/** Manifests and files of a root, as `BackupVerbs` tells them. */

export interface FoundManifest {
  manifest: Manifest;
  /** The cells of one of its files; undefined when it is missing. */
  read(path: string): Cell[] | undefined;
}

/** A folder that lacks its data manifest, holds something else or names no region is damaged (H49). */
export function findManifest(
  { state, fileSystems }: SnapshotWorld,
  { name, rootUri = state.rootDir, temporary = false }: SnapshotPlace,
): FoundManifest | undefined {
  const { fileSystem, path } = fileSystems.locate(state.fileSystem.uri, rootUri);
  const manifestFile = manifestPath(path, name, temporary);
  const folder = manifestFile.slice(0, manifestFile.lastIndexOf('/'));
  if (nodesBelow({ fileSystem, path: folder }).length === 0) return undefined;
  const manifest = fileSystem.nodes.get(manifestFile)?.payload as Manifest | undefined;
  if (manifest === undefined || manifest.files.length === 0) {
    throw new Failure('backup.damaged', `${state.name}: the manifest ${folder} cannot be read`, {
      cluster: state.name,
    });
  }
  return { manifest, read: (file) => fileSystem.nodes.get(path + file)?.payload as Cell[] | undefined };
}

export function listSnapshotFiles(
  world: SnapshotWorld,
  { look, archiveOf, ...place }: FileQuestion,
): SnapshotFile[] | undefined {
  const found = findManifest(world, place);
  const { fileSystem, path: root } = world.fileSystems.locate(
    world.state.fileSystem.uri,
    archiveOf ?? place.rootUri ?? world.state.rootDir,
  );
  return found?.manifest.files.map(({ path, bytes, isReference }) => ({
    path: path.slice(1),
    bytes,
    missing: look !== 'none' && fileSystem.nodes.get(root + path)?.payload === undefined,
    kind: isReference ? 'reference' : 'hfile',
    ...(isReference && { isReferred: true }),
    ...((look === 'blocks' || look === 'archive') && fileSystem.nodes.get(root + path)?.isLost && { lost: true }),
    ...(look === 'archive' && { modifiedMs: fileSystem.nodes.get(root + path)?.modifiedMs }),
  }));
}

export function placeManifest({ state, fileSystems }: SnapshotWorld, wanted: ManifestToPlace): void {
  const { name, exported = name, fromRoot, toRoot } = wanted;
  const [from, to] = [fromRoot, toRoot].map((root) => fileSystems.locate(state.fileSystem.uri, root));
  const node = structuredClone(from.fileSystem.nodes.get(manifestPath(from.path, exported)));
  if (node === undefined) throw new Failure('hbase.not-found', `snapshot ${exported} does not exist`);
  if (to.fileSystem.nodes.has(manifestPath(to.path, name))) return;
  to.fileSystem.nodes.set(manifestPath(to.path, name), { ...node, payload: { ...(node.payload as Manifest), name } });
}

export function copyStoreFile({ state, fileSystems }: SnapshotWorld, wanted: StoreFileCopy): number {
  const { path, fromRoot, toRoot, owner } = wanted;
  const [from, to] = [fromRoot, toRoot].map((root) => fileSystems.locate(state.fileSystem.uri, `${root}/${path}`));
  const node = from.fileSystem.nodes.get(from.path);
  if (node === undefined) throw new Failure('hbase.failed', `FileNotFoundException: ${from.path}`);
  if (owner !== undefined && to.fileSystem.keepsOwners) throw new Failure('hbase.denied', NO_SUPERUSER);
  if (to.fileSystem.nodes.has(to.path)) return 0;
  if (node.isLost) throw new Failure('hbase.failed', describeLoss(from.path));
  to.fileSystem.nodes.set(to.path, structuredClone(node));
  return node.bytes;
}

export function describeSnapshot(world: SnapshotWorld, place: SnapshotPlace): SnapshotDescription | undefined {
  const manifest = findManifest(world, place)?.manifest;
  if (manifest === undefined) return undefined;
  const { name, createdAtMs, readOnly, attributes, durability } = manifest;
  const table = Object.assign(buildTable(manifest.table, manifest.families), { readOnly, attributes, durability });
  const { enabled: _enabled, regions: _regions, ...schema } = describeTable(table);
  return {
    ...structuredClone(schema),
    name,
    createdAtMs,
    ttlSeconds: manifest.ttlSeconds ?? 0,
    regions: getRegions(manifest),
  };
}

function getRegions({ splitKeys, files }: Manifest): SnapshotDescription['regions'] {
  const starts = ['', ...splitKeys];
  return starts.map((startKey, i) => ({
    encodedName: files[i]?.path.split('/')[5] ?? '',
    startKey,
    endKey: starts[i + 1] ?? '',
  }));
}

export function digestFiles(
  { state, fileSystems }: Pick<SnapshotWorld, 'state' | 'fileSystems'>,
  { rootUri = state.rootDir, paths }: { rootUri?: string; paths: string[] },
): FileDigest[] {
  const { fileSystem, path: root } = fileSystems.locate(state.fileSystem.uri, rootUri);
  return paths.map((path) => {
    const node = fileSystem.nodes.get(`${root}/${path}`);
    return node && !node.isLost ? { path, bytes: node.bytes, sha256: digestNode(node) } : { path, bytes: 0 };
  });
}

export function findUnreadable(
  { state, fileSystems }: SnapshotWorld,
  { rootUri, paths }: { rootUri: string; paths: string[] },
) {
  const { fileSystem, path: root } = fileSystems.locate(state.fileSystem.uri, rootUri);
  const archived = paths.filter((path) => fileSystem.nodes.get(`${root}/${path}`)?.isArchived);
  return archived.map((path) => ({ path, why: 'InvalidObjectState' }));
}

export function listRoot({ state, fileSystems }: SnapshotWorld, rootUri: string): RootListing {
  const { fileSystem, path } = fileSystems.locate(state.fileSystem.uri, rootUri);
  const archived = nodesBelow({ fileSystem, path: `${path}/archive` });
  return {
    manifests: listManifests(fileSystem.nodes, path),
    files: archived.map(([file, { bytes, modifiedMs }]) => ({ path: file.slice(path.length + 1), bytes, modifiedMs })),
  };
}

function listManifests(nodes: SnapshotWorld['state']['fileSystem']['nodes'], root: string): RootListing['manifests'] {
  const found = new Map<string, RootListing['manifests'][number]>();
  for (const [file, { modifiedMs }] of nodes) {
    if (!file.startsWith(`${root}/.hbase-snapshot/`)) continue;
    const parts = file.slice(`${root}/.hbase-snapshot/`.length).split('/');
    const temporary = parts[0] === '.tmp';
    const name = parts[temporary ? 1 : 0] ?? '';
    const complete = nodes.has(manifestPath(root, name, temporary));
    found.set(`${temporary}/${name}`, { name, temporary, complete, modifiedMs });
  }
  return [...found.values()];
}
