import { expect } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import type { Place } from './foreign-project.ts';

const ENTRIES = {
  'temporal-hbase': 'HBasePlugin',
  'temporal-hbase/workflows': 'migrateTables',
  'temporal-hbase/client': 'MigrationClient',
  'temporal-hbase/sandbox': 'startSandbox',
};

/** The program that npm has linked into the project. Unlike `npx`, this never asks a registry for a missing one. */
export const COMMAND = 'node_modules/.bin/temporal-hbase';

/** All four entries load, by `import` and by `require`, and both halves of the command line run. */
export async function expectUsable(project: Place): Promise<void> {
  for (const [type, load] of [
    ['module', 'await import'],
    ['commonjs', 'require'],
  ]) {
    const kinds = Object.entries(ENTRIES).map(([entry, name]) => `typeof (${load}('${entry}')).${name}`);
    const loaded = await project.run(['node', `--input-type=${type}`, '--eval', `console.log(${kinds.join(', ')})`]);
    expect(loaded).toEqual({ exitCode: 0, stdout: 'function function function function\n', stderr: '' });
  }
  // Most commands run from one bundled file; `sandbox`, `worker` and `demo` run from the compiled modules.
  expect(await project.runOrFail([COMMAND, '--version'])).toBe(`${manifest.version}\n`);
  const status = await project.run([COMMAND, 'sandbox', 'status', '--state-dir', `${project.folder}/no-sandbox`]);
  expect(status.stdout).toContain('the sandbox is absent');
}
