// Runs before `npm test` and `npm run demo` on a fresh clone: installs what the lockfile names when it has changed,
// with plain Node and no packages, since nothing is installed yet.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { linkCommand } from './link-command.mjs';

const root = new URL('..', import.meta.url);
const stamp = new URL('node_modules/.bootstrap', root);
const lock = createHash('sha256')
  .update(readFileSync(new URL('package-lock.json', root)))
  .digest('hex');

const isCurrent = () => existsSync(stamp) && readFileSync(stamp, 'utf8') === lock;

function fail(message) {
  console.error(`bootstrap: ${message}`);
  process.exit(14);
}

// npm only warns about `engines`, and an older Node would fail on the sources with a syntax error. An earlier lockfile
// may have left its own Node in node_modules, which `npm run` prefers: the install below removes that one.
const isLeftOver = process.execPath.startsWith(fileURLToPath(new URL('node_modules/', root)));
if (Number.parseInt(process.versions.node, 10) < 26 && !isLeftOver)
  fail(`temporal-hbase needs Node.js 26 or newer; this is ${process.version}. Install a newer one and run again.`);

if (!isCurrent()) {
  console.error('bootstrap: installing the packages of package-lock.json (about a minute, once)');
  // The npm that started this script passes its settings on, such as those of `npm install --global` or `--omit=dev`.
  const here = ['--global=false', '--location=project', '--prefix=.', '--include=dev', '--no-dry-run'];
  const npm = spawnSync('npm', ['ci', ...here, '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: root,
    stdio: ['ignore', 2, 2],
    timeout: 15 * 60_000,
  });
  if (npm.error) fail(`npm could not be started (${npm.error.message}). Install Node.js with npm.`);
  if (npm.status !== 0) fail(`npm ci failed with ${npm.status ?? npm.signal}. Run \`npm ci\` to see why.`);
  mkdirSync(new URL('node_modules/', root), { recursive: true });
  writeFileSync(stamp, lock);
}
linkCommand();
