import { ownName } from '../names/own-names.ts';
import { type KeptPlace, refuse, refuseOpenRun, type Removal } from './removal.ts';
import { plural } from '../../workflows/contract/quantities.ts';
import { listLastingFolders } from '../run-record/record-paths.ts';

/**
 * Checks whether a kept folder may be removed: a staging folder, or an export of writes that are in no
 * table. The agent itself refuses any path in or above an HBase root (H21).
 */
export async function checkKeptFolder(place: KeptPlace, folder: string): Promise<Removal> {
  const { cluster, records, runId } = place;
  const record = records.of(runId);
  const isExport = listLastingFolders(record, runId).includes(folder);
  const parts = folder.split('/');
  if (!isExport && (!parts.includes(ownName(runId)) || parts.includes('..')))
    return refuse(`it is not a folder of run ${runId}`);
  const { files } = await cluster.files.measure(folder);
  if (files === 0) return { state: 'gone' };
  if (await record.exists()) return refuseOpenRun(place);
  const failback = (await records.list()).find(({ plan }) => plan?.unshippedFolder === folder);
  if (failback !== undefined) return refuse(`the failback of ${failback.workflowId} reads it. Wait for its end`);
  const doubt = isExport
    ? 'it holds acknowledged writes that may be in no table, unless you have applied them'
    : 'the run has not marked it as its own, so it may hold files of others';
  const remove = (): Promise<boolean> => cluster.files.remove(folder, { recursive: true });
  return { state: 'removable', action: `remove its ${plural(files, 'file')}`, doubt, remove };
}
