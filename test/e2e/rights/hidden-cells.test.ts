/** HBase leaves out of a scan what its user may not see, without an error. Such a user must prove nothing. */
import { userInfo } from 'node:os';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startSandbox } from '../../../sandbox/index.ts';
import type { CompareReport } from '../../../workflows/contract/comparing/compare-tables.ts';
import { readFindings } from '../advice/follow-fixes.ts';
import { setInClustersFile } from '../backup/own-roots.ts';
import { openPlainClient, type PlainClient } from '../plain-client.ts';
import { type Bench, openBench, runWorkflow } from '../support.ts';

const SECURITY = 'org.apache.hadoop.hbase.security';
const toSite = (coprocessor: string) => ({
  'hbase.security.authorization': 'true',
  'hbase.superuser': `hbase,${userInfo().username}`,
  'hbase.coprocessor.master.classes': `${SECURITY}.${coprocessor}`,
  'hbase.coprocessor.region.classes': `${SECURITY}.${coprocessor}`,
});
const stack = new AsyncDisposableStack();
let bench: Bench;
let labeled: PlainClient;
let guarded: PlainClient;

beforeAll(async () => {
  const hbaseSite = { old: toSite('visibility.VisibilityController'), new: toSite('access.AccessController') };
  const { description } = stack.use(await startSandbox({ pinnedTemporal: true, hbaseSite }));
  [labeled, guarded] = [description.clusters.old, description.clusters.new].map((one) =>
    stack.use(openPlainClient(one)),
  );
  const create = (table: string): string => `create '${table}', 'd', 'e'; fill '${table}', 'd', 1..9, 'v', 1000`;
  const makeHome = `home = org.apache.hadoop.fs.Path.new('/user/ops'); org.apache.hadoop.security.UserGroupInformation.createRemoteUser('hdfs').java_send(:doAs, [java.security.PrivilegedExceptionAction], java.security.PrivilegedExceptionAction.impl { home.getFileSystem(plain_connection.getConfiguration).tap { |files| files.mkdirs(home) }.setOwner(home, 'ops', nil) })`;
  await Promise.all(
    [labeled, guarded].map((shell) =>
      shell.run("create_namespace 'shop'", create('shop:t'), create('shop:copy'), makeHome),
    ),
  );
  for (const side of ['old', 'new'])
    await setInClustersFile(description, ['clusters', side, 'environment', 'HADOOP_USER_NAME'], 'ops');
  bench = stack.use(await openBench(description, 'hidden'));
});

afterAll(() => stack.disposeAsync());

const compareOn = (cluster: string) =>
  runWorkflow<CompareReport>(bench, 'compareTables', {
    source: cluster,
    target: cluster,
    tables: ['shop:t'],
    targetTable: 'shop:copy',
  });

test('a user who does not see all labeled cells is refused by a migration, a copy and a compare', async () => {
  expect(await compareOn('old')).toMatchObject({ result: 'equal' });
  // Even a user who has every label misses the cells that exclude one.
  await labeled.run(
    "add_labels ['secret']; set_auths 'ops', ['secret']",
    "put 'shop:t', 'hidden', 'd:q', 'v', { VISIBILITY => '!secret' }",
  );
  await guarded.run("grant 'ops', 'RWCA'");
  expect(await labeled.readCells('shop:t')).toHaveLength(10);
  const listRefusing = async (): Promise<string[]> => {
    const request = { source: 'old', target: 'new', tables: ['shop:t'] };
    const types = ['migrateTables', 'copyTables'];
    const findings = await Promise.all(types.map((type) => readFindings(bench, type, request)));
    return types.filter((_, at) => findings[at].some(({ code }) => code === 'cells.hidden'));
  };

  expect
    .soft(await compareOn('old'))
    .toMatchObject({ result: 'incomplete', unread: [{ why: expect.stringContaining('visibility label') }] });
  expect.soft(await listRefusing()).toEqual(['migrateTables', 'copyTables']);
  await labeled.run("set_auths 'ops', ['system']");
  expect.soft(await listRefusing()).toEqual([]);
  expect(await compareOn('old')).toMatchObject({ result: 'different', tables: [{ differences: { onlyOnSource: 1 } }] });
});

test('a user who may read only some columns is refused by a compare', async () => {
  await guarded.run(
    "revoke 'ops'; grant 'ops', 'A'; fill 'shop:t', 'e', 1..1",
    "%w[shop:t shop:copy].each { |table| grant 'ops', 'R', table, 'd', 'q' }",
  );
  expect
    .soft(await compareOn('new'))
    .toMatchObject({ result: 'incomplete', unread: [{ why: expect.stringContaining('shop:t/e') }] });
  await guarded.run("grant 'ops', 'R', '@shop'");
  expect(await compareOn('new')).toMatchObject({ result: 'different', tables: [{ differences: { otherCells: 1 } }] });
});
