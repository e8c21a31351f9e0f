import type { CopyRoute, FileOutcome } from '../../activities/hbase/copier-verbs.ts';
import type { BackedUpFile } from '../../workflows/contract/backup/record.ts';
import { digestNode, type FileNode, requireRoom } from './files.ts';
import type { SnapshotWorld } from './snapshots.ts';
import { pause } from './state.ts';

/** What `Copier.java` does. The model keeps a cluster's files in its archive, and `isLive` stands for a table's own folder. */
export async function runCopier(world: SnapshotWorld, route: CopyRoute, files: readonly BackedUpFile[]) {
  const outcomes: FileOutcome[] = [];
  for (const file of files) {
    await pause(world.state, [5, 100]);
    const [state, detail] = handle(world, route, file);
    outcomes.push({ path: file.path, state, detail });
  }
  return outcomes;
}

type Told = [FileOutcome['state'], string];

function handle({ state, fileSystems }: SnapshotWorld, route: CopyRoute, file: BackedUpFile): Told {
  const locate = (root: string) => fileSystems.locate(state.fileSystem.uri, `${root}/${file.path}`);
  const from = locate(route.from);
  const original = from.fileSystem.nodes.get(from.path);
  const flaw = findFlaw(original, file, route);
  const to = route.to === undefined ? undefined : locate(route.to);
  const there = to?.fileSystem.nodes.get(to.path);
  const flawThere = findFlaw(there, file, route);
  const isProven = file.sha256 !== undefined || route.live === 'to';
  if (there?.isArchived) return ['failed', 'InvalidObjectState'];
  if (flawThere === undefined && isProven && !route.readsOriginals) return ['present', digestNode(there)];
  if (original?.isArchived) return ['failed', 'InvalidObjectState'];
  if (flaw !== undefined) return [there && flawThere ? 'both-damaged' : 'damaged', flaw];
  const sha256 = digestNode(original);
  if (to === undefined) return ['present', sha256];
  if (flawThere === undefined)
    return digestNode(there) === sha256 ? ['present', sha256] : ['different', 'differs from its original'];
  if (there?.isLive && !route.repairs) return ['shadowed', flawThere];
  try {
    requireRoom(to);
  } catch (error) {
    return ['failed', (error as Error).message];
  }
  const { isLive: _wasLive, ...copy } = structuredClone(original);
  to.fileSystem.nodes.set(to.path, { ...copy, modifiedMs: state.clock.nowMs() });
  return [there ? 'replaced' : 'copied', sha256];
}

function findFlaw(node: FileNode | undefined, { bytes, sha256 }: BackedUpFile, route: CopyRoute): string | undefined {
  if (node === undefined) return 'is missing';
  if (node.isLost) return 'cannot be read';
  if (node.bytes !== bytes) return `has ${node.bytes} bytes instead of ${bytes}`;
  if (route.skipsContent) return undefined;
  if (sha256 !== undefined && sha256 !== digestNode(node)) return 'does not hold what was recorded';
  return node.isRotten ? 'has a damaged block at byte 0' : undefined;
}
