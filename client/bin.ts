#!/usr/bin/env node
import { existsSync } from 'node:fs';
import module from 'node:module';
// The published executable. Older versions of Node cannot parse what `main` imports, so check the version first.
if (Number.parseInt(process.versions.node, 10) < 26) {
  console.error(
    `temporal-hbase needs Node.js 26 or newer; this is ${process.version}. Install a newer one and run again.`,
  );
  process.exit(14);
}
// Cache the compiled code of all later imports: Temporal's SDK then loads in half the time.
module.enableCompileCache();
// The package also ships a bundle for the commands that do not reach clusters. It loads in two thirds of the time.
const bundle = new URL('bundle.js', import.meta.url);
const [command = '', ...options] = process.argv.slice(2);
const reachesClusters =
  ['worker', 'serve', 'init', 'sandbox', 'demo'].includes(command) ||
  options.some((option) => option.startsWith('--clusters'));
const isBundled = !reachesClusters && existsSync(bundle);
await (isBundled ? import(bundle.href) : import('./main.ts'));
