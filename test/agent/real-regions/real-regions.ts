/** The compare by files, with the shipped Ruby and Java, over two tables of real regions in one JVM. */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { toBounds } from '../../../activities/comparing/comparison.ts';
import { digestOf } from '../../../activities/digest.ts';
import { JRUBY } from '../../../activities/hbase/jruby.ts';
import { createStoreFileVerbs } from '../../../activities/hbase/real-cluster.ts';
import { createCall } from '../../../activities/hbase/verbs.ts';
import { compareByFiles } from '../../../activities/migration/proof/files/compare-by-files.ts';
import { installHBase } from '../../../sandbox/hbase/install.ts';
import { JVM_LIGHT, JVM_OPENS } from '../../../sandbox/hbase/jvm.ts';
import { getLogging } from '../../../sandbox/hbase/logging-conf.ts';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { openShellProcess, ShellError } from '../../e2e/plain-client.ts';
import { createPlainContext } from '../../support/plain-context.ts';
import { writeAgent } from '../../support/write-agent.ts';

const FOREVER_SECONDS = 2 ** 31 - 1;
const toHex = (text) => Buffer.from(text).toString('hex');
const fromHex = (hex) => Buffer.from(hex, 'hex').toString();

/** A cell as Regions.java takes it. */
export function cell(row, time, { type = 'Put', family = 'd', qualifier = 'q', value = 'v', ttlMs = '' } = {}) {
  const isPut = type === 'Put';
  return [type, row, family, type.startsWith('DeleteFamily') ? '' : qualifier, time, isPut ? value : '', ttlMs].join(
    ',',
  );
}

