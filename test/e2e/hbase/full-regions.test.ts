import { expect, test } from 'vitest';
import { openPlainClient } from '../plain-client.ts';
import { sharedSandbox } from '../support.ts';
import { newNamespace, openClusters } from './open-clusters.ts';

test.each(['old', 'new'] as const)('%s: only the full regions of the named tables are flushed', async (name) => {
  const sandbox = sharedSandbox();
  await using clusters = openClusters(sandbox.clustersFile);
  await using shell = openPlainClient(sandbox.clusters[name]);
  const namespace = newNamespace();
  const [table, other] = [`${namespace}:full`, `${namespace}:full2`];
  await shell.run(`create_namespace '${namespace}'`);
  for (const one of [table, other])
    await shell.run(
      `create '${one}', 'd', { SPLITS => ['r100'] }`,
      `fill '${one}', 'd', 1..30, 'v' * 100_000`,
      `fill '${one}', 'd', 101..103`,
    );
  await clusters.cluster(name).flushFullRegions([table], 20_000);
  const countFiles = (one: string) => shell.run(`count_store_files '${one}', '*'`);
  expect([await countFiles(table), await countFiles(other)]).toEqual(['1', '0']);
});
