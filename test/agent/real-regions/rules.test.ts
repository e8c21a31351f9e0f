/** Each history would pass for equal, or be read again by the million, without one rule of the compare by files. */
import { glob, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Failure } from '../../../workflows/contract/failure.ts';
import { cell, startRealRegions } from './real-regions.ts';

const HOUR_MS = 3_600_000;
/** Neither the first, the middle nor the last row of a file, so the sample never finds it. */
const ROW = 'r00007';
const toRow = (number) => `r${String(number).padStart(5, '0')}`;
const toRows = (count, time, more) => Array.from({ length: count }, (_, at) => cell(toRow(at), time, more));
const toPadding = (time = 1) => toRows(60, time, { qualifier: 'padding' });

let regions;
let table;
let tables = 0;

beforeAll(async () => {
  regions = await startRealRegions('2.6.1');
}, 600_000);
afterAll(() => regions[Symbol.asyncDispose]());

async function flush(side, ...files) {
  for (const cells of files) {
    await regions[side]('write', cells);
    await regions[side]('flush');
  }
}

async function create(settings = '', splitRows = []) {
  table = `t${(tables += 1)}`;
  await regions.source('create', table, [`d BLOCKSIZE=300 ${settings}`.trim()], splitRows);
}

/** Both sides have one file with these cells among others. */
async function startCopy(cells = [], settings = '') {
  await create(settings);
  await flush('source', [...toPadding(), ...cells]);
  await regions.copy();
}

async function expectFound(options, { hasCommonFiles = true, rows = [ROW] } = {}) {
  const outcome = await regions.compare(table, options);
  expect(outcome).toMatchObject({ different: rows, found: rows });
  expect(outcome.evidence.checksummedBytes > 0).toBe(hasCommonFiles);
  return outcome;
}

const listFiles = async (side) => (await regions[side]('listOpenPaths')).split(' ');

/** The target's region opens without the link to this file. */
async function dropLink(file) {
  for await (const link of glob(`${regions.folder}/target/data/default/${table}/*/d/*${path.basename(file)}`))
    await rm(link);
  await regions.target('reopen');
}

test('for a fresh copy, no store file is decoded and only three rows are read', async () => {
  await startCopy();
  const { evidence } = await expectFound({}, { rows: [] });
  expect(evidence).toMatchObject({ decodedBytesSource: 0, decodedBytesTarget: 0, rowsRead: 3, storedCells: 60 });
});

test('a file with an empty time range is decoded, since the servers read it', async () => {
  await startCopy();
  await regions.source('loadWithEmptyTimeRange', [cell(ROW, 5)]);
  await expectFound();
});

describe('cells that only a bulk load can bring', () => {
  const LONG_MAX = '9223372036854775807';

  test('finds a put with the largest timestamp, which no scan with a time range returns', async () => {
    await startCopy();
    await regions.source('load', [cell(ROW, LONG_MAX)]);
    await expectFound();
  });

  test('finds an older put beside a cell that names another family', async () => {
    await startCopy();
    await regions.both('load', [cell('r00001', 5), cell(ROW, 20, { family: 'other' })]);
    await flush('source', [cell(ROW, 10)]);
    await expectFound();
  });

  test('finds an older put below a cell whose TTL is so long that HBase takes it for expired', async () => {
    await startCopy();
    await regions.both('load', [cell(ROW, 20, { ttlMs: LONG_MAX })]);
    await flush('source', [cell(ROW, 10)]);
    await expectFound();
  });
});

