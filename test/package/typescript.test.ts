import path from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createForeignProject, ROOT, type Place } from './foreign-project.ts';
import { readPage, readPluginPrograms } from './read-page.ts';

const ENTRIES = `
import { HBasePlugin, type HBasePluginOptions } from 'temporal-hbase';
import { MigrationClient, type MigrateTablesInput } from 'temporal-hbase/client';
import { migrateTables } from 'temporal-hbase/workflows';
import { startSandbox } from 'temporal-hbase/sandbox';
const input: MigrateTablesInput = { source: 'old', target: 'new', tables: ['shop:*'] };
// @ts-expect-error a table list is a must: an input that is any would hide it
const wrong: MigrateTablesInput = { source: 'old', target: 'new' };
export const used: [HBasePluginOptions, unknown[]] = [
  { clusters: 'x' },
  [HBasePlugin, MigrationClient, migrateTables, startSandbox, input, wrong],
];
`;

/** The last compiler that has all settings of the page's table. Ours is newer. */
const USERS_COMPILER = 'node_modules/typescript/bin/tsc';
const OUR_COMPILER = path.join(ROOT, 'node_modules/typescript/bin/tsc');
const STRICT = ['--noEmit', '--strict', '--skipLibCheck', '--target', 'es2023', '--types', 'node'];

const programs = readPluginPrograms();

/** Each module setting of the table in docs/plugin.md, with what the page says of both kinds of projects. */
const settings = [
  ...readPage('plugin.md').matchAll(/^\| (`.*`) \| (.*) \| (works|error \w+) \| (works|error \w+) \|$/gm),
].flatMap(([, modules = '', resolution = '', esm, commonjs]) =>
  modules.split(', ').map((module) => ({
    options: `--module ${module}${resolution.startsWith('`') ? ` --moduleResolution ${resolution}` : ''}`.replaceAll(
      '`',
      '',
    ),
    esm,
    commonjs,
  })),
);

let project: Place;
beforeAll(async () => {
  project = await createForeignProject({ from: 'tarball', sdk: 'newest' });
  await project.runOrFail(['npm', 'install', '--no-audit', '--no-fund', 'typescript@5.9.3', '@types/node@22']);
  await project.write({ ...programs, 'entries.mts': ENTRIES, 'entries.cts': ENTRIES });
});
afterAll(() => project?.[Symbol.asyncDispose]());

test.each([
  ['5.9', USERS_COMPILER],
  ['7', OUR_COMPILER],
])('the programs of the plugin page and all entries: TypeScript %s accepts them', async (_, compiler) => {
  const files = [...Object.keys(programs), 'entries.mts', 'entries.cts'];
  const options = [...STRICT, '--module', 'nodenext', '--allowImportingTsExtensions'];
  expect(await project.run(['node', compiler, ...options, ...files])).toMatchObject({ stdout: '', exitCode: 0 });
});

test('the plugin page: its table of module settings is found', () => {
  expect(settings).toHaveLength(7);
});

test.each(settings)('$options: the compiler answers what the plugin page says', async ({ options, esm, commonjs }) => {
  const { stdout } = await project.run([
    'node',
    USERS_COMPILER,
    ...STRICT,
    ...options.split(' '),
    'entries.mts',
    'entries.cts',
  ]);
  const judge = (file: string) => new RegExp(`^${file}.*?: (error TS\\d+)`, 'm').exec(stdout)?.[1] ?? 'works';
  expect({ esm: judge('entries.mts'), commonjs: judge('entries.cts') }).toEqual({ esm, commonjs });
  expect(stdout).not.toMatch(/^error /m);
});
