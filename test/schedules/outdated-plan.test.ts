import { describe, expect, test } from 'vitest';
import type { Grant } from '../../activities/hbase/surroundings.ts';
import { Failure } from '../../workflows/contract/failure.ts';
import type { MigrationStatus } from '../../workflows/contract/migration/status.ts';
import { toCurrentDetails } from '../../workflows/flow/migration/status/current-details.ts';
import { toQuota } from '../model/model-fixture.ts';
import { CONTINUED_RELEASES } from '../support/releases.ts';
import { CUTOVER, cutOver, findBlocker, isOfferedFrom, replicate } from './harness/moves.ts';
import { isBlockedBy, startSteeredRun, type SteeredRun } from './harness/steered-run.ts';
import { getBuilds } from './harness/upgrade/upgrade.ts';

type Steering = NonNullable<Parameters<typeof startSteeredRun>[0]>;
type Member = SteeredRun['old'];

const ORDERS = 'table shop:orders';
const grant = (user: string, actions: string, subject = ORDERS): Grant => ({ subject, user, actions });
const isOpen = ({ canCutOver }: MigrationStatus) => canCutOver;
const isOutdated = (status: MigrationStatus) =>
  isBlockedBy('plan-outdated')(status) && status.phase === 'awaiting-approval';
const listNotices = ({ notices }: MigrationStatus) => notices.map(({ message }) => message).join('\n');
const listGrants = ({ state }: Member) =>
  state.grants.map(({ subject, user, actions }) => `${user} ${actions} ${subject}`).toSorted();
const replace = <T>(list: T[], ...items: T[]) => list.splice(0, Infinity, ...items);

function secured({ input, ...more }: Steering = {}): Steering {
  return {
    ...more,
    input: { carry: ['acls', 'quotas'], ...input, cutover: { rollbackWindow: undefined, ...input?.cutover } },
    prepare: async (world) => {
      for (const name of ['old', 'new']) Object.assign(world.member(name).state, { hasGrants: true, hasQuotas: true });
      const { state } = world.member('old');
      if (input?.carry?.length !== 0) state.grants.push(grant('alice', 'RW'), grant('bob', 'R', 'namespace shop'));
      state.quotas.push(toQuota(ORDERS));
    },
  };
}

async function atGate(steering: Steering = {}): Promise<SteeredRun> {
  const run = await startSteeredRun(secured(steering));
  await run.until(isOpen);
  return run;
}

function changeSource({ old: { state } }: SteeredRun): void {
  replace(
    state.grants,
    grant('alice', 'R'),
    grant('carol', 'RW', 'table shop:items'),
    grant('dave', 'X', 'namespace shop'),
  );
  replace(state.quotas, toQuota('table shop:items'));
}

async function expectCarried(run: SteeredRun): Promise<void> {
  const report = await run.end();
  expect(report).toMatchObject({ phase: 'done', leaks: [], cutovers: [{ outcome: 'cut-over' }] });
  expect(listGrants(run.new)).toEqual(listGrants(run.old));
  expect(run.new.state.quotas).toEqual(run.old.state.quotas);
  expect(listNotices(report)).toContain('granted on new: ');
}

