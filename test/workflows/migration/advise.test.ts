import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Advice } from '../../../client/render/migration/advice.ts';
import { cliOn } from '../command-line.ts';
import { type ModelEnvironment, startModelEnvironment } from '../model-environment.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

test('advise: each table has its way; what a migration refuses does not hide the others', async () => {
  await env.withWorld(async (site) => {
    await site.addTables(['shop:a', 'shop:closed', 'shop:open']);
    await site.source.cluster.alterTable('shop:closed', { readOnly: true });
    const cli = cliOn(env, site.taskQueue);
    const { exitCode, stdout } = await cli([
      'advise',
      '--source',
      'old',
      '--target',
      'new',
      '--tables',
      'shop:*',
      '--json',
    ]);
    const advice = JSON.parse(stdout) as Advice[];
    expect(advice.map(({ table, way }) => [table, way])).toEqual([
      ['shop:a', 'migrate'],
      ['shop:open', 'migrate'],
      ['shop:closed', 'backup'],
    ]);
    expect(exitCode).toBe(5);
    const alone = await cli(['advise', '--source', 'old', '--target', 'new', '--tables', 'shop:closed']);
    expect(alone.stdout).toContain(
      'shop:closed: backup now, then backup restore on the target\n  why:   shop:closed is READONLY',
    );
  });
});
