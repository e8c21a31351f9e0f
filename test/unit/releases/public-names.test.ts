import { fileURLToPath } from 'node:url';
import { beforeAll, expect, test } from 'vitest';
import { listPublicNames } from '../../releases/names/list-public-names.ts';
import { compareNames, OVERRULED, readSections, UNRELEASED } from '../../releases/names/names-file.ts';
import { sha256 } from '../../releases/stored-data.ts';
import { RELEASES } from '../../support/releases.ts';

/** Of the names of each release, so that deleting a line of the list cannot hide a removal. A new release adds one. */
const SEALS = {
  '0.1.0': 'eda008082956e2249d5c3ca4c4d39626af6972b562a89c529ec5bbcb3285aa88',
  [OVERRULED]: '912e9a3f6db2c7830f90389efd0908be8517013bd815bce726c803d7a80e31cc',
  '0.2.0': '62088359bffecc97f6304a924ff2befc2cf5d6b7a46174862130aba27255498b',
  '0.3.0': 'd822516e0e4f814142d86bcd3c5925b3564ec395a5b13df4ec614135edfc6fea',
};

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
  const seals = released.map(([title, names]) => [title, sha256(names.toSorted().join('\n'))]);
  expect(Object.fromEntries(seals)).toEqual(SEALS);
  expect(Object.keys(SEALS)).toEqual(expect.arrayContaining(Object.keys(RELEASES)));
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