describe('a retried compare', () => {
  test('proves only the time before its snapshots if it reuses those of an earlier attempt', async () => {
    await startCopy();
    const dying = () => ({ readStoreFiles: () => Promise.reject(new Failure('ssh.failed', 'lost')) });
    const provenUntilMs = Date.now();
    await expect(regions.compare(table, { step: 'retried', provenUntilMs, adjust: dying })).rejects.toThrow('lost');
    await flush('source', [cell(ROW, 5)]);
    const second = await regions.compare(table, { step: 'retried', provenUntilMs: provenUntilMs + HOUR_MS });
    expect(second).toMatchObject({ different: [ROW], found: [], provenUntilMs });
  });

  test('refuses digests that were computed for another plan', async () => {
    await startCopy();
    await flush('source', [cell(ROW, 5)]);
    const adjust = (_side, { decodeStoreRange }) => ({
      decodeStoreRange: ({ words, ...task }) => decodeStoreRange({ ...task, words: ['older', ...words.slice(1, 5)] }),
    });
    await expect(regions.compare(table, { adjust })).rejects.toThrow('belong to another plan');
  });
});

describe('sequence IDs', () => {
  test('finds an overwritten value in a clone whose links get one sequence ID from the name of the table (HB272)', async () => {
    table = 'c_SeqId_1_a';
    await regions.source('create', table, ['d BLOCKSIZE=300'], []);
    const smaller = [...toPadding().slice(0, 40), cell(ROW, 5, { value: 'old' })];
    await flush('source', smaller, [...toPadding(), cell(ROW, 5, { value: 'new' })]);
    await regions.copy();
    await expectFound({}, { hasCommonFiles: false });
  });

  test('finds a cell in a newer file that loses a tie against a common bulk load on one side only', async () => {
    await create();
    await flush('source', [cell(ROW, 5, { value: 'a' })]);
    await regions.source('load', [...toPadding(), cell(ROW, 5, { value: 'b' })]);
    await flush('source', [cell('r00001', 9)]);
    await regions.copy();
    await regions.both('compact', [0, 2]);
    await flush('target', [cell(ROW, 5, { value: 'a' })]);
    await expectFound();
  });

  test('of two decoded cells that tie, the higher sequence ID wins, not the newer file', async () => {
    await startCopy();
    await flush('source', [cell(ROW, 5, { value: 'a' })], [cell(ROW, 5, { value: 'b' })], [cell('r00001', 9)]);
    await flush('target', [cell(ROW, 5, { value: 'a' }), cell('r00001', 9)]);
    await regions.source('compact', [1, 3]);
    await expectFound();
  });

  test.each([
    ['stripes', 'StripeStoreEngine hbase.store.stripe.initialStripeCount=3'],
    ['date-tiered compaction', 'DateTieredStoreEngine'],
  ])('with %s, files that share a sequence ID count as common together or not at all', async (_what, engine) => {
    await create(`VERSIONS=9 hbase.hstore.engine.class=org.apache.hadoop.hbase.regionserver.${engine}`);
    await flush(
      'source',
      [1, 200, 2_000].flatMap((hours) => toPadding(Date.now() - hours * HOUR_MS)),
    );
    if (engine === 'DateTieredStoreEngine') await regions.source('compactAll');
    await regions.copy();
    await flush('source', [cell(ROW, 5)]);
    await expectFound();
    const files = await listFiles('target');
    expect(files.length).toBeGreaterThan(1);
    const sizes = await Promise.all(files.map(async (file) => (await readFile(file)).length));
    await dropLink(files[sizes.lastIndexOf(Math.min(...sizes))]);
    const { found, different, evidence } = await regions.compare(table);
    expect({ found, checksummedBytes: evidence.checksummedBytes }).toEqual({ found: different, checksummedBytes: 0 });
  });
});

