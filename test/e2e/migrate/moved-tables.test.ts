import { test } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import { runCli } from '../cli/run-cli.ts';
import type { PlainClient } from '../plain-client.ts';
import { BACKUP_ROOT } from '../support.ts';
import { isOfferedFrom } from '../way-back/operator.ts';
import { ACCEPTED_BESIDE_OTHERS, hasBlocker, useScenes } from '../way-back/scene.ts';

const openScene = useScenes();
/** The three runs share two servers, and none of them is about the pause. */
const LONG_PAUSE = { maxWritePause: '3m' };
const CLOSED = 'TableNotEnabledException';

const readLoaded = async (shell: PlainClient, table: string): Promise<string[]> =>
  (await shell.readCells(table)).filter((cell) => cell.includes(':loaded/')).map((cell) => cell.replace(/\/.*=/, ' '));

test.concurrent(
  'a moved table answers no forgotten client, and its late bulk loads are kept',
  { timeout: 500_000 },
  async ({ expect }) => {
    const { bench, onOld, onNew, name, tables, migrate } = await openScene('orders');
    const [table = ''] = tables;
    const operator = await migrate({ cutover: LONG_PAUSE });
    await operator.approve();
    await operator.until('the time to switch', hasBlocker('clients'));
    await onOld.run(`load_rows '${table}', 21..22, 'first'`, `load_rows '${table}', 22..23, 'second'`);
    const atSwitch = await onOld.readCells(table);
    await onNew.run(`deleteall '${table}', 'r001'`);
    await operator.run('switched');
    const watched = await operator.refuse('status', '--watch');

    await expect(onOld.readCells(table)).rejects.toThrow(CLOSED);
    await expect(onOld.run(`load_rows '${table}', 24..24, 'refused'`)).rejects.toThrow('not currently available');
    expect([watched.exitCode, watched.stderr]).toEqual([18, expect.stringContaining('The clients stay on new')]);
    expect(await readLoaded(onNew, table)).toEqual([]);
    const [, command = ''] = /on a gateway of new: (.*)/.exec(watched.stderr) ?? [];
    const { binDir } = bench.sandbox.clusters.new;
    await runProgramOrFail(['bash', '-c', `PATH=${binDir}:$PATH; ${command}`], { timeoutMs: 180_000 });
    expect(await onNew.readCells(table)).toEqual(atSwitch.filter((cell) => !cell.startsWith('r001/')));

    const cli = (...args: string[]) => runCli(bench, [...args, '--tables', table, '--json']);
    const compared = await cli('compare', '--source=old', '--target=new');
    expect(JSON.parse(compared.stdout), compared.stderr).toMatchObject({
      unread: [],
      tables: [{ table, differentRows: 1, differences: { onlyOnSource: 1 } }],
    });
    const copy = `${name}:copy`;
    const [copied, exported] = await Promise.all([
      cli('copy', '--source=old', '--target=old', `--target-table=${copy}`, '--wait'),
      cli('backup', 'export', '--cluster=old', `--root=${BACKUP_ROOT}`, `--chain=${name}`, '--wait'),
    ]);
    expect([copied.exitCode, exported.exitCode], copied.stderr + exported.stderr).toEqual([0, 0]);
    expect([await onOld.readCells(copy), JSON.parse(exported.stdout).rows]).toEqual([atSwitch, 23]);
    await expect(onOld.readCells(table)).rejects.toThrow(CLOSED);

    const acceptWarnings = [...ACCEPTED_BESIDE_OTHERS, 'target.earlier-copy'];
    const back = await migrate({
      source: 'new',
      target: 'old',
      tables,
      name: `${name}-back`,
      acceptWarnings,
      cutover: LONG_PAUSE,
    });
    await back.approve();
    await back.until('the time to switch', hasBlocker('clients'));
    const inUse = await onNew.readCells(table);
    await back.run('switched');
    await back.run('status', '--watch');
    expect(await onOld.readCells(table)).toEqual(inUse);
    await expect(onNew.readCells(table)).rejects.toThrow(CLOSED);
    expect((await runCli(bench, ['unfence', 'new', table])).exitCode).toBe(0);
    expect(await onNew.readCells(table)).toEqual(inUse);
    expect(await onOld.run('plain_admin.listTableNames.map(&:to_s)')).not.toContain(`${name}_orders`);
  },
);

