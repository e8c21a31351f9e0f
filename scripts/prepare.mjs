// Makes dist/ when npm packs this folder (`prepack`) or installs it for another project (`prepare`): from a git URL, by
// its path, or globally. Plain JavaScript without packages: it may run on Node 20, in a clone where nothing is installed.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const { env } = process;

/**
 * npm also runs `prepare` for `npm ci` and `npx temporal-hbase` in a clone, and after `prepack`. A clone runs its
 * sources, so it must neither wait for a build nor fail with one. That holds for npm's own clone of a git URL too: npm
 * runs `prepare` there once more, for the project that asked for it.
 */
function isRunForTheClone() {
  const project = env['npm_config_local_prefix'];
  const isGlobal = env['npm_config_global'] === 'true' || env['npm_command'] === 'link';
  return !isGlobal && project !== undefined && realpathSync(project) === root;
}

function run(script) {
  const { status, error } = spawnSync(process.execPath, [script], { cwd: root, stdio: 'inherit' });
  if (error) throw error;
  if (status !== 0) process.exit(status ?? 1);
}

if (env['npm_lifecycle_event'] === 'prepack' || !isRunForTheClone()) {
  if (!existsSync(`${root}/node_modules/typescript`)) run('scripts/bootstrap.mjs');
  run('scripts/build.mjs');
}
