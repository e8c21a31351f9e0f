import { expect, test } from 'vitest';
import type { PreflightFacts } from '../../../../../activities/facts/facts.ts';
import { planTable } from '../../../../../activities/migration/planning/build-plan.ts';
import { planCarrying } from '../../../../../activities/migration/planning/plan-carrying.ts';
import { isRepeated, judgeAgain } from '../../../../../activities/migration/preflight/judge-again.ts';
import { runPreflight } from '../../../../../activities/migration/preflight/run-preflight.ts';
import { PREFLIGHT_CODES } from '../../../../../workflows/contract/migration/preflight-codes.ts';
import { toQuota } from '../../../../model/model-fixture.ts';
import { healthyFacts } from '../../../../support/preflight-facts.ts';

type Change = (facts: PreflightFacts) => unknown;

const TABLE = 'shop:orders';
const GRANT = { subject: `table ${TABLE}`, user: 'app', actions: 'RW' };
const coprocessor = (jar: string) => ({ coprocessor$1: `${jar}|a.Audit|1001|` });

/** The plan and the facts of a run whose table is copied. */
function copy(atPlan: Change = () => {}) {
  const facts = healthyFacts();
  for (const side of Object.values(facts.surroundings)) Object.assign(side, { hasGrants: true, hasQuotas: true });
  atPlan(facts);
  const [found] = facts.tables;
  const plan = { findings: runPreflight(facts), tables: [planTable(found!, { facts, runId: 'r' })] };
  found!.target = { ...structuredClone(found!.source), hasRows: true };
  facts.target.namespaces.push('shop');
  facts.target.tableNames.push(TABLE);
  return { facts, plan };
}

function judge(since: Change, atPlan?: Change): string[] {
  const { facts, plan } = copy(atPlan);
  since(facts);
  return judgeAgain(facts, plan).map(
    ({ isBlocking, message, fix }) => `${isBlocking ? 'blocks' : 'notes'}: ${message} ${fix}`,
  );
}

const carryAll: Change = ({ request }) => (request.carry = ['acls', 'quotas', 'groups']);

test.each<[string, Change, RegExp]>([
  ['a global grant', (f) => f.surroundings.source.globalGrants.push({ ...GRANT, subject: 'global' }), /grant 'app'/],
  ['a coprocessor of the source', (f) => (f.source.facts.settings['hbase.coprocessor.region.classes'] = 'a.B'), /a\.B/],
  [
    'a smaller cell size limit on the target',
    (f) => (f.target.facts.settings['hbase.server.keyvalue.maxsize'] = '9'),
    /9 bytes/,
  ],
  ['a version with a bug', (f) => (f.target.facts.version = '2.6.0'), /HBASE-28850/],
  ['a quota of the target', (f) => f.surroundings.target.quotas.push(toQuota(`table ${TABLE}`)), /new has quotas/],
  ['authorization that is off on the target', (f) => (f.surroundings.target.hasGrants = false), /asks no one/],
  [
    'compactions that are off',
    (f) => (f.tables[0]!.source.attributes['COMPACTION_ENABLED'] = 'false'),
    /compactions off/,
  ],
  [
    'a property of the namespace',
    (f) => f.surroundings.source.namespaces.push({ name: 'shop', properties: { a: 'b' } }),
    /alter_namespace 'shop'/,
  ],
  [
    'another RegionServer group',
    (f) => f.surroundings.source.groups.push({ name: 'fast', servers: 1, tables: [TABLE] }),
    /move_tables_rsgroup 'fast', \['shop:orders'\]/,
  ],
])('%s blocks the gate, with advice that does not need a changed request', (_, change, expected) => {
  const found = judge(change, carryAll);
  expect(found).toEqual([expect.stringMatching(/^blocks: /)]);
  expect(found[0]).toMatch(expected);
  expect(found[0]).not.toMatch(/"(carry|coprocessors|bug\..*)"/);
});

