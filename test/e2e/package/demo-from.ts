import { expect } from 'vitest';
import type { DemoResult } from '../../../client/demo/migration/demo-result.ts';
import { readLogTail } from '../../../sandbox/host/read-log-tail.ts';
import { COMMAND } from '../../package/expect-usable.ts';
import { createForeignProject, type Install } from '../../package/foreign-project.ts';
import { tell } from '../../support/tell.ts';

/** Progress goes into a file, so that a demo that hangs still shows how far it came. */
const LOG = 'demo.log';

/** The installed package starts its own clusters, workers and writers, and compares the writers' ledgers with the target. */
export async function expectDemoLosesNothing(install: Install): Promise<void> {
  await using project = await createForeignProject(install);
  const environment = { XDG_STATE_HOME: `${project.folder}/state` };
  try {
    const { stdout, exitCode } = await project.run(['sh', '-c', `${COMMAND} demo --yes --json 2>${LOG}`], environment);
    expect(exitCode).toBe(0);
    const result = JSON.parse(stdout) as DemoResult;
    expect(result).toMatchObject({ ok: true, lostWrites: 0, resurrectedCells: 0, leaks: [], workerKills: 1 });
    expect(result.tables.toSorted()).toEqual(['events', 'orders', 'shop:items']);
    expect(result.acknowledgedWrites).toBeGreaterThan(1000);
  } finally {
    const log = await readLogTail(`${project.folder}/${LOG}`);
    tell(() => log);
    // A demo that was killed at its time limit has left its clusters running.
    const stateDir = `${environment.XDG_STATE_HOME}/temporal-hbase/demo`;
    await project.runOrFail([COMMAND, 'sandbox', 'down', '--state-dir', stateDir]);
  }
}