test.concurrent(
  'a switch command is followed by a wait for readers, and by no lost write',
  { timeout: 500_000 },
  async ({ expect }) => {
    const { onOld, onNew, tables, migrate, openBenchWithNoop } = await openScene('read', 'loaded');
    await using bench = await openBenchWithNoop();
    const [read = '', loaded = ''] = tables;
    const cutover = { fence: 'command', fenceCommand: 'noop', switchClients: 'noop', rollbackWindow: '1h' };
    const operator = await migrate({ cutover: { ...cutover, ...LONG_PAUSE } }, bench);
    await operator.until('the gate', ({ canCutOver }) => canCutOver);
    const reader = onOld.run(`$reads = true; (cells '${read}'; sleep 0.5) while $reads`);
    await operator.approve();
    // This client ignores the application's fence, and writes until HBase refuses it.
    await operator.until('the mark', ({ cutovers }) => cutovers.some(({ outcome }) => outcome === 'cut-over'));
    const writer = `(100..999).take_while { |n| sleep 0.05; (fill('${read}', 'd', [n]); true) rescue false }.size`;
    const acknowledged = Number(await onOld.run(writer));
    const { blockers } = await operator.until('the readers', hasBlocker('readers'));
    expect(blockers[0]!.message).toContain(`on old: ${read}.`);
    await onOld.run(`load_rows '${loaded}', 21..21, 'late'`, '$reads = false');
    await reader;

    const { lateWrites } = await operator.until('the way back', isOfferedFrom('new'));
    expect(await onNew.readCells(read)).toHaveLength(20 + acknowledged);
    expect(lateWrites).toMatchObject([{ table: loaded, what: expect.stringMatching(/^1 file was/) }]);
    for (const table of tables) await expect(onOld.readCells(table)).rejects.toThrow(CLOSED);
    await operator.run('complete');
    expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  },
);

test.concurrent(
  'a rollback reads only what has changed, and disables the other side',
  { timeout: 500_000 },
  async ({ expect }) => {
    const { bench, onOld, onNew, tables, migrate } = await openScene('orders', 'loaded');
    const [orders = '', loaded = ''] = tables;
    const operator = await migrate({
      verify: { fullInsideFenceCells: 0 },
      cutover: { rollbackWindow: '1h', ...LONG_PAUSE },
    });
    await operator.approve();
    await operator.until('the time to switch', hasBlocker('clients'));
    await operator.run('switched');
    await operator.until('the way back', isOfferedFrom('new'));
    await onNew.run(`fill '${orders}', 'd', 21..22`);
    // The file comes while no region is open, so no WAL of the rollback shows it (H105).
    await onOld.run(`enable '${loaded}'`, `load_rows '${loaded}', 21..21, 'late'`, `disable '${loaded}'`);

    const askedMs = Date.now();
    await operator.run('rollback');
    const judged = await operator.until('the conflict', hasBlocker('verification', loaded));
    // The proof of the first move was extended, and no whole compare has replaced it.
    const { startedAt, provenUntilMs } = judged.tables.find(({ table }) => table === orders)!.verification!;
    expect([Date.parse(startedAt) < askedMs, provenUntilMs > askedMs]).toEqual([true, true]);
    await operator.until('the wait for a person', ({ phase }) => phase === 'awaiting-approval');
    await operator.run('retry', loaded, '--repair');
    await operator.approve();
    await operator.until('the time to switch', hasBlocker('clients'));
    await operator.run('switched');
    await operator.until('the way forward', isOfferedFrom('old'));
    expect(await onOld.readCells(orders)).toHaveLength(22);
    await expect(onNew.readCells(orders)).rejects.toThrow(CLOSED);
    await operator.run('complete');
    expect(await bench.hbase.waitForMigration(operator.workflowId)).toMatchObject({ phase: 'done', leaks: [] });
  },
);