describe('markers, tags and times', () => {
  test.each(['Delete', 'DeleteColumn', 'DeleteFamily', 'DeleteFamilyVersion'])(
    'finds a %s marker that the target has lost, and that covers a cell in a file common to both sides',
    async (type) => {
      await startCopy([cell(ROW, 5)]);
      await flush('source', [cell(ROW, 5, { type })]);
      await expectFound();
    },
  );

  test('finds a lost delete whose timestamp is an hour ahead', async () => {
    await startCopy([cell(ROW, 5)]);
    await flush('source', [cell(ROW, Date.now() + HOUR_MS, { type: 'DeleteColumn' })]);
    await expectFound();
  });

  test('finds a lost put whose timestamp is an hour ahead', async () => {
    await startCopy();
    await flush('source', [cell(ROW, Date.now() + HOUR_MS)]);
    await expectFound();
  });

  test('finds a difference in an older version below a put that is newer than the time bound', async () => {
    await startCopy([], 'VERSIONS=2');
    await regions.both('write', [cell(ROW, Date.now() + HOUR_MS), cell(ROW, 9)]);
    await flush('source', [cell(ROW, 9, { value: 'other' })]);
    await expectFound();
  });

  test('finds a cell whose tag replication has stripped', async () => {
    await startCopy();
    await flush('source', [cell(ROW, 5, { ttlMs: 10 ** 15 })]);
    await flush('target', [cell(ROW, 5)]);
    await expectFound();
  });

  test.each([
    ['without a TTL', '', undefined],
    ['past the TTL, with MIN_VERSIONS', 'TTL=1000 MIN_VERSIONS=1', { seconds: 1_000, minVersions: 1 }],
  ])('finds an older version that a common delete marker uncovers, %s', async (_what, settings, ttl) => {
    await startCopy([cell(ROW, 20, { type: 'Delete' })], settings);
    await flush('source', [cell(ROW, 20)], [cell(ROW, 10)]);
    await flush('target', [cell(ROW, 20)]);
    await expectFound({ ttl });
  });

  test('finds an older version that becomes visible when the TTL of a newer cell ends', async () => {
    await startCopy();
    const provenUntilMs = Date.now();
    await flush('source', [cell(ROW, 10)]);
    const expiring = cell(ROW, 20, { ttlMs: provenUntilMs + 5_000, value: 'expiring' });
    await Promise.all([flush('source', [expiring]), flush('target', [expiring])]);
    await expect.poll(() => regions.source('scan'), { timeout: 60_000, interval: 500 }).not.toContain('expiring');
    await expectFound({ provenUntilMs });
  });

  test('a row in which a server can skip a family marker is read through the servers (HB248)', async () => {
    await create('BLOCKSIZE=1000');
    await regions.target('create', table, ['d BLOCKSIZE=1000'], []);
    const unnamed = (time) => cell(ROW, time, { qualifier: '' });
    const files = [[cell(ROW, 3)], [...toPadding(8), cell(ROW, 5, { type: 'DeleteFamily' }), unnamed(10)]];
    await flush('source', ...files, [...toPadding(7), unnamed(9)]);
    await flush('target', ...files, toPadding(7));
    expect(await regions.both('countCells', ROW)).toEqual([3, 2]);
    expect((await regions.compare(table)).evidence.rowsRead).toBe(1);
  });
});

describe('a family marker that a server can skip, beside common files (HB248)', () => {
  const unnamed = (time) => cell(ROW, time, { qualifier: '' });
  const marker = cell(ROW, 5, { type: 'DeleteFamily' });
  const countRowsRead = async () => (await regions.compare(table)).evidence.rowsRead - 3;

  test('a row is read if its marker is decoded, and the common files may have newer puts', async () => {
    await startCopy([cell(ROW, 3), unnamed(10)]);
    await Promise.all([flush('source', [marker]), flush('target', [marker])]);
    expect(await countRowsRead()).toBe(1);
  });

  test('a row is read if its put without a qualifier is decoded, and the common files have markers', async () => {
    await startCopy([cell(ROW, 3), marker]);
    await Promise.all([flush('source', [unnamed(9)], [unnamed(10)]), flush('target', [unnamed(10)])]);
    expect(await countRowsRead()).toBe(1);
  });

  test('no row is read for a new delete, or for such a put above files without markers', async () => {
    await startCopy([cell(ROW, 3)]);
    await regions.both('write', [unnamed(10), cell('r00008', 5, { type: 'DeleteFamily' })]);
    expect(await countRowsRead()).toBe(0);
  });
});

