/** Turns what the copier has found in the files of one table into the table's failure, and records damage (H43). */
import type { TableToCopy } from '../../../workflows/contract/backup/back-up.ts';
import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { FileOutcome } from '../../hbase/copier-verbs.ts';
import { getStorageKind } from '../../inventory/storage-uri.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { recordDamage, toContentAudit, toDamaged } from '../catalogue/record-damage.ts';
import { describeWrong, isDamaged } from './outcomes.ts';
import type { RootCopying, RootFiles } from './root-files.ts';

const PROBED_AT_ONCE = 1_000;

interface JudgedTable extends TableToCopy, RootFiles {
  wrong: readonly FileOutcome[];
}

export async function requireRightCopy(copying: RootCopying, judged: JudgedTable, world: StepWorld): Promise<void> {
  const { input, catalogue, original } = copying;
  const { run, root, backupId, copyOf } = input;
  const { table, knownBy, known, wrong } = judged;
  const toAudit = (files: readonly FileOutcome[]) =>
    toContentAudit(
      run,
      files.map((file) => `${table}: ${describeWrong(file)}`),
      world.deps.nowMs(),
    );
  const inRoot = wrong.filter(
    ({ state, path }) => ['different', 'both-damaged'].includes(state) && known.byPath.has(path),
  );
  if (knownBy !== undefined && inRoot.length > 0) await recordDamage(catalogue, knownBy, toAudit(inRoot));
  const damaged = wrong.filter(isDamaged);
  if (original && copyOf && damaged.length > 0)
    throw await toDamaged(original, { backupId, tables: [table], found: toAudit(damaged), root: copyOf.from });

  const first = damaged[0] ?? wrong[0];
  if (first === undefined) return requireReadable(copying, judged);
  const more = wrong.length === 1 ? '' : ` (and ${wrong.length - 1} more)`;
  const place = { cluster: run.source, table };
  if (first.state === 'failed')
    throw new Failure(
      'job.failed',
      `${table}: ${first.path}${more} was not copied to ${root.uri}: ${first.detail}`,
      place,
    );
  if (isDamaged(first)) {
    const advice = `A copy in ${root.uri} may be the last good one: leave it there. Start the DataNodes that are missing, or restore the table from a backup.`;
    throw new Failure('backup.failed', `${table}: on ${run.source}, ${describeWrong(first)}${more}. ${advice}`, place);
  }
  const advice = `Move what differs out of ${root.uri}, and ${copyOf ? 'copy' : 'back up'} again.`;
  const message = `${table}: ${root.uri}/${first.path} differs from the file of ${copyOf?.from.name ?? run.source}${more}. ${advice}`;
  throw new Failure('backup.damaged', message, place);
}

/**
 * Checks that the files of earlier backups are readable. A bucket's lifecycle rule may have moved them to an archive
 * class, where listings still show their length (HB164).
 */
async function requireReadable(
  { input: { root }, cluster }: RootCopying,
  { table, shared }: Pick<TableToCopy, 'table'> & { shared: readonly BackedUpFile[] },
): Promise<void> {
  if (getStorageKind(root.uri) !== 'objects') return;
  for (let done = 0; done < shared.length; done += PROBED_AT_ONCE) {
    const paths = shared.slice(done, done + PROBED_AT_ONCE).map(({ path }) => path);
    const [first] = await cluster.findUnreadable({ rootUri: root.uri, paths });
    if (first === undefined) continue;
    const message = `${table}: ${root.uri}/${first.path} is in an archive class and cannot be read, so this backup could not be restored. Remove the rule that archives objects of the root, and bring them back; or back up into another root. The storage says: ${first.why}`;
    throw new Failure('backup.failed', message, { table });
  }
}
