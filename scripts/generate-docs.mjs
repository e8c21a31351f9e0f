// Writes what is generated below docs/, so that pages and code cannot drift apart: some whole pages, and the
// blocks of the other pages (scripts/docs/blocks.ts).
//   node scripts/generate-docs.mjs            writes it
//   node scripts/generate-docs.mjs --check    exits 1 when something is out of date
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { fillBlocks, readTranscripts } from './docs/blocks.ts';
import { formatCompatibility } from './docs/compatibility.ts';
import { formatMetrics } from './docs/metrics.ts';
import { formatNames } from './docs/names.ts';
import { formatSvg } from './docs/picture.mjs';
import {
  formatBackupFindings,
  formatCopyFindings,
  formatOpenRunFindings,
  formatPreflight,
  formatRootFindings,
  formatSnapshotFindings,
} from './docs/preflight.mjs';
import { formatTroubleshooting } from './docs/troubleshooting.mjs';
import { formatWatchedEvents } from './docs/watched-events.ts';
import { readRecord } from './testing/results.ts';

const root = new URL('..', import.meta.url);
const read = (page) => (existsSync(new URL(page, root)) ? readFileSync(new URL(page, root), 'utf8') : '');

const results = readRecord();
const transcripts = readTranscripts();
const blocks = {
  preflight: formatPreflight(),
  'backup findings': formatBackupFindings(),
  'snapshot findings': formatSnapshotFindings(),
  'copy findings': formatCopyFindings(),
  'root findings': formatRootFindings(),
  'open run findings': formatOpenRunFindings(),
  'watched events': formatWatchedEvents(),
  metrics: formatMetrics(),
};
const pages = globSync('docs/**/*.md', { cwd: root });
const wanted = {
  ...Object.fromEntries(pages.map((page) => [page, fillBlocks(read(page), blocks, transcripts)])),
  'docs/troubleshooting.md': formatTroubleshooting(),
  'docs/names.md': await formatNames(),
  'docs/compatibility.md': formatCompatibility(results),
  'docs/pictures/overview.svg': formatSvg(),
};

const isCheck = process.argv.includes('--check');
for (const [page, text] of Object.entries(wanted)) {
  if (read(page) === text) continue;
  if (!isCheck) writeFileSync(new URL(page, root), text);
  else {
    console.error(`${page} is out of date: run \`node scripts/generate-docs.mjs\``);
    process.exitCode = 1;
  }
}
