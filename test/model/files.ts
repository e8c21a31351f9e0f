import { digestOf } from '../../activities/digest.ts';
import type { FileEntry, FileStore } from '../../activities/hbase/cluster.ts';
import type { FolderUsage } from '../../activities/hbase/file-store.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import { deriveListings, hashContent } from '../support/derived-listings.ts';
import type { ModelClock } from './clock.ts';

export interface FileNode {
  content: string;
  bytes: number;
  modifiedMs: number;
  /** Its blocks are lost: it has its length, and nobody can read it. */
  isLost?: true;
  /** A block does not match its own checksum. */
  isRotten?: true;
  /** It is in the folder of its table, and not in the archive. */
  isLive?: true;
  /** A rule of its bucket has moved it to an archive class. */
  isArchived?: true;
  /** What a modelled file holds: a manifest, or the cells of an HFile. */
  payload?: unknown;
  /** Of a file from the model of an earlier release, which computed the digest in another way. */
  sha256?: string;
}

/** As HDFS says it. */
export function describeLoss(path: string): string {
  return `org.apache.hadoop.hdfs.BlockMissingException: Could not obtain block: BP-1-127.0.0.1-1:blk_1_1 file=${path}`;
}

export function digestNode({ content, payload = null, sha256 }: FileNode): string {
  return sha256 ?? digestOf({ content, payload });
}

/** One HDFS: files by absolute path; folders are what the paths imply. */
export interface ModelFileSystem {
  readonly uri: string;
  readonly nodes: Map<string, FileNode>;
  /** Bytes that are counted but not kept as files: the logs. */
  extraBytes(path: string): number;
  capacityBytes: number;
  usedBytes: number;
  /** Nobody may write there, as on a file system that is mounted read-only. */
  readOnlyBelow?: string;
  /** The quotas of one folder. Only `create`, `probeWrite` and the copier heed them. */
  quota?: { folder: string; spaceBytes?: number; names?: number };
  /** Everything is in an encryption zone: no checksum is equal to another file's (HB84). */
  isEncrypted?: boolean;
  /** Permissions are on, and who writes is no superuser: its files stay its own. */
  keepsOwners?: boolean;
}

/** All file systems that both clusters reach, by authority. */
export interface ModelFileSystems {
  add(fileSystem: ModelFileSystem): void;
  /** A full URI, or a path on `home`. */
  locate(home: string, path: string): { fileSystem: ModelFileSystem; path: string };
  /** Folders of HBase, as full URIs: nothing in them is ever removed as a file (H21). */
  readonly hbaseRoots: string[];
}

export function createFileSystems(): ModelFileSystems {
  const byUri = new Map<string, ModelFileSystem>();
  return {
    hbaseRoots: [],
    add: (fileSystem) => void byUri.set(fileSystem.uri, fileSystem),
    locate: (home, path) => {
      const match = /^([a-z0-9]+:\/\/[^/]*)(\/.*)?$/.exec(path);
      const uri = match?.[1] ?? home;
      const fileSystem = byUri.get(uri);
      if (!fileSystem) throw new Failure('hdfs.failed', `no file system ${uri}`);
      return { fileSystem, path: trimSlash(match ? (match[2] ?? '/') : path) };
    },
  };
}

function trimSlash(path: string): string {
  return path.length > 1 && path.endsWith('/') ? path.slice(0, -1) : path;
}

export const HOME = '/user/hbase';
export const NO_SUPERUSER =
  'AccessControlException: User ops is not a super user (non-super user cannot change owner).';

export interface ModelFilesOptions {
  fileSystems: ModelFileSystems;
  homeUri: string;
  clock: ModelClock;
  /** Told of every file just after it was created. */
  onCreated?: ((path: string, content: string) => void) | undefined;
}

/** `FileStore` as a gateway of one cluster sees it. */
export function createModelFiles({ fileSystems, homeUri, clock, onCreated }: ModelFilesOptions): FileStore {
  const at = (path: string) => fileSystems.locate(homeUri, path);
  return {
    create: async (path, content, { within } = {}) => {
      const { fileSystem, path: local } = requireWritable(at(path));
      if (fileSystem.nodes.has(local)) return false;
      if (within !== undefined && nodesBelow(at(within)).length === 0) throw gone(within);
      requireQuota(at(path), SMALL_BLOCK_BYTES);
      fileSystem.nodes.set(local, { content, bytes: content.length, modifiedMs: clock.nowMs() });
      onCreated?.(local, content);
      return true;
    },
    read: async (path) => {
      const place = at(path);
      const node = place.fileSystem.nodes.get(place.path);
      if (!node && nodesBelow(place).length > 0) throw new Failure('internal', `${path} is a folder`);
      return node?.content;
    },
    hash: async (path) => hashContent(at(path).fileSystem.nodes.get(at(path).path)?.content),
    list: async (path) => listFolder(at(path)),
    ...deriveListings((path) => listFolder(at(path))),
    measure: async (path) => measureTree(at(path)),
    readFreeBytes: async (path) => countFreeBytes(at(path)),
    move: async (from, to) => moveTree(fileSystems, requireWritable(at(from)), requireWritable(at(to))),
    remove: async (path, options = {}) => {
      const place = requireWritable(at(path));
      requireOutsideRoots(fileSystems, place);
      if (place.path === HOME) throw new Failure('internal', `refuses to remove ${path}: it is the home folder`);
      return removeTree(place, options.recursive ?? false);
    },
    removeInBulk: async () => false,
    readEncryptionZone: async (path) => (at(path).fileSystem.isEncrypted ? '/' : undefined),
    probeWrite: async (path, { owner } = {}) => {
      const { fileSystem } = requireWritable(at(path));
      requireQuota(at(path), BLOCK_BYTES);
      if (owner !== undefined && fileSystem.keepsOwners) throw new Failure('hdfs.failed', NO_SUPERUSER);
    },
  };
}

