import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { DrillReport } from '../../../workflows/contract/backup/drill.ts';
import type { BackupAudit } from '../../../workflows/contract/backup/record.ts';
import type { RestoreReport } from '../../../workflows/contract/backup/restore.ts';
import type { CleanReport } from '../../../workflows/contract/notes.ts';
import type { RunOverview } from '../../../workflows/contract/both/run-overview.ts';
import { type ModelEnvironment, type Site, startModelEnvironment } from '../model-environment.ts';
import { readError } from '../workflow-environment.ts';
import { backUp, exportedFiles, holdAt, listLeft, PLACE } from './backup-site.ts';

let env: ModelEnvironment;
beforeAll(async () => {
  env = await startModelEnvironment();
});
afterAll(() => env.stop());

/** A table of three cells, each of three gigabytes. */
async function withLargeTable(use: (site: Site, readings: () => string[]) => Promise<void>): Promise<void> {
  await env.withWorld(async (site) => {
    for (const { state } of [site.source, site.target]) state.traits.cellBytes = 3 * 1024 ** 3;
    await site.addTables(['shop:a']);
    // Of both clusters; the requests through a gateway would be told too.
    const asked: string[] = [];
    site.faults.decide = ({ verb }) => {
      if (verb === 'runCopier') asked.push(verb);
      return { kind: 'none' };
    };
    const readings = (): string[] => {
      const keys = [site.source, site.target].flatMap(({ jobs }) => [...jobs.starts.keys()]);
      return [...asked, ...keys];
    };
    await use(site, readings);
  });
}

describe.concurrent('files of a large table', () => {
  test('are read by one job each in a backup, a restore, a drill and a verify, and nothing is left', async () => {
    await withLargeTable(async (site, readings) => {
      const backup = await backUp(site, { digests: true });
      expect(readings()).toEqual([expect.stringContaining('/copyToRoot/')]);
      const as = { suffix: '_back' };
      const restored = await site.run<RestoreReport>('restoreTables', { ...PLACE, backup, as });
      expect(restored.tables).toMatchObject([{ compared: 'equal' }]);
      expect(readings()).toHaveLength(2);
      expect(await site.run<DrillReport>('testRestore', { ...PLACE, backup })).toMatchObject({ result: 'equal' });
      expect(readings()).toHaveLength(3);
      const files = exportedFiles(site, 'shop:a');
      expect(files.length).toBeGreaterThan(1);
      for (const [, node] of files) node.payload = [];
      files[0]![1].isLost = true;
      const audit = await site.run<BackupAudit>('verifyBackup', { ...PLACE, backup });
      const names = files.map(([path]) => path.split('/').at(-1)!);
      const expected = names.map((name, i) => `${name} ${i === 0 ? 'cannot be read' : 'does not hold'}`);
      expect(audit.damaged).toHaveLength(names.length);
      for (const what of expected) expect(audit.damaged).toContainEqual(expect.stringContaining(what));
      expect(readings()).toHaveLength(4);
      expect([...listLeft(site.source), ...listLeft(site.target)]).toEqual([]);
    });
  });

  test.each([
    [undefined, 2],
    [{ mappers: 1 }, 1],
  ])(
    'with the limits %j, two files of 9 GB are copied by %s mappers in a backup and in a restore',
    async (copy, expected) => {
      await env.withWorld(async (site) => {
        site.source.state.traits.cellBytes = 3 * 1024 ** 3;
        await site.addTables(['shop:a']);
        const mappers = [];
        site.faults.decide = ({ verb, args: [job] }) => {
          if (verb === 'jobs.ensure') mappers.push(job.work.tasks.length);
          return { kind: 'none' };
        };
        const backup = await backUp(site, { copy });
        await site.run('restoreTables', { ...PLACE, backup, copy, as: { suffix: '_back' } });
        expect(mappers).toEqual([expected, expected]);
      });
    },
  );

  test('a cancelled verify stops its job, and clean stops the job of a terminated one', async () => {
    await withLargeTable(async (site) => {
      const backup = await backUp(site, { digests: true });
      for (const end of ['cancel', 'terminate'] as const) {
        const held = holdAt(site, { cluster: 'old', verb: 'jobs.poll' });
        const handle = await site.launch('verifyBackup', { ...PLACE, backup });
        await held.seen();
        const [run] = await site.run<RunOverview[]>('findLeaks', {});
        expect(run?.run).toMatchObject({ workflowId: handle.workflowId });
        await handle[end]();
        held.release();
        await readError(handle);
        if (end === 'terminate') await site.run<CleanReport>('cleanRun', { runId: run?.run.runId });
        expect(site.source.jobs.running()).toEqual([]);
        expect(listLeft(site.source)).toEqual([]);
      }
    });
  });
});
