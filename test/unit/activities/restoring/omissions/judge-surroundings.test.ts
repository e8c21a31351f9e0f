import { describe, expect, test } from 'vitest';
import type { Surroundings } from '../../../../../activities/hbase/cluster.ts';
import type { Grant } from '../../../../../activities/hbase/surroundings.ts';
import { type ArrivingTable, toSavedSurroundings } from '../../../../../activities/restoring/omissions/arrival.ts';
import { judgeSurroundings } from '../../../../../activities/restoring/omissions/judge-surroundings.ts';
import type { Finding } from '../../../../../workflows/contract/findings.ts';
import { clusterFacts, nothingAround } from '../../../../support/preflight-facts.ts';

interface Given {
  source?: Partial<Surroundings>;
  here?: Partial<Surroundings>;
  table?: Partial<ArrivingTable>;
  namespaces?: string[];
  version?: string;
}

function judge({ source, here, table, namespaces = ['shop'], version = '2.6.1' }: Given): Finding[] {
  const saved = toSavedSurroundings({ ...nothingAround(), hasGrants: true, ...source }, ['shop:a']);
  const facts = { ...clusterFacts('new', version), homeDir: 'hdfs://new/user/ops' };
  const surroundings = { ...nothingAround(), hasGrants: true, ...here };
  const arriving = { from: 'shop:a', as: 'shop:a', isNew: true, saved, ...table };
  return judgeSurroundings([arriving], { cluster: 'new', facts, namespaces, surroundings });
}

const listCommands = (given: Given): string[] => judge(given).flatMap(({ commands = [] }) => commands);
const grant = (actions: string, more: Partial<Grant> = {}): Grant => ({
  subject: 'table shop:a',
  user: 'app',
  actions,
  ...more,
});
const OF_NAMESPACE = grant('R', { subject: 'namespace shop' });

describe('permissions', () => {
  test.each<[string, Given, string[]]>([
    [
      'of the table go to its new name',
      { source: { grants: [grant('RW')] }, table: { as: 'shop:b' } },
      ["grant 'app', 'RW', 'shop:b'"],
    ],
    ['of another table are ignored', { source: { grants: [grant('R', { subject: 'table shop:x' })] } }, []],
    [
      'of a superuser, or of the user who creates the table, are not needed',
      { source: { grants: [grant('A', { user: 'hbase' }), grant('A', { user: 'ops' })] } },
      [],
    ],
    [
      'that a wider grant gives already are not needed',
      { source: { grants: [grant('R', { family: 'd' })] }, here: { grants: [OF_NAMESPACE] } },
      [],
    ],
    [
      'on one family do not cover the table',
      { source: { grants: [grant('R')] }, here: { grants: [grant('R', { family: 'd' })] } },
      ["grant 'app', 'R', 'shop:a'"],
    ],
    [
      'take nothing away that the user has',
      { source: { grants: [grant('W')] }, here: { grants: [grant('RX')] } },
      ["grant 'app', 'RWX', 'shop:a'"],
    ],
    [
      'of a namespace give no rights on other tables',
      { source: { grants: [OF_NAMESPACE, grant('W')] } },
      ["grant 'app', 'RW', 'shop:a'"],
    ],
    [
      'of a namespace that the run creates stay those of the namespace',
      { source: { grants: [OF_NAMESPACE] }, namespaces: [] },
      ["grant 'app', 'R', '@shop'"],
    ],
    [
      'that are global make no one an administrator',
      {
        source: { globalGrants: [grant('RCA', { subject: 'global' }), grant('A', { subject: 'global', user: 'dba' })] },
      },
      ["grant 'app', 'R', 'shop:a'"],
    ],
    [
      'follow a renamed family, and skip one that is left out',
      {
        source: { grants: [grant('R', { family: 'd', qualifier: 'q' }), grant('R', { family: 'e' })] },
        table: { families: [{ name: 'd', as: 'n' }] },
      },
      ["grant 'app', 'R', 'shop:a', 'n', 'q'"],
    ],
    [
      'keep a name with quotes as text',
      { source: { grants: [grant('R', { user: "o'neil\n" })] } },
      [String.raw`grant 'o\'neil ', 'R', 'shop:a'`],
    ],
  ])('%s', (_, given, commands) => {
    expect(listCommands(given)).toEqual(commands);
  });

  test.each<[string, Given]>([
    ['were not recorded', { table: { saved: undefined } }],
    ['could not read', { source: { unread: [{ what: 'permissions', why: 'denied' }] } }],
    ['the source had none', { source: { hasGrants: false } }],
  ])('are reported as unknown ("%s") only for a new table on a cluster that checks permissions', (why, given) => {
    expect(judge(given)).toMatchObject([
      { code: 'restore.permissions-unknown', message: expect.stringContaining(why) },
    ]);
    expect(judge({ ...given, here: { hasGrants: false } })).toEqual([]);
    expect(judge({ ...given, table: { ...given.table, isNew: false } })).toEqual([]);
  });

  test('get no commands on a cluster without authorization, only a note that everyone has access', () => {
    const findings = judge({ source: { grants: [grant('R')] }, here: { hasGrants: false } });
    expect(findings).toMatchObject([{ message: expect.stringContaining('everyone can read') }]);
    expect(findings[0]?.commands).toBeUndefined();
  });

  test('get at most 1,000 commands, and the finding says that there are more', () => {
    const grants = Array.from({ length: 1_200 }, (_, at) => grant('R', { user: `user${at}` }));
    const [finding] = judge({ source: { grants } });
    expect([finding?.commands?.length, finding?.fix]).toEqual([1_000, expect.stringContaining('1000 of 1200')]);
  });
});