describe('grants and quotas that the run carries', () => {
  test('arrive as they are at the approval, which stays valid', async () => {
    const run = await atGate();
    changeSource(run);
    await run.approve();
    await expectCarried(run);
  });

  test('need no extra step if nothing has changed', async () => {
    const run = await atGate();
    await run.approve();
    expect(listNotices(await run.end())).not.toContain('since the plan');
    expect([run.countSteps('carryChanges'), run.new.state.quotas]).toEqual([0, [toQuota(ORDERS)]]);
  });

  test('arrive with the cutover of a standing replication', async () => {
    const run = await replicate(secured({ input: { carry: ['acls'] } }));
    changeSource(run);
    replace(run.old.state.quotas);
    await run.send('startCutover', { cutover: CUTOVER });
    await run.approve();
    await expectCarried(run);
  });

  test.each(CONTINUED_RELEASES)('arrive in a run that %s began', async (release) => {
    const { from, to } = await getBuilds(release);
    const run = await atGate({ build: from });
    changeSource(run);
    run.workers.upgrade(to, 100);
    await run.clock.runFor(5_000);
    await run.approve();
    await expectCarried(run);
  });

  test('arrive although an attempt dies between a revocation and a grant', async () => {
    const run = await atGate();
    changeSource(run);
    run.workers.onCall = ({ verb }) => {
      if (verb !== 'grant') return;
      run.workers.onCall = undefined;
      throw new Failure('hbase.failed', 'the master has gone');
    };
    await run.approve();
    await expectCarried(run);
  });

  test('are revoked again if the run carried them after the plan and the source has dropped them', async () => {
    const run = await startSteeredRun(secured());
    await run.until(({ phase }) => phase === 'copying');
    run.old.state.grants.push(grant('guest', 'R'));
    await run.until(isOpen);
    expect(listGrants(run.new)).toContain(`guest R ${ORDERS}`);
    changeSource(run);
    await run.approve();
    await expectCarried(run);
  });

  test('follow a table to its new name', async () => {
    const run = await atGate({
      input: { carry: ['acls'], tables: [{ table: 'shop:orders', as: 'shop:sales' }, 'shop:items'] },
    });
    replace(run.old.state.grants, grant('alice', 'R'), grant('carol', 'W'));
    await run.approve();
    await run.end();
    expect(listGrants(run.new)).toEqual(['alice R table shop:sales', 'carol W table shop:sales']);
  });

  test('leave alone what an operator has granted or revoked on the target', async () => {
    const run = await atGate();
    replace(run.new.state.grants, grant('alice', 'R'), grant('bob', 'RA', 'namespace shop'), grant('olga', 'R'));
    replace(run.old.state.grants, grant('alice', 'RW'));
    await run.approve();
    const { fix } = findBlocker(await run.until(isOutdated), 'plan-outdated')!;
    expect(fix).toContain("grant 'alice', 'RW', 'shop:orders'");
    expect(listGrants(run.new)).toEqual([`alice R ${ORDERS}`, 'bob A namespace shop', `olga R ${ORDERS}`]);
  });
});

describe('a changed grant or quota that the run does not carry', () => {
  const NOTHING = { input: { carry: [] } };

  test('voids an approval before any fence, and the gate reopens by itself once the target matches', async () => {
    const run = await atGate(NOTHING);
    run.old.state.grants.push(grant('carol', 'RW'));
    await run.approve();
    const status = await run.until(isOutdated);
    expect(listNotices(status)).toMatch(/no longer valid: .*carol RW on table shop:orders/);
    expect([status.canCutOver, run.countSteps('fenceTables'), listGrants(run.new)]).toEqual([false, 0, []]);
    expect(toCurrentDetails(status)).toMatch(/carol RW.* → the query status says what to do; or send resume/);
    await expect(run.send('resume')).rejects.toThrow('nothing waits for resume');
    run.new.state.grants.push(grant('carol', 'RW'));
    await run.approve();
    expect(await run.end()).toMatchObject({ phase: 'done' });
  });

  test('voids an approval before a way back alters the copies', async () => {
    const run = await atGate({ input: { carry: [], cutover: { rollbackWindow: '1h' } } });
    run.old.state.grants.push(grant('carol', 'RW'));
    await run.approve();
    expect(listNotices(await run.until(isOutdated))).toMatch(/no longer valid: .*carol RW/);
    expect(run.countSteps('planWayBack')).toBe(0);
  });

  test('is accepted by name, only as it was shown, and is not read during the write pause', async () => {
    const run = await atGate(NOTHING);
    run.old.state.grants.push(grant('carol', 'RW', 'global'));
    await run.approve();
    await run.until(isOutdated);
    await run.send('resume', { code: 'plan-outdated' });
    await run.until(isOpen);
    run.old.state.grants.push(grant('dave', 'RW', 'global'));
    await run.approve();
    expect(findBlocker(await run.until(isOutdated), 'plan-outdated')?.message).toContain('dave RW');
    await run.send('resume', { code: 'plan-outdated' });
    await run.until(isOpen);
    // A pause can begin at any time from here on, so only the checks around it may read, each on both clusters: one
    // before the target is prepared, one before the fence, and one after the switch.
    let reads = 0;
    run.workers.onCall = ({ verb }) => void (reads += Number(verb === 'readSurroundings'));
    await run.clock.runFor(120_000);
    expect(reads).toBe(0);
    await run.approve();
    expect(await run.end()).toMatchObject({ phase: 'done' });
    expect(reads).toBe(6);
  });

  test('is only a notice if the request accepts its code, or if its finding is not a warning', async () => {
    const adjust: Steering['adjust'] = (drawn) => ({
      ...drawn,
      input: { ...drawn.input, acceptWarnings: [...(drawn.input.acceptWarnings ?? []), 'acl.not-carried'] },
    });
    const run = await atGate({ ...NOTHING, adjust });
    changeSource(run);
    await run.approve();
    const notices = listNotices(await run.end());
    expect(notices).toMatch(/since the plan: .*carol RW/);
    expect(notices).toMatch(/since the plan: old has quotas that new lacks: table shop:items/);
  });

  test('blocks a rollback only if it has changed since the cutover', async () => {
    const run = await cutOver({
      ...secured({ input: { cutover: { rollbackWindow: '1h' } } }),
      prepare: async (world) => {
        for (const name of ['old', 'new']) world.member(name).state.hasGrants = true;
        world.member('old').state.grants.push(grant('alice', 'RW'));
        world.member('new').state.grants.push(grant('admin', 'RW', 'global'));
      },
    });
    await run.send('rollBack');
    await run.until(isOpen);
    replace(run.new.state.grants, grant('admin', 'RW', 'global'), grant('carol', 'R'));
    await run.approve();
    const { message } = findBlocker(await run.until(isOutdated), 'plan-outdated')!;
    expect(message).toMatch(/carol R on table shop:orders.*alice RW on table shop:orders/);
    expect(message).not.toContain('admin');
    await run.send('resume', { code: 'plan-outdated' });
    await run.approve();
    await run.until(isOfferedFrom('old'));
    expect(listGrants(run.old)).toEqual([`alice RW ${ORDERS}`]);
  });
});