describe('coverage of every key and file', () => {
  test.each([
    ['the source has split', (sides) => sides.source('split', 'r00030', false)],
    ['the target has split', (sides) => sides.target('split', 'r00005', false)],
    ['both have split at one row', (sides) => sides.both('split', 'r00030', false)],
  ])('finds a lost write when %s', async (_what, split) => {
    await startCopy();
    await flush('source', [cell(ROW, 5)]);
    await split(regions);
    const { evidence } = await expectFound({}, { hasCommonFiles: false });
    expect(evidence.rowsRead).toBe(1);
  });

  test('finds a lost write when regions of the target have merged', async () => {
    await create('', ['r00030']);
    await flush('source', toPadding());
    await regions.copy();
    await flush('source', [cell(ROW, 5)]);
    await regions.target('mergeFirstTwo');
    const { evidence } = await expectFound({}, { hasCommonFiles: false });
    expect(evidence.rowsRead).toBe(1);
  });

  test('finds a reference to the wrong half of a common file', async () => {
    await startCopy();
    await regions.source('split', 'r00057', false);
    await regions.target('split', 'r00057', true);
    await expectFound({}, { hasCommonFiles: false, rows: ['r00057', 'r00058', 'r00059'] });
  });

  test('finds a lost write in a table with the store file tracker FILE', async () => {
    await startCopy([], 'hbase.store.file-tracker.impl=FILE');
    await flush('source', [cell(ROW, 5)]);
    await expectFound();
  });

  test('finds a store file that the clone lacks', async () => {
    await create();
    await flush('source', toPadding(), [cell(ROW, 5)]);
    await regions.copy();
    await dropLink((await listFiles('target'))[1]);
    await expectFound();
  });

  test('files that vanish on both sides before they are decoded do not count as empty', async () => {
    await startCopy();
    await flush('source', [cell(ROW, 5)]);
    await flush('target', [cell(ROW, 6)]);
    const newest = { source: (await listFiles('source'))[1], target: (await listFiles('target'))[1] };
    const adjust = (side, { decodeStoreRange }) => ({
      decodeStoreRange: async (task) => {
        await rm(newest[side], { force: true });
        return decodeStoreRange(task);
      },
    });
    expect((await regions.compare(table, { adjust })).whyNot).toContain('its files could not be read');
  });

  test('finds a deleted cell that the clone serves because the manifest lists a compacted file', async () => {
    await create();
    await flush('source', [...toPadding(), cell(ROW, 5)], [cell(ROW, 5, { type: 'Delete' })]);
    const [, marker] = await listFiles('source');
    await regions.source('compactAll');
    await rm(marker);
    await regions.copy({ isOffline: true });
    const adjust = (_side, { takeSnapshot }) => ({
      takeSnapshot: (name) => takeSnapshot(name, table, { isOffline: true }),
    });
    const { logged } = await expectFound({ adjust }, { hasCommonFiles: false });
    expect(logged).toEqual([expect.stringContaining('beside the result of its compaction')]);
  });

  test.each([
    ['lacks a region', (listed) => listed.slice(1)],
    ['has a parent beside its daughters', (listed) => [...listed, { ...listed[0], endKey: '' }]],
  ])('a snapshot that %s is taken again, and then the compare falls back to cells', async (_what, change) => {
    await create('', ['r00030']);
    await flush('source', toPadding());
    await regions.copy();
    const adjust = (_side, { listSnapshotStores }) => ({
      listSnapshotStores: async (name) => change(await listSnapshotStores(name)),
    });
    expect((await regions.compare(table, { adjust })).whyNot).toContain('do not cover each key exactly once');
  });
});

