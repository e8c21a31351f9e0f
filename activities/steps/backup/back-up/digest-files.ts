import type { DigestFilesInput } from '../../../../workflows/contract/backup/back-up.ts';
import type { BackedUpTable } from '../../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import { sumBytes } from '../../../backup/copier/divide-files.ts';
import { describeWrong, listWrong, withDigests } from '../../../backup/copier/outcomes.ts';
import { readFiles } from '../../../backup/copier/read-files.ts';
import { copyOneTable } from '../../../backup/copier/table-by-table.ts';
import { listExported } from '../../../backup/roots/list-exported.ts';
import { noteAdoption } from '../../../backup/roots/note-adoption.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';

const MAPPERS = 16;

/** Gives each file of an adopted export a digest. For any other export, it is the old side of the patch `one-copier`. */
export const digestFiles = defineActivity({
  name: 'digestFiles',
  on: ({ run }) => run.source,
  plan: ({ root }) => ({
    command: `read each file of the snapshot in ${root.uri}`,
    undo: 'none needed: the digests go with the unfinished backup',
    doneWhen: 'every file has sound blocks and a digest',
  }),
  run: async (input, world) => {
    if (input.isAdopted) return digestAdopted(input, world);
    const { run, root, backupId, table, snapshot, knownBy, copyOf } = input;
    const copy = { run, root, backupId, tables: [{ table, snapshot, knownBy }], copyOf: copyOf && { from: copyOf } };
    return (await copyOneTable({ ...copy, mappers: MAPPERS, bandwidthMb: 0 }, world)).read;
  },
});

async function digestAdopted(input: DigestFilesInput, world: StepWorld): Promise<Required<BackedUpTable>['read']> {
  const { run, table, snapshot, root, backupId: id } = input;
  await noteAdoption(input, world);
  const cluster = await world.deps.cluster(run.source);
  const files = (await listExported(cluster, { root, snapshot, table })).map(({ path, bytes }) => ({ path, bytes }));
  const outcomes = await readFiles({ cluster, run, name: `digestFiles/${snapshot}`, rootUri: root.uri, files }, world);
  const [wrong] = listWrong(files, outcomes);
  if (wrong) throw new Failure('backup.damaged', `${table}: in ${root.uri}, ${describeWrong(wrong)}.`, { table });
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: root.uri });
  await catalogue.addDigests({ id, table }, withDigests(files, outcomes));
  return { files: files.length, bytes: sumBytes(files) };
}
