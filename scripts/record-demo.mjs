// Runs the demo as a person would, shows what it prints, and keeps it with the seconds since its start in
// report/demo-terminal.json, beside the report that the demo writes itself.
//   node scripts/record-demo.mjs
//   node scripts/update-evidence.mjs     then puts both into docs/
import { spawn } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('..', import.meta.url));
const startedMs = Date.now();
const lines = [];

const demo = spawn(process.execPath, ['client/bin.ts', 'demo', '--yes'], {
  cwd: root,
  stdio: ['ignore', 'pipe', 'pipe'],
});
for (const stream of [demo.stdout, demo.stderr]) {
  createInterface({ input: stream }).on('line', (text) => {
    lines.push({ atSeconds: Math.round((Date.now() - startedMs) / 1000), text });
    console.log(text);
  });
}
demo.once('close', (exitCode) => {
  mkdirSync(new URL('../report/', import.meta.url), { recursive: true });
  writeFileSync(new URL('../report/demo-terminal.json', import.meta.url), JSON.stringify({ exitCode, lines }, null, 1));
  process.exitCode = exitCode ?? 1;
});
