// Writes what is generated below docs/ and in README.md, so that pages and code cannot drift apart: the whole pages of
// failures, names and compatibility, and in other pages the blocks between `<!-- generated: NAME -->` and `<!-- end of NAME -->`.
//   node scripts/generate-docs.mjs            writes it
//   node scripts/generate-docs.mjs --check    exits 1 when something is out of date
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { formatCompatibility, formatEvidence } from './docs/compatibility.ts';
import { formatDemo, formatDemoFigures } from './docs/evidence.mjs';
import { formatNames } from './docs/names.mjs';
import { formatMermaid, formatSvg } from './docs/picture.mjs';
import {
  formatBackupFindings,
  formatCopyFindings,
  formatPreflight,
  formatRootFindings,
  formatSnapshotFindings,
} from './docs/preflight.mjs';
import { formatTroubleshooting } from './docs/troubleshooting.mjs';
import { readRecord } from './testing/results.ts';

const root = new URL('..', import.meta.url);
const read = (page) => (existsSync(new URL(page, root)) ? readFileSync(new URL(page, root), 'utf8') : '');

function withBlock(page, name, block) {
  const text = read(page);
  const [start, end] = [`<!-- generated: ${name} -->`, `<!-- end of ${name} -->`];
  const [from, to] = [text.indexOf(start), text.indexOf(end)];
  if (from === -1 || to < from) throw new Error(`${page} has no block between "${start}" and "${end}"`);
  return `${text.slice(0, from)}${start}\n\n${block.trim()}\n\n${text.slice(to)}`;
}

/** Blocks of one page are put in one after another, each into the page as it is then. */
const wanted = [
  { page: 'docs/troubleshooting.md', format: formatTroubleshooting },
  { page: 'docs/names.md', format: formatNames },
  { page: 'docs/compatibility.md', format: () => formatCompatibility(readRecord()) },
  { page: 'docs/preflight.md', format: () => withBlock('docs/preflight.md', 'preflight', formatPreflight()) },
  {
    page: 'docs/preflight.md',
    format: () => withBlock('docs/preflight.md', 'backup findings', formatBackupFindings()),
  },
  {
    page: 'docs/preflight.md',
    format: () => withBlock('docs/preflight.md', 'snapshot findings', formatSnapshotFindings()),
  },
  { page: 'docs/preflight.md', format: () => withBlock('docs/preflight.md', 'copy findings', formatCopyFindings()) },
  { page: 'docs/preflight.md', format: () => withBlock('docs/preflight.md', 'root findings', formatRootFindings()) },
  { page: 'docs/pictures/overview.svg', format: formatSvg },
  { page: 'README.md', format: () => withBlock('README.md', 'picture', formatMermaid()) },
  { page: 'README.md', format: () => withBlock('README.md', 'proven', formatEvidence(readRecord())) },
  { page: 'README.md', format: () => withBlock('README.md', 'demo figures', formatDemoFigures()) },
  { page: 'README.md', format: () => withBlock('README.md', 'demo', formatDemo()) },
];

const isCheck = process.argv.includes('--check');
for (const { page, format } of wanted) {
  const text = format();
  if (read(page) === text) continue;
  if (!isCheck) writeFileSync(new URL(page, root), text);
  else {
    console.error(`${page} is out of date: run \`node scripts/generate-docs.mjs\``);
    process.exitCode = 1;
  }
}
