import { toQuotedKey } from '../../../../workflows/contract/printed-key.ts';
import type { BackedUpFamily, BackedUpTable, BackupFiles } from '../../../../workflows/contract/backup/record.ts';
import type { CompareScratchInput, DrilledTable } from '../../../../workflows/contract/backup/drill.ts';
import { defineActivity, type StepWorld } from '../../../step/define-step.ts';
import { Failure } from '../../../../workflows/contract/failure.ts';
import type { SnapshotDescription, SnapshotFile } from '../../../hbase/backup-verbs.ts';
import type { FamilyDescription, HBaseCluster, RegionInfo } from '../../../hbase/cluster.ts';
import { describeWrong, listWrong } from '../../../backup/copier/outcomes.ts';
import { readFiles } from '../../../backup/copier/read-files.ts';
import { digestContent } from '../../../comparing/content-digest.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import type { ContentDigest } from '../../../../workflows/contract/comparing/compare-tables.ts';
import { plural } from '../../../../workflows/contract/quantities.ts';

/** The maximum number of differences of one kind that are reported. */
const MAX_REPORTED = 5;

export const compareScratch = defineActivity({
  name: 'compareScratch',
  on: ({ run }) => run.source,
  plan: ({ table: { table } }) => ({
    command: `read schema, regions and cells of ${table}`,
    undo: 'none needed: it only reads',
    doneWhen: 'both are equal; a difference is recorded too',
  }),
  run: compare,
});

async function compare(input: CompareScratchInput, world: StepWorld): Promise<DrilledTable> {
  const { run, root, backupId, table, content } = input;
  const cluster = await world.deps.cluster(run.source);
  const catalogue = await openCatalogue(world.deps, { cluster: run.source, rootUri: root.uri });
  const { record } = await catalogue.readOne(backupId);
  const recorded = record.tables.find((one) => one.table === table.from);
  if (!recorded) throw new Failure('backup.damaged', `Backup ${backupId} has no table ${table.from}.`);
  const list = await catalogue.readFiles(record, recorded);
  const files = input.areFilesRead ? [] : list.files;
  const changed = listWrong(
    files,
    await readFiles({ run, cluster, name: `compareScratch/${table.snapshot}`, files }, world),
  );
  const found = await digest(input, { cluster, recorded }, world);
  // A backup made by 0.1.0 has no digests of its files, but one of all its cells. Only that digest shows whether a file
  // has changed since the backup. It cannot be compared if the drill reads only a sample of the regions.
  const backedUp = table.everyNthRegion === undefined ? recorded.content : undefined;
  return {
    rows: found.rows,
    cells: found.cells,
    ...(table.everyNthRegion === undefined ? {} : { everyNthRegion: table.everyNthRegion }),
    differences: [
      ...(await compareBoth(input, { cluster, recorded })),
      ...compareRegions(recorded.regions, await cluster.listRegions(table.table)),
      ...compareFiles(list, (await cluster.listSnapshotFiles({ name: table.snapshot })) ?? []),
      ...changed.slice(0, MAX_REPORTED).map(describeWrong),
      ...compareContent(content, found),
      ...(backedUp === undefined ? [] : compareContent(backedUp, content).map((what) => `in the root, ${what}`)),
    ].map((what) => `${table.from}: ${what}`),
  };
}

interface ScratchFacts {
  cluster: HBaseCluster;
  recorded: BackedUpTable;
}

/** Digests the key ranges recorded at backup time, so the scratch table's region boundaries do not matter. */
function digest(
  { table: { table, everyNthRegion } }: CompareScratchInput,
  { cluster, recorded }: ScratchFacts,
  { ctx }: StepWorld,
): Promise<ContentDigest> {
  let done = 0;
  const onRows = (rows: number): void => {
    done += rows;
    ctx.progress({ phase: 'comparing', table, done, unit: 'rows' });
  };
  return digestContent({ ranges: recorded.regions, everyNthRegion, onRows }, (page) => {
    ctx.signal.throwIfAborted();
    return cluster.digestRange({ ...page, table });
  });
}

