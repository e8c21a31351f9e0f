// Types, lint, format, dead code, measures and generated pages. All of them run, so that one pass shows everything. What has not changed since the
// last pass is not looked at again.
import { spawnSync } from 'node:child_process';

const CACHE = 'node_modules/.cache';

const checks = [
  ['types', 'tsc', '-p', '.', '--incremental', '--tsBuildInfoFile', `${CACHE}/types.json`],
  ['lint', 'oxlint', '--type-aware', '--deny-warnings'],
  [
    'format',
    'prettier',
    '--check',
    '--log-level=warn',
    '--cache',
    '--cache-strategy=content',
    `--cache-location=${CACHE}/format`,
    '.',
  ],
  ['dead code', 'knip', '--cache', '--cache-location', `${CACHE}/dead-code`],
  ['code that only tests use', 'knip', '--production', '--include', 'exports,files'],
  ['rules', 'node', 'scripts/check-rules.mjs'],
  ['generated pages', 'node', 'scripts/generate-docs.mjs', '--check'],
];

let failed = 0;
for (const [title, command, ...args] of checks) {
  const startedAt = Date.now();
  const run = spawnSync(command, args, { stdio: 'inherit', timeout: 10 * 60_000 });
  const ok = run.status === 0;
  if (!ok) failed += 1;
  const late = run.error?.code === 'ETIMEDOUT' ? ', timed out' : '';
  console.log(`${ok ? 'ok    ' : 'FAILED'} ${title}${late} (${((Date.now() - startedAt) / 1000).toFixed(1)} s)`);
}
console.log(`check: ${checks.length - failed} passed, ${failed} failed`);
process.exit(failed === 0 ? 0 : 1);