describe('checksums', () => {
  const withFacts =
    (toFacts) =>
    (side, { readStoreFiles }) => ({
      readStoreFiles: async (files) => (await readStoreFiles(files)).map((facts) => ({ ...facts, ...toFacts(side) })),
    });

  test.each([
    ['no checksum', {}],
    ['the checksum type NULL', { checksum: { algorithm: 'MD5-of-0MD5-of-512NULL', value: '00' } }],
    ['a checksum that covers no chunk', { checksum: { algorithm: 'MD5-of-0MD5-of-0CRC32', value: '00' } }],
    ['an ETag', { checksum: { algorithm: 'etag', value: '00' } }],
    ['one CRC for a whole file', { checksum: { algorithm: 'COMPOSITE-CRC32C', value: '00' } }],
    ['an encryption zone', { checksum: { algorithm: 'MD5-of-0MD5-of-512CRC32C', value: '00' }, isEncrypted: true }],
  ])('a flipped bit is found with %s on both sides', async (_what, facts) => {
    await startCopy([cell(ROW, 5, { value: 'flipped' })]);
    const [file] = await listFiles('target');
    const bytes = await readFile(file);
    bytes[bytes.indexOf('flipped')] ^= 1;
    await writeFile(file, bytes);
    await regions.target('reopen');
    await expectFound({ adjust: withFacts(() => facts) }, { hasCommonFiles: false });
  });

  test('equal files with different block sizes are matched by SHA-256, which equal CRCs make needless', async () => {
    await startCopy();
    const compare = (toValue) =>
      expectFound(
        {
          adjust: withFacts((side) => ({ checksum: { algorithm: 'MD5-of-8MD5-of-512CRC32C', value: toValue(side) } })),
        },
        { rows: [] },
      );
    const { evidence } = await compare((side) => side);
    expect(evidence.hashedBytes).toBe(evidence.checksummedBytes);
    expect((await compare(() => 'aa')).evidence.hashedBytes).toBe(0);
  });
});

describe('the compare falls back from files to cells', () => {
  test('if the manifests have different schemas, under which equal files read differently', async () => {
    await startCopy([cell(ROW, 5), cell(ROW, 6)], 'VERSIONS=2');
    await regions.target('alter', 'd BLOCKSIZE=300 VERSIONS=1');
    expect(await regions.compare(table)).toMatchObject({
      different: [ROW],
      whyNot: 'its families have other settings on the target',
    });
  });

  test.each(['KEEP_DELETED_CELLS', 'NEW_VERSION_BEHAVIOR'])('if a family has %s', async (setting) => {
    await startCopy([], `${setting}=TRUE`);
    expect((await regions.compare(table)).whyNot).toBe(`its family d has ${setting}`);
  });
});

describe('healthy tables', () => {
  test('files still count as common if only one side has dropped its expired oldest file', async () => {
    await create('TTL=1000');
    await regions.source('load', toPadding());
    await flush('source', toPadding(Date.now() - 1_000));
    await regions.copy();
    await dropLink((await listFiles('target'))[0]);
    const { evidence } = await expectFound({ ttl: { seconds: 1_000 } }, { rows: [] });
    expect(evidence.decodedBytesSource).toBe(0);
  });

  test('a backlog that repeats more rows than a sketch can list is decoded whole, not scanned', async () => {
    const repeated = toRows(55_000, 5);
    await startCopy(repeated);
    await flush('target', repeated);
    await flush('source', [cell(ROW, 6)]);
    const overflowed = await expectFound({}, { hasCommonFiles: false });
    expect(overflowed).toMatchObject({ logged: [], evidence: { rowsRead: 1 } });
  });

  test('a file that was written after the peer was added is decoded, if the target has newer ones', async () => {
    await startCopy();
    await expectFound({ repeatedSinceMs: 0 }, { rows: [] });
    await flush('target', toPadding());
    const { evidence } = await expectFound({ repeatedSinceMs: 0 }, { rows: [], hasCommonFiles: false });
    expect(evidence.rowsRead).toBe(0);
  });
});
