// Makes `npx temporal-hbase` work in a clone, by linking it into node_modules/.bin like an installed package. Node
// runs the sources directly.
import { chmodSync, existsSync, rmSync, symlinkSync } from 'node:fs';

const root = new URL('..', import.meta.url);

export function linkCommand() {
  const link = new URL('node_modules/.bin/temporal-hbase', root);
  if (existsSync(link)) return;
  rmSync(link, { force: true });
  symlinkSync('../../client/bin.ts', link);
  chmodSync(new URL('client/bin.ts', root), 0o755);
}
