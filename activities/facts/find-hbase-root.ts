import { isAnswer } from '../../workflows/contract/failure.ts';
import type { FileStore } from '../hbase/cluster.ts';
import { isInside } from '../inventory/storage-uri.ts';
import { HBASE_ID_FILE } from './seen-root.ts';

/**
 * Finds a root directory of HBase that is this folder, lies around it, or lies inside it at the path of `rootDir`. The file
 * system is asked, since one place has many spellings: a host by name or by address, a port or none, a nameservice.
 */
export async function findHBaseRoot(
  files: FileStore,
  { uri, rootDir = uri }: { uri: string; rootDir?: string },
): Promise<string | undefined> {
  const { fileSystem, path } = splitUri(uri);
  const names = path.split('/').filter((name) => name !== '');
  const around = Array.from({ length: names.length + 1 }, (_, depth) =>
    [fileSystem, ...names.slice(0, depth)].join('/'),
  );
  const rootPath = splitUri(rootDir).path;
  const candidates = [...new Set([...around, ...(isInside(rootPath, path) ? [`${fileSystem}${rootPath}`] : [])])];
  const found = await Promise.all(candidates.map((folder) => isHBaseRoot(files, folder)));
  return candidates[found.indexOf(true)];
}

function splitUri(uri: string): { fileSystem: string; path: string } {
  const [, fileSystem = '', path = ''] = /^([^/]*(?:\/\/[^/]*)?)(.*)$/.exec(uri) ?? [];
  return { fileSystem, path };
}

/** A user may have rights to one folder of a bucket and to nothing above it, and then writes into no root of HBase there. */
async function isHBaseRoot(files: FileStore, folder: string): Promise<boolean> {
  try {
    return (await files.read(`${folder}/${HBASE_ID_FILE}`)) !== undefined;
  } catch (error) {
    if (!isAnswer(error)) throw error;
    return false;
  }
}
