import { expect, test } from 'vitest';
import { FENCE_COMMAND } from '../model/model-deps.ts';
import { put, startSteeredRun, TABLES } from './harness/steered-run.ts';

const [ORDERS] = TABLES;

/** The writes come from a client that ignores the fence command, just after the switch. */
async function migrateWith(writes) {
  const switchClients = async (input, real) => {
    const answer = await real(input);
    for (const write of writes) run.old.mutate(ORDERS, write);
    return answer;
  };
  const cutover = { fence: 'command', fenceCommand: FENCE_COMMAND, rollbackWindow: undefined } as const;
  const run = await startSteeredRun({ input: { cutover }, sabotage: { switchClients } });
  await run.approve();
  return { run, report: await run.end() };
}

test.each([true, 'mixed'])(
  "a write without WAL after an application's fence is exported and named: %s",
  async (skipWal) => {
    const { run, report } = await migrateWith([put('7701'), { ...put('7702'), skipWal }]);
    expect(report).toMatchObject({
      phase: 'done',
      lateWrites: [
        { kind: 'unlogged', table: ORDERS, what: expect.stringMatching(/^1 row was written after.* without WAL/) },
      ],
    });
    const [, folder] = /the folder (\S+)/.exec(report.lateWrites[0].kept);
    const { files } = run.old.cluster;
    const [{ name }] = await run.settle(files.list(folder));
    const line = JSON.parse(await run.settle(files.read(`${folder}/${name}`)));
    expect(line).toMatchObject({ table: ORDERS, row: '7702', source: [{ value: 'aa' }], target: [] });
  },
);

test('logged writes after that fence are shipped, and so are not named', async () => {
  const { report } = await migrateWith([put('7701')]);
  expect(report).not.toHaveProperty('lateWrites');
});
