import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { createWalArchive } from '../../../../../activities/backup/catalogue/wal-archive.ts';
import { listOutdatedNotes } from '../../../../../activities/backup/wals/outdated-notes.ts';
import { summariseArchive } from '../../../../../activities/backup/wals/summarise-archive.ts';
import { findSpans } from '../../../../../activities/backup/wals/wal-chain.ts';
import { createMemoryFiles } from '../../../../support/memory-files.ts';
import { tickOf, writtenWal } from '../catalogue/archive-fixture.ts';

const TICK_MS = 900_000;

function open(contents = new Map()) {
  const plain = createMemoryFiles(contents);
  const reads = [];
  const files = {
    ...plain,
    read: (path) => (reads.push(path), plain.read(path)),
    listGroups: (path, page) => (reads.push(path), plain.listGroups(path, { ...page, limit: 5 })),
  };
  return { contents, reads, archive: createWalArchive({ files, rootUri: 'hdfs://nn/b', set: 's', nowMs: () => 0 }) };
}

async function writeWals(archive, number, count = 3) {
  const wals = Array.from({ length: count }, (_, at) => {
    const firstMs = number * TICK_MS + at * 250_000;
    const times = { firstMs, lastMs: firstMs + 10, bulkLoadFiles: Number(at === 2 && number % 3 === 0) };
    return { ...writtenWal(`w${number}.${at}`, times), startedMs: firstMs };
  });
  for (const wal of wals) await archive.writeWal(wal);
  return wals;
}

async function addTick(archive, number) {
  const archived = (await writeWals(archive, number)).map(({ server, name, startedMs, lastMs }) => ({
    server,
    name,
    startedMs,
    lastMs,
  }));
  const covered = { coveredFromMs: number * TICK_MS, coveredToMs: (number + 1) * TICK_MS };
  const continues = (await archive.listTicks()).at(-1)?.name;
  await archive.appendTick(tickOf({ ...covered, archived, continues, runId: `r${number}` }));
}

async function fill(archive, ticks) {
  for (let number = 0; number < ticks; number += 1) await addTick(archive, number);
}

const below = (contents, folder) => [...contents.keys()].filter((path) => path.startsWith(`${folder}/`));
const asStored = (summary) => JSON.parse(JSON.stringify(summary));

test('the stored summary agrees with a read of all files, whatever an old release or a person changed', async () => {
  const kinds = ['tick', 'unrecorded tick', 'store', 'lose', 'damage', 'lose tick', 'damage tick', 'damage summary'];
  const changes = fc.array(fc.tuple(fc.constantFrom(...kinds), fc.nat()), { maxLength: 25, size: 'max' });
  await fc.assert(
    fc.property(changes, async (drawn) => {
      const { archive, contents } = open();
      const { index, ticks, summaries } = archive.paths;
      await fill(archive, 3);
      for (const [number, [kind, choice]] of drawn.entries()) {
        const paths = below(contents, { tick: ticks, summary: summaries }[kind.split(' ')[1]] ?? index);
        const path = paths[choice % paths.length];
        if (kind === 'tick') await addTick(archive, number + 3);
        else if (kind === 'unrecorded tick') await writeWals(archive, number + 3);
        else if (kind === 'store') await summariseArchive(archive, { isStored: true });
        else if (kind.startsWith('lose')) contents.delete(path);
        else if (path !== undefined) contents.set(path, '{"formatVersion":1,"gzip":"H4sI"}');
      }
      const fresh = open(new Map([...contents].filter(([path]) => !path.startsWith(summaries))));
      const [summed, read] = [await summariseArchive(archive), await summariseArchive(fresh.archive)];
      const toFacts = (summary) => ({
        spans: findSpans({ ...summary, horizonMs: 0 }),
        groups: summary.groups.filter(({ wals }) => wals > 0).map(({ missing: _missing, ...group }) => group),
        isDamaged: summary.damaged.length > 0,
      });
      expect(asStored(toFacts(summed))).toEqual(asStored(toFacts(read)));
    }),
    { numRuns: 300 },
  );
});

test('a tick needs as many reads for a long archive as for a short one, and isGlance needs one read', async () => {
  const countReads = async (ticks) => {
    const { archive, reads } = open();
    await fill(archive, ticks);
    await summariseArchive(archive, { isStored: true });
    await addTick(archive, ticks);
    const counts = [];
    for (const options of [{ isStored: true }, { isGlance: true }]) {
      reads.length = 0;
      await summariseArchive(archive, options);
      counts.push(reads.length);
    }
    return counts;
  };
  expect(await countReads(110)).toEqual([...(await countReads(10)).slice(0, 1), 1]);
});

test('with isGlance, the index is still listed if an older release has added a tick', async () => {
  const { archive } = open();
  await fill(archive, 2);
  await summariseArchive(archive, { isStored: true });
  await addTick(archive, 2);
  const { groups } = await summariseArchive(archive, { isGlance: true });
  expect(groups.reduce((sum, { wals }) => sum + wals, 0)).toBe(9);
});

test('an interrupted first summary resumes where it stopped, and isGlance does not trust the partial one', async () => {
  const { archive, reads } = open();
  await fill(archive, 20);
  const onProgress = (done) => {
    if (done > 40) throw new Error('cut off');
  };
  await expect(summariseArchive(archive, { isStored: true, onProgress })).rejects.toThrow('cut off');
  reads.length = 0;
  const { groups } = await summariseArchive(archive, { isGlance: true });
  expect(groups.reduce((sum, { wals }) => sum + wals, 0)).toBe(60);
  expect(reads.filter((path) => path.startsWith(`${archive.paths.index}/`)).length).toBeLessThan(30);
});

test('outdated holder, horizon and lineage files are removed, and a holder that still exists is kept', async () => {
  const { archive, contents } = open();
  await fill(archive, 1);
  await archive.markHolder({ number: 1, id: 'h_1', by: 'w' }, 'held');
  for (let number = 2; number <= 30; number += 1) {
    for (const stage of ['noted', 'held', 'released'])
      await archive.markHolder({ number, id: `h_${number}`, by: 'w' }, stage);
    await archive.raiseHorizon(number);
    await archive.writeLineage([{ table: `t${number}` }]);
  }
  const lineage = await archive.writeLineage([]);
  await archive.appendTick(tickOf({ runId: 'last', lineage }));
  const { ticks } = await summariseArchive(archive, { isStored: true });
  expect(await listOutdatedNotes(archive, { ticks, lockedAfterMs: -1 })).toEqual([]);
  for (const path of (await listOutdatedNotes(archive, { ticks, lockedAfterMs: Infinity })).flat())
    contents.delete(path);
  const { holders, horizons, lineages } = archive.paths;
  expect([holders, horizons, lineages].map((folder) => below(contents, folder).length)).toEqual([31, 1, 1]);
  expect((await archive.listHolders()).map(({ id }) => id)).toEqual(['h_1', 'h_30']);
  expect([await archive.readHorizon(), await archive.readLineage(lineage)]).toEqual([30, []]);
});
