import type { CompareFilesInput } from '../../../../workflows/contract/backup/restore.ts';
import { describeWrong, listWrong } from '../../../backup/copier/outcomes.ts';
import { readFiles } from '../../../backup/copier/read-files.ts';
import { toContentAudit, toDamaged } from '../../../backup/catalogue/record-damage.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';

/**
 * Checks the imported files by their blocks' checksums and the backup's digests. If a file differs, its original in the backup root is read
 * too, to find out whether the import or the backup is at fault. Only in the second case is the backup recorded as
 * damaged, which makes every restore refuse it.
 */
export const compareFiles = defineActivity({
  name: 'compareFiles',
  on: ({ run }) => run.source,
  plan: ({ table: { table } }) => ({
    command: `read every file of ${table} that was imported`,
    undo: 'none needed: it only reads',
    doneWhen: 'each has sound blocks, and the digest that the backup has recorded',
  }),
  run: compare,
});

async function compare({ run, root, backupId, table }: CompareFilesInput, world: StepWorld) {
  const { deps } = world;
  const { from } = table;
  const cluster = await deps.cluster(run.source);
  const catalogue = await openCatalogue(deps, { cluster: run.source, rootUri: root.uri });
  const { files } = await catalogue.readTableFiles(backupId, from);
  const name = `compareFiles/${table.snapshot}` as const;
  const changed = listWrong(files, await readFiles({ run, cluster, name, files }, world));
  const [first] = changed;
  if (first === undefined) return { files: files.length };
  const paths = new Set(changed.map(({ path }) => path));
  const inRoot = { rootUri: root.uri, files: files.filter(({ path }) => paths.has(path)) };
  const damaged = listWrong(files, await readFiles({ run, cluster, name: `${name}-in-root`, ...inRoot }, world));
  if (damaged.length === 0) {
    const message = `The copy of ${from} on ${run.source} differs from backup ${backupId}: ${describeWrong(first)}.`;
    throw new Failure('restore.differs', message, { cluster: run.source, table: from });
  }
  const found = toContentAudit(
    run,
    damaged.map((file) => `${from}: ${describeWrong(file)}`),
    deps.nowMs(),
  );
  throw await toDamaged(catalogue, { backupId, tables: [from], found, root });
}
