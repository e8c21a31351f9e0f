import { expect, test } from 'vitest';
import { expectInstantRestored } from '../backup/restore-an-instant.ts';
import { newNamespace } from '../hbase/open-clusters.ts';
import { openHBaseTools } from './hbase-tools.ts';
import { startLiveMigration, useHosts } from './hosts-world.ts';

const profile = useHosts();

const [LINKED_LIST, LOAD_TEST] = ['test.IntegrationTestBigLinkedList', 'util.LoadTestTool'];
const [NODES, KEYS] = [5_000, 1_000];

test("like hosts: HBase's own test tools write through a migration with a half-open link, and verify on the target", async () => {
  const { clusters, links } = profile.sandbox;
  const [onSource, onTarget] = [await openHBaseTools(clusters.old), await openHBaseTools(clusters.new)];
  const [list, loaded] = [`${newNamespace()}_list`, `${newNamespace()}_loaded`];
  const listOptions = [
    `-DIntegrationTestBigLinkedList.table=${list}`,
    '-Dhbase.test.regions-per-server=1',
    '-Dgenerator.big.family.value.size=100',
    // The tool is not to stop or start any server.
    '--monkey=calm',
    '--noClusterCleanUp',
  ];
  let rounds = 0;
  const writeRound = async () => {
    const round = rounds++;
    await onSource(LINKED_LIST, ...listOptions, 'Generator', 1, NODES, `/${list}/${round}`, NODES / 10, 10);
    // Without `-skip_init` the tool disables and alters its table.
    const init = round === 0 ? ['-num_regions_per_server', 1] : ['-skip_init'];
    const keys = ['-start_key', round * KEYS, '-num_keys', KEYS];
    await onSource(LOAD_TEST, '-tn', loaded, ...init, '-write', '2:50:2', ...keys);
  };

  await writeRound();
  // With 14 ordinary JVMs on two cores, three tables are at the limit of the default bound. `broken-links.ts` tests that bound.
  await using migration = await startLiveMigration(profile, [list, loaded], { maxWritePause: '60s' });
  await migration.untilStep('takeSnapshot');
  await Promise.all([writeRound(), migration.untilStep('waitForCatchUp')]);
  await links!.breakLink('old to new', 'half-open');
  await writeRound();
  await links!.healLinks();
  await migration.approve();
  await migration.expectNothingLost();

  expect(await onTarget(LINKED_LIST, ...listOptions, 'Verify', `/${list}`, 1)).toContain(
    `\tREFERENCED=${rounds * NODES}\n`,
  );
  // It ends with an error if a key is missing, or has other columns than were written.
  await onTarget(LOAD_TEST, '-tn', loaded, '-skip_init', '-read', '100:8', '-num_keys', rounds * KEYS);
});

test('like hosts: a backup and archived WALs bring a table back as it was at an instant', async () => {
  await expectInstantRestored(profile.bench, 'backups');
  expect(await profile.bench.findNewLeaks()).toEqual([]);
});
