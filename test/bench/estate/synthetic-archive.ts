/** The files that a week of ticks and 1,000 backups leave in a root, without the WALs and the HFiles themselves. */

import { hash } from 'node:crypto';
import { createCataloguePaths } from '../../../activities/backup/catalogue/catalogue-paths.ts';
import { createCatalogue } from '../../../activities/backup/catalogue/create-catalogue.ts';
import { sealRecord } from '../../../activities/backup/catalogue/seal.ts';
import { createWalArchivePaths } from '../../../activities/backup/catalogue/wal-archive-paths.ts';
import { inParallel } from '../../../activities/in-parallel.ts';

const TICK_MS = 900_000;
const TICKS = 672;
const HOUR_MS = 3_600_000;
const ESTATE = { wals: 105_000, backups: 1_000, tables: 80, regions: 3_000, servers: 30 };

export const listTables = (count = ESTATE.tables) => Array.from({ length: count }, (_, at) => `estate:table_${at}`);

/** It ends where `tick`, a real one, begins. Answers the number of WALs. */
export async function writeHistory(files, { rootUri, tick, share, tables = listTables() }): Promise<number> {
  const paths = createWalArchivePaths(rootUri, tick.set);
  const perTick = Math.max(1, Math.round((ESTATE.wals * share) / TICKS));
  const toStartMs = (number: number) => tick.coveredFromMs - (TICKS - number + 1) * TICK_MS;
  const toName = (number: number) =>
    `${new Date(toStartMs(number + 1)).toISOString().replace(/[-:.]/g, '')}~past${number}`;
  await inParallel({ items: [...Array(TICKS).keys()], limit: 4 }, async (number) => {
    const [coveredFromMs, coveredToMs] = [toStartMs(number), toStartMs(number + 1)];
    const wals = Array.from({ length: perTick }, (_, at) =>
      toWal({ ...tick, tables, at, startedMs: coveredFromMs + Math.floor((at * TICK_MS) / perTick) }),
    );
    await inParallel({ items: wals, limit: 16 }, (wal) => files.create(paths.entry(wal), JSON.stringify(wal)));
    const past = {
      ...tick,
      at: new Date(coveredToMs).toISOString(),
      runId: `past${number}`,
      continues: number === 0 ? undefined : toName(number - 1),
      coveredFromMs,
      coveredToMs,
      lineageMs: coveredToMs,
      tables,
      archived: wals.map(({ server, name, startedMs, lastMs }) => ({ server, name, startedMs, lastMs })),
    };
    await files.create(paths.tick(toName(number)), JSON.stringify(past));
  });
  return TICKS * perTick;
}

function toWal({ clusterId, tables, at, startedMs }) {
  const server = `rs-${at % ESTATE.servers}.example.org,16020,1700000000000`;
  const group = encodeURIComponent(server);
  const times = { firstMs: startedMs, lastMs: startedMs + 170_000 };
  return {
    formatVersion: 1,
    clusterId,
    server,
    name: `${group}.${startedMs}`,
    group,
    startedMs,
    entries: 120_000,
    ...times,
    tables: tables.map((table) => ({
      table,
      edits: 1_500,
      ...times,
      bulkLoadFiles: 0,
      opened: [],
      closed: [],
      openedEmpty: [],
      closedAtMs: [],
    })),
    bytes: 128_000_000,
    sha256: hash('sha256', `${server}${startedMs}`),
  };
}

/** Records of 80 tables and 3,000 regions before `newest`, a real one, over the same 1,000 hours at each size. Newest first. */
export async function writeRecords(files, { rootUri, newest, share, tables = listTables() }) {
  const paths = createCataloguePaths(rootUri);
  const catalogue = createCatalogue({ files, rootUri, nowMs: Date.now });
  const count = Math.ceil(ESTATE.backups * share);
  const keys = Array.from({ length: Math.ceil(ESTATE.regions / ESTATE.tables) }, (_, at) => at);
  const toKey = (table: string, at: number) => (at % keys.length === 0 ? '' : hash('md5', `${table}${at}`));
  const regions = tables.map((table) =>
    keys.map((at) => ({ startKey: toKey(table, at), endKey: toKey(table, at + 1) })),
  );
  return inParallel({ items: [...Array(count).keys()], limit: 8 }, async (number) => {
    const startMs = Math.round(newest.startMs - (40 + (number * ESTATE.backups) / count) * HOUR_MS);
    const startedAt = new Date(startMs).toISOString();
    const runId = `past${number}`;
    const id = `${startedAt.replace(/\.\d+/, '').replace(/[-:]/g, '')}-${runId}`;
    const own = tables.map((table, at) => ({
      ...newest.tables[0],
      table,
      snapshot: `thb_${runId}_${at}`,
      regions: regions[at],
    }));
    const times = { startedAt, finishedAt: startedAt, startMs, endMs: startMs + 60_000 };
    const record = sealRecord({ ...newest, id, runId, ...times, tables: own, follows: undefined });
    await files.create(paths.record(id), JSON.stringify(record));
    // Most backups have an event, of a copy or a drill.
    await catalogue.appendEvent(id, { kind: 'audit', at: startedAt, by: 'bench', damaged: [] });
    return { id, endMs: times.endMs };
  });
}
