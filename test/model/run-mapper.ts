import type { MapperWork } from '../../activities/jobs/jobs.ts';
import type { CellData } from '../../activities/hbase/cluster.ts';
import { formatOutcomes } from '../../activities/hbase/copier-verbs.ts';
import { digestFiles } from './backup-roots.ts';
import { runCopier } from './copier.ts';
import type { ProcessHandle } from './jobs.ts';
import type { ProgramWorld } from './programs.ts';
import { toSketch } from './row-sketch.ts';
import { readCells, requireReadable } from './row-verbs.ts';
import { digestOf } from './rows.ts';
import type { WalEntry } from './state.ts';
import { decodeRange } from './store-files.ts';
import { replayChain, replayLater } from './wal-replay.ts';

type Row = [row: string, cells: CellData[]];

/** `publish` leaves a file beside that of the task. */
type MapperWorld = ProgramWorld & {
  name: string;
  folder: string;
  later: WalEntry[];
  publish(name: string, text: string): Promise<unknown>;
};

/** What a mapper writes for a task, by the words of the task. */
type ModelMapper = (world: MapperWorld, own: Record<string, string>, words: string[]) => string | Promise<string>;

const MAPPERS: Record<MapperWork['mapper'] | 'CheckedCopies', ModelMapper> = {
  RangeDigests: digestRange,
  FileDigests: digestPaths,
  'files.StoreRangeDigests': digestStoreRange,
  WalCopies: copyOne,
  'proof.WalSummaries': summarizeChain,
  'copier.CopierLane': copyLane,
  'replay.WalChain': replayChain,
  // Only the steps of releases up to 0.6.0 run this one.
  CheckedCopies: copyChecked,
  StoreFileCopies: copyStoreFile,
};

/** What `mapper_job.rb` does: a file for each task that has none, written whole. */
export async function runMapper(
  world: ProgramWorld,
  handle: ProcessHandle,
  { mapper, folder, own, tasks, reducer }: MapperWork,
): Promise<number> {
  const later: WalEntry[] = [];
  for (const { name, words } of tasks) {
    const path = `${folder}/${name}`;
    if (reducer === undefined && (await world.cluster.files.read(path)) !== undefined) continue;
    do await handle.sleep(world.state.random.between(200, 2_000));
    while (world.state.traits.yarnIsFull);
    const publish = (file: string, text: string) => world.cluster.files.create(`${folder}/${file}`, text);
    await publish(name, await MAPPERS[mapper]({ ...world, name, folder, later, publish }, own, words));
  }
  replayLater(world, later);
  return 0;
}

async function copyOne({ cluster }: ProgramWorld, own: Record<string, string>, words: string[]): Promise<string> {
  const [from = '', toUri = '', draftsUri = '', bytes] = words;
  return JSON.stringify(
    await cluster.copyWal({ from, toUri, draftsUri, bytes: Number(bytes), tables: own['tables']?.split(',') }),
  );
}

async function copyLane(world: MapperWorld, own: Record<string, string>, parts: string[]): Promise<string> {
  const { cluster, folder, publish } = world;
  for (const part of parts) {
    if ((await cluster.files.read(`${folder}/${part}.out`)) !== undefined) continue;
    const lines = (await cluster.files.read(`${folder}/${part}`)).split('\n').slice(0, -1);
    const files = lines
      .map((line) => line.split('\t'))
      .map(([path, bytes, sha256]) => ({ path, bytes: Number(bytes), sha256: sha256 || undefined }));
    await publish(`${part}.out`, formatOutcomes(await runCopier(world, own as never, files)));
  }
  return '';
}

async function copyChecked({ cluster }: ProgramWorld, _own: unknown, words: string[]): Promise<string> {
  for (let at = 0; at < words.length; at += 4) {
    const [from, toUri, bytes, sha256] = words.slice(at);
    if ((await cluster.copyFile({ from, toUri, bytes: Number(bytes) })).sha256 !== sha256) return String(at / 4);
  }
  return '';
}

function copyStoreFile({ state, fileSystems }: ProgramWorld, own: Record<string, string>, [path]: string[]): string {
  const [from, to] = [own['from'], own['to']].map((root) =>
    fileSystems.locate(state.fileSystem.uri, `${root}/${path}`),
  );
  const node = from.fileSystem.nodes.get(from.path);
  if (node === undefined || node.isLost || to.fileSystem.nodes.has(to.path)) return '0';
  to.fileSystem.nodes.set(to.path, structuredClone(node));
  return String(node.bytes);
}

async function summarizeChain({ cluster, publish }: MapperWorld, own: Record<string, string>, words: string[]) {
  const summed = own['summed'].split(',').map((told) => {
    const [table, fromMs, untilMs, ...leftOut] = told.split(' ');
    return { table, listedFromMs: Number(fromMs), listedUntilMs: Number(untilMs), leftOut: leftOut.map(fromHex) };
  });
  const [windowMs, skewMs, sampleOneIn] = own['order']?.split(' ').map(Number) ?? [];
  const asked = {
    tables: own['tables'].split(','),
    sinceMs: Number(own['since']),
    futureFromMs: Number(own['future']),
    counted: { sourceId: own['source'], leftOut: own['left-out']?.split(',') ?? [] },
  };
  let tail: string | undefined;
  for (let at = 0; at < words.length; at += 4) {
    const [file, uri, bytes, startedMs] = words.slice(at);
    const order = own['order'] ? { windowMs, skewMs, sampleOneIn, startedMs: Number(startedMs), tail } : undefined;
    const sums = { salt: own['salt'], tables: summed, isClosed: true, order };
    const wal = { uri, bytes: Number(bytes), fromEntry: 0, limit: 100_000 };
    const page = await cluster.readWalRows({ ...asked, ...wal, sums, withIds: true });
    if (page.nextEntry === undefined) await publish(file, JSON.stringify(page));
    ({ tail } = page);
  }
  return '';
}

async function digestRange(
  { state, name: task, publish }: MapperWorld,
  { table: name = '', until = 'Infinity', from = '', expiring: told, versions }: Record<string, string>,
  [startRow = '', stopRow = '']: string[],
): Promise<string> {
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
  await publish(
    `${task}.sketch`,
    toSketch(
      rows.map((row) => [row[0], digestOf([row])]),
      8,
    ),
  );
  return toChunks(rows).map(toLine).join('');
}

async function digestStoreRange(
  { state, name, publish }: MapperWorld,
  _own: unknown,
  words: string[],
): Promise<string> {
  const files = decodeRange(state, words);
  for (const [suffix, text] of files.slice(0, -1)) await publish(name + suffix, text);
  return files.at(-1)![1];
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
  return `${rows.at(-1)![0]} ${rows.length} ${cells} ${cells * 40} rows:${digestOf(rows)}\n`;
}
