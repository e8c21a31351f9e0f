// Takes what `node scripts/record-demo.mjs` left in report/ into docs/evidence.json, from which README.md shows the demo.
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { spawnSync } from 'node:child_process';

const evidenceFile = new URL('../docs/evidence.json', import.meta.url);
const inReport = (name) => new URL(`../report/${name}`, import.meta.url);
const readJson = (file) => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined);

/** A demo that failed is no evidence, and neither is a recording of another run than the report is of. */
function readDemo() {
  const report = readJson(inReport('demo.json'));
  const terminal = readJson(inReport('demo-terminal.json'));
  if (report === undefined || terminal === undefined || terminal.exitCode !== 0) return {};
  const at = statSync(inReport('demo.json')).mtime.toISOString().slice(0, 10);
  return { demo: { at, cores: availableParallelism(), ...report.result }, terminal: condense(terminal.lines) };
}

/** A line for each phase of a wave: a page needs no more, and the demo prints one for every step. */
function condense(lines) {
  const phases = new Map();
  return lines.flatMap(({ atSeconds, text }) => {
    const [, wave, phase] = /^(demo-\w+): ([\w-]+)/.exec(text) ?? [];
    const isWaiting = /\(\d+ s\)$/.test(text) && !/ready|installed/.test(text);
    if (isWaiting || (wave !== undefined && phases.get(wave) === phase)) return [];
    if (wave !== undefined) phases.set(wave, phase);
    const shown = text.replaceAll(/(\/[\w.-]+)+\/report\//g, 'report/').replace(/; (?:now|copied|waits|trying).*$/, '');
    return [`${String(atSeconds).padStart(4)} s  ${shown}`.trimEnd()];
  });
}

const evidence = { ...readJson(evidenceFile), ...readDemo() };
writeFileSync(evidenceFile, `${JSON.stringify(evidence, null, 2)}\n`);
process.exitCode = spawnSync(process.execPath, ['scripts/generate-docs.mjs'], {
  cwd: new URL('..', import.meta.url),
  stdio: 'inherit',
  timeout: 60_000,
}).status;