test.each<[string, Change]>([
  ['nothing', () => {}],
  ['a dead server', (f) => f.source.facts.deadServers.push('rs9')],
  ['compactions that are off on the copy', (f) => (f.tables[0]!.target!.attributes['COMPACTION_ENABLED'] = 'false')],
  [
    'the same quota on both clusters',
    (f) => Object.values(f.surroundings).map(({ quotas }) => quotas.push(toQuota('namespace shop'))),
  ],
  [
    "the group of the source's namespace",
    (f) => f.surroundings.source.namespaces.push({ name: 'shop', properties: { 'hbase.rsgroup.name': 'fast' } }),
  ],
])('%s causes no finding before the cutover', (_, change) => {
  expect(judge(change)).toEqual([]);
});

test("a coprocessor's new jar blocks the gate until the copy has it too, and so does a missing jar", () => {
  const atPlan: Change = (f) => (f.tables[0]!.source.attributes = coprocessor('/v1.jar'));
  const upgrade: Change = (f) => (f.tables[0]!.source.attributes = coprocessor('/v2.jar'));
  expect(judge(upgrade, atPlan)).toEqual([expect.stringMatching(/^blocks: .*v2\.jar.*v1\.jar/)]);
  expect(judge((f) => [upgrade(f), (f.tables[0]!.target!.attributes = coprocessor('/v2.jar'))], atPlan)).toEqual([]);
  expect(judge((f) => f.missingClasses.push('a.Audit'), atPlan)).toEqual([
    expect.stringMatching(/^blocks: .*v1\.jar.*Install the class or its jar for every server of new\.$/),
  ]);
});

test.each<[string, Change, boolean]>([
  ['are gone', () => {}, true],
  ['cannot be read', (f) => f.surroundings.source.unread.push({ what: 'permissions', why: 'timed out' }), false],
  ['are switched off', (f) => (f.surroundings.source.hasGrants = false), false],
])("when the source's permissions %s, whether they are revoked on the target is %s", (_, change, isRevoked) => {
  const { facts, plan } = copy((f) => [carryAll(f), f.surroundings.source.grants.push(GRANT)]);
  facts.surroundings.target.grants = facts.surroundings.source.grants.splice(0);
  change(facts);
  const carrying = planCarrying({ facts, plan, ownNamespaces: [], carried: undefined });
  expect(carrying?.toRevoke).toEqual(isRevoked ? [GRANT] : undefined);
});

/** Why the gate does not repeat a check. A new code has to be repeated, or to get a place here. */
const NOT_REPEATED = {
  'it concerns the claim, the copy or the compare, which are done or fail by themselves':
    /^(cluster\.(same-|wrong-|state-|too-old|token-|loopback-key)|snapshot\.|path\.|hdfs\.|target\.|gateway\.|security\.|run\.claimed|wave\.|wal\.|quota\.no-room|table\.(moved|name-|would-split|file-tracker|broken-regions)|family\.(unknown|left-out|prefix-tree|new-version|encrypted)|phoenix\.(incomplete|local-index|target-in-use)|group\.missing)/,
  'the watch reports it': /^(peer\.|disk\.|network\.|metrics\.|bulk-loads\.|cluster\.silent-server)/,
  'each attempt to cut over checks it':
    /^(cluster\.(no-master|no-servers|dead-servers|regions-in)|table\.read-only|clock\.|hold\.|redirect\.|rollback\.|rename\.refused)/,
};

test('each warning and error of the preflight is repeated before the fence, or has a reason why not', () => {
  const codes = Object.entries(PREFLIGHT_CODES).filter(([, { level }]) => level !== 'info');
  const countPlaces = (code: string) =>
    Number(isRepeated(code)) + Object.values(NOT_REPEATED).filter((pattern) => pattern.test(code)).length;
  expect(codes.map(([code]) => code).filter((code) => countPlaces(code) !== 1)).toEqual([]);
});
