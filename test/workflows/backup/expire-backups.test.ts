import { afterAll, beforeAll, expect, test as inOrder } from 'vitest';
import type { CatalogueSummary } from '../../../workflows/contract/backup/catalogue.ts';
import type { ExpiryReport } from '../../../workflows/contract/backup/expiry.ts';
import type { OperationStatus } from '../../../workflows/contract/operation-status.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { backUp, holdAt, listLeft, PLACE, runIdOf, write } from './backup-site.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readFailure } from '../workflow-environment.ts';
import { cliOn } from '../command-line.ts';

const test = inOrder.concurrent;

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

const EXPIRY = { ...PLACE, keep: { last: 1 } };

async function twoBackups(site: Site): Promise<string[]> {
  await site.addTables(['shop:a', 'shop:b']);
  const first = await backUp(site);
  write(site.source, 'shop:a', ['10', '00']);
  return [first, await backUp(site)];
}

async function listIds({ run }: Site): Promise<string[]> {
  return (await run<CatalogueSummary>('listBackups', PLACE)).backups.map(({ id }) => id);
}

test('an expiry without input fails with an example, and one with a bad input names every problem', async () => {
  await env.withWorld(async (site) => {
    const empty = await readFailure(await site.launch('expireBackups', undefined));
    expect(empty.type).toBe('request.invalid');
    expect(empty.message).toContain('"root": "backups"');
    const wrong = await readFailure(
      await site.launch('expireBackups', { ...PLACE, keep: {}, dryRun: true, colour: 1 }),
    );
    expect(wrong.type).toBe('request.invalid');
    expect(wrong.message).toMatch(/keep[\s\S]*colour|colour[\s\S]*keep/);
    const unknown = await readFailure(await site.launch('expireBackups', { ...EXPIRY, root: 'none' }));
    expect(unknown.message).toContain('known names: staging, backups');
  });
});

test('an expiry deletes the backups that no rule keeps', async () => {
  await env.withWorld(async (site) => {
    const [first, second] = await twoBackups(site);
    const handle = await site.launch('expireBackups', EXPIRY);
    const report = (await handle.result()) as unknown as ExpiryReport;
    expect(report).toMatchObject({ expired: [first], root: 'backups', dryRun: false });
    expect(await listIds(site)).toEqual([second]);
    expect(listLeft(site.source)).toEqual([]);
    expect(await handle.query<OperationStatus>('status')).toMatchObject({ operation: 'expiry', phase: 'done' });
  });
});

test('following an expiry shows what is in the trash, and when the grace period ends', async () => {
  await env.withWorld(async (site) => {
    await twoBackups(site);
    const handle = await site.launch('expireBackups', { ...EXPIRY, grace: '1h' });
    const readBlockers = async () => (await handle.query<OperationStatus>('status')).blockers ?? [];
    await waitUntil('it waits', async () => (await readBlockers()).length > 0);
    const { since } = (await readBlockers())[0]!;
    const onWrite = (text: string) => void (text.includes('trash holds') && handle.cancel());
    const { stdout } = await cliOn(env, site.taskQueue)(['status', handle.workflowId, '--watch'], { onWrite });
    const end = new Date(Date.parse(since) + 3_600_000).toISOString();
    expect(stdout).toMatch(new RegExp(`the trash holds 2 snapshot manifests and .*;\\s+at ${end} it is checked again`));
    expect(stdout).not.toContain('copied');
    expect(await readBlockers()).toEqual([]);
  });
});

test('in a locked root, an expiry keeps young backups and young orphan files, and says until when', async () => {
  await env.withWorld(async (site) => {
    const ids = await twoBackups(site);
    const root = site.roots.get('backups')!;
    const { files } = site.source.cluster;
    const orphan = `${root.uri}/archive/data/shop/a/0123/d/abcdef`;
    await files.create(orphan, 'of an export that was cancelled');
    site.roots.set('backups', { ...root, lockMs: 86_400_000 });
    for (const dryRun of [true, false]) {
      const report = await site.run<ExpiryReport>('expireBackups', { ...EXPIRY, dryRun });
      expect(report).toMatchObject({ expired: [], freed: { files: 0 } });
      expect(report.decisions[0]).toMatchObject({
        action: 'keep',
        reason: expect.stringMatching(/^locked until 20\S+Z$/),
      });
    }
    site.roots.set('backups', { ...root, lockMs: 1 });
    expect(await site.run('expireBackups', EXPIRY)).toMatchObject({ expired: ids.slice(0, 1) });
    expect(await files.read(orphan)).toBeUndefined();
  });
});

test('cleanRun releases the lease of a terminated expiry, and the next expiry finishes the work', async () => {
  await env.withWorld(async (site) => {
    const [first, second] = await twoBackups(site);
    const held = holdAt(site, { cluster: 'old', verb: 'files.move' });
    const handle = await site.launch('expireBackups', EXPIRY);
    await held.seen();
    const runId = await runIdOf(handle);
    await handle.terminate('by the test');
    held.release();
    expect(listLeft(site.source)).not.toEqual([]);
    const report = await site.run<CleanReport>('cleanRun', { runId });
    expect(report).toMatchObject({ outcome: 'undone', leaks: [] });
    // The attempt that was under way hears of the end with its next heartbeat, and finds its lease gone.
    await waitUntil('nothing is left', () => Promise.resolve(listLeft(site.source).length === 0), 30_000);
    expect(await site.run('expireBackups', EXPIRY)).toMatchObject({ expired: [first] });
    expect(await listIds(site)).toEqual([second]);
  });
});

test('a cancelled expiry releases the root, and the next one finishes the work', async () => {
  await env.withWorld(async (site) => {
    const [first] = await twoBackups(site);
    const held = holdAt(site, { cluster: 'old', verb: 'listRoot' });
    const handle = await site.launch('expireBackups', EXPIRY);
    await held.seen();
    await handle.cancel();
    held.release();
    await expect(handle.result()).rejects.toMatchObject({ cause: { name: 'CancelledFailure' } });
    expect(listLeft(site.source)).toEqual([]);
    expect(await site.run('expireBackups', EXPIRY)).toMatchObject({ expired: [first] });
  });
});

test('expiry: deletes the events of a backup that expired longer ago than auditFor', async () => {
  await env.withWorld(async (site) => {
    const ids = [...(await twoBackups(site)), await backUp(site, {})];
    const root = site.roots.get('backups')!;
    const listEvents = async () =>
      (await site.source.cluster.files.list(`${root.uri}/.temporal-hbase/events`)).map(({ name }) => name);
    await site.run('expireBackups', EXPIRY);
    expect(await listEvents()).toEqual(ids.slice(0, 2).toSorted());
    site.roots.set('backups', { ...root, auditMs: 1 });
    await site.run('expireBackups', EXPIRY);
    expect(await listEvents()).toEqual(ids.slice(1, 2));
    expect(await site.run('auditBackups', PLACE)).toMatchObject({ unread: [] });
  });
});