/**
 * Compares the backup's recorded schema with that of the imported snapshot. The scratch table cannot serve for this,
 * since the drill has altered it. The scratch table's families are compared too, since they show what HBase really
 * opened.
 */
async function compareBoth(
  { table: { table, snapshot } }: CompareScratchInput,
  { cluster, recorded }: ScratchFacts,
): Promise<string[]> {
  const [imported, scratch] = await Promise.all([
    cluster.describeSnapshot({ name: snapshot }),
    cluster.readTable(table),
  ]);
  return [...compareSchema(recorded, imported), ...compareFamilies(recorded.families, scratch?.families ?? [])];
}

function compareFamilies(recorded: BackedUpFamily[], found: FamilyDescription[]): string[] {
  const there = new Map(found.map((family) => [family.name, family]));
  return recorded.flatMap((family) => {
    const now = there.get(family.name);
    if (!now) return [`family ${family.name} did not open`];
    return (['maxVersions', 'compression', 'dataBlockEncoding'] as const)
      .filter((key) => now[key] !== family[key])
      .map((key) => `family ${family.name} opened with ${key} ${now[key]} instead of ${family[key]}`);
  });
}

/** Every recorded region boundary must exist. Extra ones are fine, since HBase may have split a region. */
function compareRegions(recorded: BackedUpTable['regions'], found: RegionInfo[]): string[] {
  const starts = new Set(found.map(({ startKey }) => startKey));
  const missing = recorded.filter(({ startKey }) => !starts.has(startKey));
  return missing.slice(0, MAX_REPORTED).map(({ startKey }) => `no region starts at ${toQuotedKey(startKey)}`);
}

function compareFiles({ files }: BackupFiles, found: SnapshotFile[]): string[] {
  const there = new Map(found.map((file) => [file.path, file]));
  const wrong = files.filter(({ path, bytes }) => {
    const file = there.get(path);
    return !file || file.missing || file.bytes !== bytes;
  });
  return [
    ...wrong.slice(0, MAX_REPORTED).map(({ path }) => `${path} is missing or of another length`),
    ...(found.length === files.length ? [] : [`${plural(found.length, 'file')} instead of ${files.length}`]),
  ];
}

function compareContent(recorded: ContentDigest, found: ContentDigest): string[] {
  if (recorded.rows !== found.rows) return [`${plural(found.rows, 'row')} instead of ${recorded.rows}`];
  if (recorded.cells !== found.cells) return [`${plural(found.cells, 'cell')} instead of ${recorded.cells}`];
  return recorded.digest === found.digest
    ? []
    : [`the content of the ${plural(found.cells, 'cell')} differs from the backup`];
}

type Attributes = Record<string, string>;

/**
 * Lists how an imported manifest's schema differs from the record. Other HBase versions add attributes with their own
 * defaults (HB35), so if the digests differ, only the recorded attributes must match. Pure.
 */
export function compareSchema(recorded: BackedUpTable, imported: SnapshotDescription | undefined): string[] {
  if (!imported) return ['its manifest is gone'];
  if (imported.schemaDigest === recorded.schemaDigest) return [];
  const families = new Map(imported.families.map((family) => [family.name, family.attributes]));
  const extra = imported.families.filter(({ name }) => !recorded.families.some((family) => family.name === name));
  return [
    ...compareAttributes('the table', recorded.attributes, imported.attributes),
    ...extra.map(({ name }) => `family ${name} was not recorded`),
    ...recorded.families.flatMap(({ name, attributes }) => {
      const found = families.get(name);
      return found ? compareAttributes(`family ${name}`, attributes, found) : [`family ${name} is missing`];
    }),
  ];
}

function compareAttributes(what: string, recorded: Attributes, found: Attributes): string[] {
  return Object.entries(recorded)
    .filter(([key, value]) => found[key]?.toLowerCase() !== value.toLowerCase())
    .map(([key, value]) => `${what} has ${key} ${found[key] ?? 'not set'} instead of ${value}`);
}