describe('what changes after the last check', () => {
  /** Makes the change while writes are fenced, and returns what the report says of it. */
  async function changeInPause(steering: Steering, change: (run: SteeredRun) => unknown) {
    const setMark = async (input, real) => {
      await change(run);
      return real(input);
    };
    const run: SteeredRun = await atGate({ ...steering, sabotage: { setMark } });
    await run.approve();
    const { residues } = await run.end();
    const late = residues.filter(({ what }) => !/^(fence|scope) /.test(what));
    return { run, named: late.map(({ cluster, what, command }) => `${cluster}: ${what} (${command})`) };
  }

  test('is carried if it is a new permission, and named if it is a revocation or a quota', async () => {
    const { run, named } = await changeInPause({}, changeSource);
    const kept = [`alice RW ${ORDERS}`, 'bob R namespace shop'];
    expect(listGrants(run.new)).toEqual([...kept, 'carol RW table shop:items', 'dave X namespace shop']);
    expect(run.new.state.quotas).toEqual([toQuota(ORDERS)]);
    expect(named).toEqual([
      expect.stringMatching(/^new: it keeps permissions .*bob R on namespace shop, alice W on table shop:orders/),
      expect.stringMatching(/^new: it gets the quotas of the approval, but those for shop:(orders|items), shop:/),
    ]);
  });

  test('follows a table to its new name', async () => {
    const input = { carry: ['acls' as const], tables: [{ table: 'shop:orders', as: 'shop:sales' }, 'shop:items'] };
    const { run, named } = await changeInPause({ input }, ({ old }) => old.state.grants.push(grant('carol', 'W')));
    expect(listGrants(run.new)).toEqual([
      'alice RW table shop:sales',
      'bob R namespace shop',
      'carol W table shop:sales',
    ]);
    expect(named).toEqual([]);
  });

  test('is named with its command if the run carries nothing', async () => {
    const { named } = await changeInPause({ input: { carry: [] } }, ({ old }) =>
      old.state.grants.push(grant('carol', 'RW')),
    );
    expect(named).toEqual([
      expect.stringMatching(/carol RW on table shop:orders.*\(Run in .*grant 'carol', 'RW', 'shop:orders'/),
    ]);
  });

  test('is named if it is a table that matches the request', async () => {
    const create = async ({ old: { cluster } }: SteeredRun) => {
      for (const table of ['shop:late', 'elsewhere'])
        await cluster.createTable({ table, families: [{ name: 'd' }], splitKeys: [] });
    };
    const { named } = await changeInPause({ input: { tables: ['shop:*'] } }, create);
    expect(named).toEqual([expect.stringMatching(/^old: the new table shop:late .*--tables shop:late\)$/)]);
  });

  test('is called unknown if the look fails, and the run completes', async () => {
    const findLateChanges = () => Promise.reject(new Failure('hbase.refused', 'no right'));
    const run = await atGate({ sabotage: { findLateChanges } });
    await run.approve();
    const report = await run.end();
    expect([report.phase, report.leaks]).toEqual(['done', []]);
    expect(listNotices(report)).toMatch(/it is unknown whether tables, .*no right/);
  });
});
