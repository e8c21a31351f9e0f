// Makes dist/ when npm packs this folder (`prepack`) or installs it for another project (`prepare`): from a git URL, by
// its path, or globally. Plain JavaScript without packages: it may run in a clone where nothing is installed.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const root = realpathSync(fileURLToPath(new URL('..', import.meta.url)));
const { env } = process;

/**
 * Whether npm runs this script for work in the clone itself, as `npm ci`, `npx temporal-hbase` and `npm pack` do. A
 * clone runs its TypeScript sources, so a build would only cost time, and could fail. When npm installs from a git URL,
 * it runs `prepare` twice: for its temporary clone (true), and then for the installing project (false).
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
