// The type checker keeps these lists complete, and the tests compare them with the pages.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { CopierKind } from '../../activities/inventory/schema.ts';
import type { TroubleCode } from '../../workflows/contract/alerts.ts';

test('docs/alerts.md explains every trouble code', () => {
  const kinds: Record<TroubleCode, true> = {
    'no-backup': true,
    overdue: true,
    partial: true,
    damaged: true,
    unproven: true,
    'drill-differs': true,
    'run-failed': true,
    paused: true,
    'root-held': true,
    'root-nearly-full': true,
    uncopied: true,
    slow: true,
    'table-moved': true,
    'table-unfenced': true,
    'table-lost': true,
    'set-empty': true,
    'wal-gap': true,
    'wal-behind': true,
    unreadable: true,
  };
  const rows = [...readFileSync('docs/alerts.md', 'utf8').matchAll(/^\| `([a-z-]+)` \| (?:error|warn)\b/gm)].map(
    ([, kind = '']) => kind,
  );
  expect(rows.toSorted()).toEqual(Object.keys(kinds).toSorted());
});

const KINDS = { distcp: 0, 'jindo-distcp': 0, 's3-dist-cp': 0, azcopy: 0 } satisfies Record<CopierKind, 0>;

test.each(Object.keys(KINDS))('the copier %s has its row in docs/ways.md', (kind) => {
  expect(readFileSync('docs/ways.md', 'utf8')).toContain(`\n| \`${kind}\` |`);
});
