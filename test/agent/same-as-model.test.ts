/** The tests of the proof judge a model of `WalRows.java`. Here the shipped Java gets each question that the model has got. */
import { hash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { callAlone } from '../../activities/hbase/batch-verbs.ts';
import { ANY_WRITES, FAULTS, plantAmongWrites, playWrites } from '../unit/activities/migration/proof/planted-faults.ts';
import { startProof } from '../unit/activities/migration/proof/proof-fixture.ts';
import { TABLE } from '../unit/activities/steps/steps-fixture.ts';
import { askAboutWals, toTtlTag } from './ask-about-wals.ts';

const RANDOM_CASES = { seed: 1, numRuns: 40 };
const TYPES = { put: 'Put', delete: 'Delete', 'delete-column': 'DeleteColumn', 'delete-family': 'DeleteFamily' };

/** @returns each reading of a WAL that the rounds of this story make, as a group for the agent, with the model's answer. */
async function recordReadings(story, play) {
  const proof = await startProof();
  const [readings, namesByTail] = [[], new Map()];
  const { cluster: open } = proof.deps;
  proof.deps.cluster = async (side) => {
    const cluster = await open(side);
    async function readWalRows(page) {
      const answer = await cluster.readWalRows(page);
      const wal = proof[side].state.wals.find(({ name }) => page.uri.endsWith(`/${name}`));
      const name = `${story}: reading ${readings.length}, on ${side}`;
      const after = namesByTail.get(`${wal.server} ${page.sums?.order?.tail}`);
      if (answer.tail !== undefined) namesByTail.set(`${wal.server} ${answer.tail}`, name);
      const entries = wal.entries.slice(0, answer.entries).flatMap(toWritten);
      readings.push({
        name,
        answer,
        group: { ...toQuestion(page), after, wals: [{ startedMs: wal.startedMs, entries }] },
      });
      return answer;
    }
    const recording = { ...cluster, readWalRows };
    const batch = (verb, calls) => Promise.allSettled(calls.map((args) => callAlone(recording, verb, args)));
    return { ...recording, batch };
  };
  await play(proof);
  await proof.fence();
  return readings;
}

/** The script calls its one table `t`, and the model takes no sample. */
function toQuestion({ sums, counted, only, ...page }) {
  const withUuid = (cells) => cells && { ...cells, sourceId: cells.sourceId && toUuid(cells.sourceId) };
  return {
    page: { ...page, tables: ['t'], counted: withUuid(counted), only: withUuid(only) },
    sums: sums && { ...sums, tables: sums.tables.map((one) => ({ ...one, table: 't' })) },
    order: sums?.order && { ...sums.order, sampleOneIn: 0 },
  };
}

/** HBase's cluster IDs are UUIDs, and the model's are names. */
const toUuid = (clusterId) => hash('md5', clusterId).replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

function toWritten({ table, region, atMs, openedMs, cells, consumedBy }) {
  if (table !== TABLE) return [];
  return [
    ...(atMs === openedMs ? [{ type: 'open', region, atMs }] : []),
    ...cells.map(({ type, timestampMs, ttlMs, ...cell }) => ({
      tag: ttlMs && toTtlTag(ttlMs),
      ...cell,
      type: TYPES[type],
      timeMs: timestampMs,
      clusters: consumedBy.map(toUuid),
      region,
      atMs,
    })),
  ];
}

/** The two digest a cell differently, so the sums are compared by their keys and their numbers of cells. */
function describePages(pages, { toRow, isByRow }) {
  const futureRows = pages.flatMap((page) => page.futureRows ?? []).toSorted(([, a], [, b]) => a - b);
  const sums = pages.flatMap((page) => page.sums ?? []);
  return {
    rows: pages.flatMap(({ rows }) => rows.map(toRow)).toSorted(),
    futureRows: Object.fromEntries(futureRows.map(([row, timeMs]) => [toRow(row), timeMs])),
    expiringRows: pages.flatMap((page) => page.expiringRows ?? []).map(([row, ...times]) => [toRow(row), ...times]),
    replicated: pages.flatMap((page) => Object.entries(page.replicated ?? {})).toSorted(),
    cells: Object.fromEntries(sums.map(([key, cells]) => [isByRow ? toRow(key) : key, cells])),
  };
}

test('the Java code lists the same rows as the model, for planted faults and for random writes', async () => {
  const readings = [];
  for (const [fault, plant] of Object.entries(FAULTS))
    readings.push(...(await recordReadings(fault, (proof) => plantAmongWrites(proof, plant))));
  for (const [at, writes] of (await fc.sample(ANY_WRITES, RANDOM_CASES)).entries())
    readings.push(...(await recordReadings(`random case ${at}`, (proof) => playWrites(proof, writes))));
  expect(readings.filter(({ answer }) => answer.tables[0]?.rows.length > 0).length).toBeGreaterThan(40);

  const answers = await askAboutWals('2.4.17', Object.fromEntries(readings.map(({ name, group }) => [name, group])));
  for (const { name, group, answer } of readings) {
    const isByRow = group.sums?.tables[0]?.seconds !== undefined;
    const ofJava = describePages(answers[name], { toRow: (hex) => Buffer.from(hex, 'hex').toString(), isByRow });
    expect(ofJava, name).toEqual(describePages(answer.tables, { toRow: String, isByRow }));
  }
});
