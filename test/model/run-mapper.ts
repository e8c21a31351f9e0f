import type { MapperWork } from '../../activities/jobs/jobs.ts';
import type { CellData } from '../../activities/hbase/cluster.ts';
import { digestFiles } from './backup-roots.ts';
import type { ProcessHandle } from './jobs.ts';
import type { ProgramWorld } from './programs.ts';
import { readCells, requireReadable } from './row-verbs.ts';
import { digestOf } from './rows.ts';

type Row = [row: string, cells: CellData[]];

/** What a mapper writes for a task, by the words of the task. */
type ModelMapper = (world: ProgramWorld, own: Record<string, string>, words: string[]) => string | Promise<string>;

const MAPPERS: Record<MapperWork['mapper'], ModelMapper> = {
  RangeDigests: digestRange,
  FileDigests: digestPaths,
  WalCopies: copyOne,
};

/** What `mapper_job.rb` does: a file for each task that has none, written whole. */
export async function runMapper(
  world: ProgramWorld,
  handle: ProcessHandle,
  { mapper, folder, own, tasks }: MapperWork,
): Promise<number> {
  for (const { name, words } of tasks) {
    const path = `${folder}/${name}`;
    if ((await world.cluster.files.read(path)) !== undefined) continue;
    do await handle.sleep(world.state.random.between(200, 2_000));
    while (world.state.traits.yarnIsFull);
    await world.cluster.files.create(path, await MAPPERS[mapper](world, own, words));
  }
  return 0;
}

async function copyOne({ cluster }: ProgramWorld, _own: unknown, words: string[]): Promise<string> {
  const [from = '', toUri = '', draftsUri = '', bytes] = words;
  return JSON.stringify(await cluster.copyWal({ from, toUri, draftsUri, bytes: Number(bytes) }));
}

function digestRange(
  { state }: ProgramWorld,
  { table: name = '', until = 'Infinity', from = '', expiring: told, versions }: Record<string, string>,
  [startRow = '', stopRow = '']: string[],
): string {
  const bounds = from.split(',').map((bound) => bound.split(' '));
  const ignoreBeforeMs = Object.fromEntries(bounds.map(([family = '', ms]) => [fromHex(family), Number(ms)]));
  const rules = told?.split(',').map((rule) => rule.split(' ')) ?? [];
  const expiring = Object.fromEntries(
    rules.map(([family = '', ms, least]) => [fromHex(family), { beforeMs: Number(ms), minVersions: Number(least) }]),
  );
  const table = requireReadable(state, name);
  const rows = table.rows.keys(startRow, stopRow).flatMap((row): Row[] => {
    const bounds = { ignoreBeforeMs, expiring, beforeMs: Number(until), versions: Number(versions ?? Infinity) };
    const cells = readCells(state, table, row, bounds);
    return cells.length === 0 ? [] : [[row, cells]];
  });
  return toChunks(rows).map(toLine).join('');
}

const fromHex = (text: string): string => Buffer.from(text, 'hex').toString();

function digestPaths(world: ProgramWorld, { root }: Record<string, string>, paths: string[]): string {
  const read = digestFiles(world, { rootUri: root, paths });
  return read.map(({ path, bytes, sha256 = '-' }) => `${bytes} ${sha256} ${path}\n`).join('');
}

/** As there, the key decides whether a chunk ends at a row; here at one of four. */
function toChunks(rows: readonly Row[]): Row[][] {
  const chunks: Row[][] = [];
  let open: Row[] = [];
  for (const row of rows) {
    open.push(row);
    if (!/[048c]$/.test(row[0])) continue;
    chunks.push(open);
    open = [];
  }
  return open.length === 0 ? chunks : [...chunks, open];
}

function toLine(rows: Row[]): string {
  const cells = rows.reduce((sum, [, ofRow]) => sum + ofRow.length, 0);
  return `${rows.at(-1)![0]} ${rows.length} ${cells} ${cells * 40} ${digestOf(rows)}\n`;
}