describe('quotas, groups and properties', () => {
  const text = 'USER => app, TYPE => THROTTLE, THROTTLE_TYPE => WRITE_SIZE, LIMIT => 1.50M/min, SCOPE => MACHINE';
  const source = {
    quotas: [{ subject: 'table shop:a', text, request: '00' }],
    spaceQuotas: [{ subject: 'namespace shop', limitBytes: 2_048, policy: 'NO_WRITES' }],
    groups: [{ name: 'fast', servers: 1, tables: ['shop:a'] }],
    namespaces: [{ name: 'shop', properties: { team: 'orders' } }],
  };

  test('of a new table in a new namespace get one command each', () => {
    expect(
      listCommands({ source, namespaces: [], here: { groups: [{ name: 'fast', servers: 1, tables: [] }] } }),
    ).toEqual([
      "set_quota TYPE => THROTTLE, THROTTLE_TYPE => WRITE, USER => 'app', TABLE => 'shop:a', LIMIT => '1572864B/min'",
      "move_tables_rsgroup 'fast', ['shop:a']",
      "set_quota TYPE => SPACE, NAMESPACE => 'shop', LIMIT => '2048B', POLICY => NO_WRITES",
      "alter_namespace 'shop', {METHOD => 'set', 'team' => 'orders'}",
    ]);
  });

  test('that the cluster does not support are reported without a command', () => {
    const findings = judge({ source, here: { hasQuotas: false } });
    expect(findings).toMatchObject([{ code: 'restore.no-quotas', message: expect.stringContaining('group fast') }]);
    expect(findings[0]?.commands).toBeUndefined();
  });

  test.each([
    ['2.2.0', [expect.stringMatching(/SCOPE => CLUSTER$/)]],
    ['2.1.10', []],
  ])('a cluster-wide throttle gets a command only if the shell of HBase %s supports it', (version, lines) => {
    const quotas = [{ subject: 'table shop:a', text: text.replace('MACHINE', 'CLUSTER'), request: '00' }];
    expect(listCommands({ source: { quotas }, version })).toEqual(lines);
  });

  test('the newer kinds of throttles get a command, or the true reason why there is none', () => {
    const toSource = (kind) => ({
      quotas: [{ subject: 'table shop:a', text: `TYPE => THROTTLE, THROTTLE_TYPE => ${kind}`, request: '00' }],
    });
    expect(listCommands({ source: toSource('ATOMIC_READ_SIZE, LIMIT => 5M/sec'), version: '3.0.0' })).toEqual([
      "set_quota TYPE => THROTTLE, THROTTLE_TYPE => 'ATOMIC_READ', TABLE => 'shop:a', LIMIT => '5M/sec'",
    ]);
    const [{ message }] = judge({ source: toSource('REQUEST_HANDLER_USAGE_MS, LIMIT => 900ms/sec'), version: '3.0.0' });
    expect([message.includes('needs Admin.setQuota'), message.includes('lacks')]).toEqual([true, false]);
  });

  test('of an existing table are left as they are', () => {
    expect(judge({ source, table: { isNew: false } })).toEqual([]);
  });
});
