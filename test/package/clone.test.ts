import { existsSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { createClone, createPlace } from './foreign-project.ts';

const QUIET = { npm_config_prefer_offline: 'true', npm_config_audit: 'false' };

describe('a fresh clone', () => {
  test('npm ci builds nothing, so an error in the sources cannot stop it; npm pack reports that error', async () => {
    await using clone = await createClone();
    await clone.write({ 'worker/broken.ts': "export const count: number = 'one';\n" });
    expect((await clone.run(['npm', 'ci'], QUIET)).exitCode).toBe(0);
    expect(existsSync(path.join(clone.folder, 'dist'))).toBe(false);

    const packed = await clone.run(['npm', 'pack'], QUIET);
    expect(packed.stdout + packed.stderr).toContain('worker/broken.ts');
    expect(packed.exitCode).not.toBe(0);
  });

  test('npm pack installs the tools that it needs, and the tarball installs globally', async () => {
    await using clone = await createClone();
    await using prefix = await createPlace();
    await clone.runOrFail(['npm', 'pack'], QUIET);
    const tarball = `./temporal-hbase-${manifest.version}.tgz`;
    await clone.runOrFail(
      ['npm', 'install', '--global', '--prefix', prefix.folder, '--ignore-scripts', tarball],
      QUIET,
    );
    expect(await prefix.runOrFail(['bin/temporal-hbase', '--version'])).toBe(`${manifest.version}\n`);
  });

  test('npm install --global of its folder builds it', async () => {
    await using clone = await createClone();
    await using prefix = await createPlace();
    await clone.runOrFail(['npm', 'install', '--global', '--prefix', prefix.folder, '.'], QUIET);
    expect(await prefix.runOrFail(['bin/temporal-hbase', '--version'])).toBe(`${manifest.version}\n`);
  });
});