function gone(folder: string): Failure {
  return new Failure('hbase.not-found', `${folder} is gone`);
}

type Place = ReturnType<ModelFileSystems['locate']>;

function requireWritable(place: Place): Place {
  const { fileSystem, path } = place;
  if (fileSystem.readOnlyBelow === undefined || !`${path}/`.startsWith(`${fileSystem.readOnlyBelow}/`)) return place;
  throw new Failure('hdfs.failed', `${fileSystem.uri}${path}: it is read-only`);
}

const BLOCK_BYTES = 128 * 1024 ** 2;
const SMALL_BLOCK_BYTES = 1024 ** 2;
const REPLICAS = 3;

export function readUsage(place: Place): FolderUsage {
  const nodes = nodesBelow(place);
  const folders = new Set(nodes.map(([name]) => name.slice(0, name.lastIndexOf('/')))).size;
  const { quota } = place.fileSystem;
  return {
    blockBytes: BLOCK_BYTES,
    replicas: REPLICAS,
    spaceBytes: REPLICAS * nodes.reduce((sum, [, { bytes }]) => sum + bytes, 0),
    folders,
    names: folders + nodes.length,
    ...(quota?.folder === place.path && { spaceQuotaBytes: quota.spaceBytes, nameQuota: quota.names }),
  };
}

export function requireRoom(place: Place): void {
  requireQuota(requireWritable(place), BLOCK_BYTES);
}

/** Refuses a new file in the words of HDFS (HB195). */
function requireQuota({ fileSystem, path }: Place, blockBytes: number): void {
  const { folder, spaceBytes = Infinity, names = Infinity } = fileSystem.quota ?? {};
  if (folder === undefined || (folder !== '/' && !`${path}/`.startsWith(`${folder}/`))) return;
  const used = readUsage({ fileSystem, path: folder });
  if (used.names + 1 > names) {
    const figures = `quota=${names} file count=${used.names + 1}`;
    const message = `The NameSpace quota (directories and files) of directory ${folder} is exceeded: ${figures}`;
    throw new Failure('hdfs.failed', message);
  }
  const wanted = used.spaceBytes + blockBytes * REPLICAS;
  if (wanted <= spaceBytes) return;
  const figures = `quota = ${spaceBytes} B = 1 GB but diskspace consumed = ${wanted} B = 1 GB`;
  throw new Failure('hdfs.failed', `The DiskSpace quota of ${folder} is exceeded: ${figures}`);
}

export function nodesBelow({ fileSystem, path }: Place): [path: string, node: FileNode][] {
  const prefix = path === '/' ? '/' : `${path}/`;
  const below: [path: string, node: FileNode][] = [];
  // Most names begin alike, so one look at the end of the prefix is the cheapest way to refuse one.
  const last = path.length - 1;
  for (const name of fileSystem.nodes.keys())
    if (name[last] === path[last] && (name.startsWith(prefix) || name === path))
      below.push([name, fileSystem.nodes.get(name)!]);
  return below;
}

function listFolder(place: Place): FileEntry[] {
  const prefix = place.path === '/' ? '/' : `${place.path}/`;
  const entries = new Map<string, FileEntry>();
  for (const [name, node] of nodesBelow(place)) {
    if (name === place.path) continue;
    const end = name.indexOf('/', prefix.length);
    const directory = end >= 0;
    const first = name.slice(prefix.length, directory ? end : undefined);
    const bytes = directory ? 0 : node.bytes;
    const modifiedMs = Math.max(entries.get(first)?.modifiedMs ?? 0, node.modifiedMs);
    entries.set(first, { name: first, directory, bytes, modifiedMs });
  }
  return [...entries.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

function countFreeBytes({ fileSystem }: Place): number {
  return Math.max(0, fileSystem.capacityBytes - fileSystem.usedBytes - fileSystem.extraBytes('/'));
}

function measureTree(place: Place) {
  const nodes = nodesBelow(place);
  const logBytes = place.fileSystem.extraBytes(place.path);
  return {
    bytes: nodes.reduce((sum, [, node]) => sum + node.bytes, 0) + logBytes,
    files: nodes.length,
  };
}

export function requireOutsideRoots(fileSystems: ModelFileSystems, { fileSystem, path }: Place): void {
  const uri = fileSystem.uri + (path === '/' ? '' : path);
  for (const root of fileSystems.hbaseRoots) {
    if (uri === root || uri.startsWith(`${root}/`) || root.startsWith(`${uri}/`)) {
      throw new Failure('internal', `refuses to move or remove ${uri}: it is inside, or holds, the HBase root ${root}`);
    }
  }
}

function moveTree(fileSystems: ModelFileSystems, from: Place, to: Place): boolean {
  if (from.fileSystem !== to.fileSystem) throw new Failure('internal', `${to.path} is on another file system`);
  requireOutsideRoots(fileSystems, from);
  requireOutsideRoots(fileSystems, to);
  const moved = nodesBelow(from);
  if (moved.length === 0) return false;
  if (nodesBelow(to).length > 0) throw new Failure('hdfs.failed', `${to.path} already exists`);
  for (const [name, node] of moved) {
    from.fileSystem.nodes.delete(name);
    to.fileSystem.nodes.set(to.path + name.slice(from.path.length), node);
  }
  return true;
}

function removeTree(place: Place, recursive: boolean): boolean {
  const below = nodesBelow(place);
  if (below.some(([name]) => name !== place.path) && !recursive) {
    throw new Failure('hdfs.failed', `${place.path} is not empty`);
  }
  for (const [name] of below) place.fileSystem.nodes.delete(name);
  return below.length > 0;
}
