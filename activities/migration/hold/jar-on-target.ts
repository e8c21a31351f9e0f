/** A descriptor names the jar without a NameNode. So a copy of it on the target names that path there, and must find a jar (HB179). */
import type { HBaseCluster } from '../../hbase/cluster.ts';
import { isInside } from '../../inventory/storage-uri.ts';
import { HOLD_JAR } from '../../run-record/record-paths.ts';
import { type StateFacts, toStateUri } from '../../run-record/state-folder.ts';
import { type Hold, toServerPath } from './orders.ts';

/** A run writes only into the state folder. Servers look for the jar on the file system of their root directory. */
export function canPlaceJarOnTarget(sourceFolder: string, target: StateFacts): boolean {
  const nameNode = /^hdfs:\/\/[^/]*/.exec(target.rootDir)?.[0];
  return nameNode !== undefined && isInside(`${nameNode}${toServerPath(sourceFolder)}`, toStateUri(target));
}

/** A jar that is there stays as it is, since the redirect that a rollback leads back through may be running it. */
export async function placeJarOnTarget({ folder }: Hold, target: HBaseCluster): Promise<void> {
  if (!canPlaceJarOnTarget(folder, await target.readFacts())) return;
  const entries = await target.files.list(folder);
  if (!entries.some(({ name }) => name === HOLD_JAR)) await target.placeHoldJar(folder);
}
