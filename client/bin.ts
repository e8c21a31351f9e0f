#!/usr/bin/env node
import { existsSync } from 'node:fs';
import module from 'node:module';
// The published program. Older Node cannot even read what main imports, so the version is looked at first.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
if (major < 22 || (major === 22 && minor < 18)) {
  console.error(
    `temporal-hbase needs Node.js 22.18 or newer; this is ${process.version}. Install a newer one and run again.`,
  );
  process.exit(14);
}
// What is imported from here on is compiled once per machine: Temporal's SDK takes half as long the second time.
module.enableCompileCache();
// The package has all that these commands do not need in one file more, which loads in two thirds of the time.
const bundle = new URL('bundle.js', import.meta.url);
const [command = '', ...options] = process.argv.slice(2);
const reachesClusters =
  ['worker', 'serve', 'init', 'sandbox', 'demo'].includes(command) ||
  options.some((option) => option.startsWith('--clusters'));
const isBundled = !reachesClusters && existsSync(bundle);
await (isBundled ? import(bundle.href) : import('./main.ts'));
