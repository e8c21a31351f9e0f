import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import { listPublicNames } from '../../releases/names/list-public-names.ts';
import { compareNames, readSections, toNamesSeal, UNRELEASED } from '../../releases/names/names-file.ts';
import { readSeals } from '../../releases/seals.ts';
import { RELEASES } from '../../support/releases.ts';

const sections = readSections();
let current: string[];
beforeAll(async () => {
  current = await listPublicNames(fileURLToPath(new URL('../../..', import.meta.url)));
}, 120_000);

test('no public name was removed or renamed', () => {
  expect(compareNames(sections, current).removed, 'keep the old name beside the new one').toEqual([]);
});

test('every public name is in the list', () => {
  expect(compareNames(sections, current).added, 'run: node test/releases/update-public-names.ts').toEqual([]);
});

test('the names of every release are listed, and unchanged', () => {
  const released = [...sections].filter(([title]) => title !== UNRELEASED);
  const sealed = Object.entries(readSeals()).map(([title, { names }]) => [title, names]);
  expect(released.map(([title, names]) => [title, toNamesSeal(names)])).toEqual(sealed);
  expect(Object.keys(readSeals())).toEqual(expect.arrayContaining(Object.keys(RELEASES)));
});

test.each([
  'exports of .: HBasePlugin',
  'exports of ./client: type HBaseClientOptions',
  'members of StartedHBaseCluster in ./sandbox: pauseRegionServer',
  'members of BackupClient in ./client: listBackups',
  'options of approve: --digest <value>',
  'exit codes: 17 for temporal.no-worker',
  'JSON of status: tables[].verification.lookMs',
  'JSON of backup schedule apply: applied',
  'result of checkClusters: [].level = FAILED',
  'input of migrateTables: cutover.maxWritePause',
  'fields of the clusters file: clusters.*.ssh.host',
  'activities: hbase.addPeer',
  'signals, updates and queries: approveCutover',
  'metrics: temporal_hbase_backup_troubles{level}',
  'finding codes: bug.HBASE-29987',
  'blocker codes: approval',
])('the loss of "%s" would be reported', (name) => {
  const without = current.filter((one) => one !== name);
  expect(compareNames(sections, without).removed).toContain(name);
});