export async function startRealRegions(line) {
  const { java, jruby, jars } = await installHBase(line);
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-real-regions-'));
  for (const [name, content] of Object.entries(getLogging())) await writeFile(path.join(folder, name), content);
  const classPath = [folder, jruby, ...jars].join(':');
  const source = path.join(import.meta.dirname, 'Regions.java');
  const compile = [
    java.javac,
    '-J-XX:TieredStopAtLevel=1',
    '-proc:none',
    '-cp',
    jars.join(':'),
    '-d',
    folder,
    source,
  ] as const;
  await runProgramOrFail(compile, { timeoutMs: 300_000 });
  const script = [...JRUBY, path.join(import.meta.dirname, 'serve.rb'), await writeAgent(folder), folder];
  const shell = openShellProcess([java.java, ...JVM_LIGHT, ...JVM_OPENS, '-cp', classPath, ...script]);
  const toSide =
    (side) =>
    async (name, ...args) =>
      JSON.parse(await shell.run(JSON.stringify([side, name, args])), (_key, value) => value ?? undefined)[0];
  const sides = { source: toSide(0), target: toSide(1) };
  let compares = 0;
  return {
    ...sides,
    /** Gives the target a clone of the source's table. */
    async copy({ isOffline = false } = {}) {
      const snapshot = `copy${(compares += 1)}`;
      await sides.source('snapshot', snapshot, isOffline);
      await sides.target('cloneFrom', snapshot);
    },
    folder,
    both: (name, ...args) => Promise.all([sides.source(name, ...args), sides.target(name, ...args)]),
    compare: (table, options = {}) => compare({ sides, folder, table, step: (compares += 1), ...options }),
    async [Symbol.asyncDispose]() {
      await shell[Symbol.asyncDispose]();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/**
 * @param ttl seconds and MIN_VERSIONS of the family d, if it has a TTL.
 * @param adjust may replace verbs of a side.
 * @returns `different` by a whole scan of both tables, and `found` by the product.
 */
async function compare({
  sides,
  folder,
  table,
  step,
  ttl,
  repeatedSinceMs,
  provenUntilMs = Date.now(),
  adjust = () => ({}),
}) {
  const logged = [];
  let sleptMs = 0;
  const [source, target] = await Promise.all(
    ['source', 'target'].map(async (name) => {
      const cluster = await createCluster({ name, ask: sides[name], folder });
      return { ...cluster, ...adjust(name, cluster) };
    }),
  );
  const ctx = {
    ...createPlainContext({
      sleep: async (ms) => void (sleptMs += ms),
      nowMs: () => sleptMs,
      onLog: (text) => logged.push(text),
    }),
    operation: `${step}/1`,
  };
  const record = { folder, digestsPath: (name) => `${folder}/record/${step}/${digestOf(name)}`, note: async () => {} };
  const deps = {
    cluster: async (name) => ({ source, target })[name],
    runs: async () => ({ of: () => record }),
    jobs: async () => ({ list: async () => [] }),
  };
  const compared = {
    table,
    families: ['d', 'e'].map((name) => ({ name, ttlSeconds: (name === 'd' && ttl?.seconds) || FOREVER_SECONDS })),
  };
  const families = compared.families.map((family) => ({ ...family, minVersions: ttl?.minVersions ?? 0 }));
  const bounds = () => toBounds({ table, families }, Date.now());
  const comparison = {
    ctx,
    source,
    target,
    table: compared,
    targetTable: table,
    level: 'cells',
    provenUntilMs,
    bounds,
  };
  const run = { runId: 'run', source: 'source', target: 'target' };
  const input = { run, isForced: true, agentCompareCells: 5_000_000, repeatedSinceMs };
  const outcome = await compareByFiles(input, { comparison, world: { ctx, deps } });
  const rows = [...new Set([...source.rows.keys(), ...target.rows.keys()])].toSorted();
  const different = rows.filter((row) => String(source.rows.get(row)) !== String(target.rows.get(row))).map(fromHex);
  return { ...outcome, logged, different, found: outcome.tally?.suspects.toSorted().map(fromHex) };
}

async function createCluster({ name, ask, folder }) {
  const call = createCall({
    call: (verb, args) =>
      ask(verb, args).catch((error) => {
        throw error instanceof ShellError ? new Failure('hbase.failed', error.message.slice(-600)) : error;
      }),
  });
  const scanned = (await ask('scan')).split(' ').filter(Boolean);
  const rows = Map.groupBy(scanned, (one) => toHex(one.split(',')[0]));
  const snapshots = `${folder}/${name === 'source' ? 'old' : name}/.hbase-snapshot`;
  return {
    name,
    rows,
    ...createStoreFileVerbs(call),
    ...createRowVerbs(rows),
    describeSnapshot: (place) => call('describeSnapshot', place),
    digestFiles: (files) => call('digestFiles', files),
    readFacts: async () => ({ version: '2', rootDir: `file://${folder}`, settings: {} }),
    listServerCoprocessors: async () => [],
    listRegions: async () => [],
    readTable: async () => ({ enabled: true, readOnly: false, families: [], coprocessors: [] }),
    findSnapshots: async () => (await LOCAL_FILES.list(snapshots)).map((entry) => entry.name),
    takeSnapshot: (snapshot, _table, { isOffline = false }) => ask('snapshot', snapshot, isOffline),
    deleteSnapshot: (snapshot) => rm(`${snapshots}/${snapshot}`, { recursive: true }),
    files: LOCAL_FILES,
  };
}

/** What the servers would answer, from one scan of the regions. */
function createRowVerbs(rows) {
  const digestRows = async ({ range, rows: asked, limit, ignoreBeforeMs = {} }) => {
    const isInside = (row) => row >= range.startRow && (range.stopRow === '' || row < range.stopRow);
    const isCounted = (one) => Number(one.split(',')[3]) >= (ignoreBeforeMs[one.split(',')[1]] ?? 0);
    return (asked ?? [...rows.keys()].filter(isInside))
      .map((row) => ({ row, cells: rows.get(row)?.filter(isCounted) ?? [] }))
      .flatMap(({ row, cells }) => (cells.length === 0 ? [] : [{ row, cells: cells.length, digest: String(cells) }]))
      .slice(0, limit);
  };
  const digestRange = async ({ startRow, stopRow, ...rest }) => {
    const page = await digestRows({ ...rest, range: { startRow, stopRow } });
    const cells = page.reduce((sum, row) => sum + row.cells, 0);
    return {
      rows: page.length,
      cells,
      digest: digestOf(page),
      lastRow: page.at(-1)?.row,
      done: page.length < rest.limit,
    };
  };
  return { digestRows, digestRange };
}

const LOCAL_FILES = {
  async create(file, content) {
    await mkdir(path.dirname(file), { recursive: true });
    if (existsSync(file)) return false;
    await writeFile(file, content);
    return true;
  },
  read: async (file) => (existsSync(file) ? readFile(file, 'utf8') : undefined),
  remove: (file, options) => rm(file, options),
  list: async (folder) => (existsSync(folder) ? (await readdir(folder)).map((name) => ({ name })) : []),
};
