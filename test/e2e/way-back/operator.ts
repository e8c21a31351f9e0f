import { expect } from 'vitest';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { runCli } from '../cli/run-cli.ts';
import { ACCEPTED, type Bench, waitForStatus } from '../support.ts';

/** Steers one workflow by the command line. */
export function createOperator(bench: Bench, workflowId: string) {
  const run = async (command: string, ...options: string[]) => {
    const { exitCode, stdout, stderr } = await runCli(bench, [command, workflowId, ...options]);
    expect(exitCode, stderr).toBe(0);
    return stderr + stdout;
  };
  const until = (what: string, is: (status: MigrationStatus) => boolean) =>
    waitForStatus(bench, workflowId, { what, is });
  const approve = async () => {
    const { evidenceDigest } = await until('the gate', ({ canCutOver }) => canCutOver);
    await run('approve', '--digest', evidenceDigest!);
  };
  return { run, until, approve, refuse: (...args: string[]) => runCli(bench, args.toSpliced(1, 0, workflowId)) };
}

export const isOfferedFrom = (cluster: string) => (status: MigrationStatus) =>
  status.phase === 'way-back' && status.source === cluster && status.heldWals !== undefined;

/** The default source has a bug without a fix as a sink, too. */
export const ACCEPTED_BOTH_WAYS = [...ACCEPTED, 'bug.HBASE-28850'];
