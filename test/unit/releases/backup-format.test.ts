import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import { archivedWal, archiveTick, tableLineage } from '../../../workflows/contract/backup/records/archive.ts';
import { backupEvent, backupRecord } from '../../../workflows/contract/backup/records/backup.ts';
import { exportedTable, exportRecord, importEvent } from '../../../workflows/contract/backup/records/export.ts';
import { readStored, sha256, STORED_FOLDER } from '../../releases/stored-data.ts';
import { type Release, RELEASES } from '../../support/releases.ts';

const PAGE = readFileSync(new URL('../../../docs/internals/backup-format.md', import.meta.url), 'utf8');

/** The names in backticks under each heading, by its anchor. */
const SECTIONS = new Map(
  PAGE.split(/^#+ /m).map((text) => [
    text.split('\n')[0]!.toLowerCase().replaceAll(' ', '-'),
    [...text.matchAll(/`(\w+)`/g)].map(([, name]) => name),
  ]),
);

const LAYOUT = [...PAGE.matchAll(/^\| `(\S*\/[^`]*)` \| (?:\[.*\]\(#(.*)\))?/gm)].map(([, pattern, section]) => ({
  pattern: new RegExp(`^${pattern!.replaceAll('.', '\\.').replaceAll(/<.*?>/g, '[^/]+').replace('…', '.+')}$`),
  section,
}));

/** The keys of users and of regions, and parts that another section describes. */
const NOT_ENTERED = new Set(['tags', 'attributes', 'plan', 'lineage', 'settings', 'regionsMadeMs']);

function listKeys(value: unknown, skipped: ReadonlySet<string>): string[] {
  if (typeof value !== 'object' || value === null) return [];
  if (Array.isArray(value)) return value.flatMap((item) => listKeys(item, skipped));
  return Object.entries(value).flatMap(([key, inner]) => [key, ...(skipped.has(key) ? [] : listKeys(inner, skipped))]);
}

/** As the page defines it, and independent of the package's own function. */
function toSortedJson(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(toSortedJson).join(',')}]`;
  const entries = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return `{${entries.map(([key, inner]) => `${JSON.stringify(key)}:${toSortedJson(inner)}`).join(',')}}`;
}

test.each([
  ['the-record-of-a-backup', [backupRecord, backupRecord.shape.tables.element]],
  ['events', backupEvent.options],
  ['the-index-of-a-wal', [archivedWal]],
  ['ticks', [archiveTick]],
  ['lineage', [tableLineage]],
  ['the-record-of-an-export', [exportRecord]],
  ['an-exported-table', [exportedTable]],
  ['imports', [importEvent]],
])("the section %s names every field of today's schema", (section, schemas) => {
  const fields = schemas.flatMap(({ shape }) => Object.keys(shape));
  expect(SECTIONS.get(section)).toEqual(expect.arrayContaining(fields));
});

describe.each(Object.keys(RELEASES) as Release[])('the root of %s', (version) => {
  const files = Object.keys(readStored(version).clusters.old.files)
    .filter((file) => file.startsWith('/backups/'))
    .map((file) => file.slice('/backups/'.length));
  const read = (file: string) =>
    JSON.parse(readFileSync(path.join(STORED_FOLDER, version, 'old/backups', file), 'utf8'));

  test('has only files and fields that the page describes', () => {
    expect(files.length).toBeGreaterThan(50);
    for (const file of files) {
      const row = LAYOUT.find(({ pattern }) => pattern.test(file));
      expect(row, file).toBeDefined();
      if (row?.section === undefined) continue;
      const skipped = new Set([
        ...NOT_ENTERED,
        ...(row.section === 'an-exported-table' ? ['families', 'regions', 'surroundings'] : []),
      ]);
      const described = SECTIONS.get(row.section) ?? [];
      expect(
        listKeys(read(file), skipped).filter((key) => !described.includes(key)),
        file,
      ).toEqual([]);
    }
  });

  test('has the digests that the page defines', () => {
    const digestOf = (value: unknown) => sha256(toSortedJson(value));
    const { newest } = readStored(version).backups;
    const { digest, ...record } = read(`.temporal-hbase/backups/${newest}/record.json`);
    expect(digestOf(record)).toBe(digest);
    const [{ filesDigest }] = record.tables;
    const { parts, ...list } = read(
      `.temporal-hbase/backups/${newest}/tables/shop~3aa/${filesDigest.slice(0, 16)}-0.json`,
    );
    expect([parts, digestOf(list)]).toEqual([1, filesDigest]);
    const event = files.find((file) => file.includes(`events/${newest}/`))!;
    expect(event).toContain(`~${digestOf(read(event)).slice(0, 8)}.json`);
  });
});
