/** For runs that began before the patch `one-copier`, and so ask for one table after another. */
import type { CopyToRootInput, ExportedTable } from '../../../workflows/contract/backup/back-up.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { isFailureCode } from '../../../workflows/contract/failures.ts';
import type { RunRef } from '../../../workflows/contract/run.ts';
import type { StepWorld } from '../../step/define-step.ts';
import { waitUntil } from '../../step/wait-until.ts';
import { copyIntoRoot } from './copy-into-root.ts';

const POLL_MS = 1_000;

/**
 * Waits for the jobs that a worker of an earlier release has started, since they write the same files as the copier.
 *
 * @param prefix the part of their keys after the run ID.
 * @returns whether there was one.
 */
export async function outwaitJobs(run: RunRef, prefix: string, { deps, ctx }: StepWorld): Promise<boolean> {
  const jobs = await deps.jobs(run.source);
  const keys = (await jobs.list(run.runId)).filter((key) => key.startsWith(`${run.runId}/${prefix}/`));
  for (const key of keys)
    await waitUntil<void>({ ctx, everyMs: POLL_MS }, async () => {
      const { phase } = await jobs.poll(key);
      return ['starting', 'running', 'unknown'].includes(phase)
        ? { missing: `waiting for job ${key}` }
        : { found: undefined };
    });
  return keys.length > 0;
}

export async function copyOneTable(input: CopyToRootInput, world: StepWorld): Promise<Required<ExportedTable>> {
  const { exported, failed } = await copyIntoRoot(input, world);
  if (exported[0]) return exported[0];
  const { table, code = '', message = '' } = failed[0] ?? {};
  throw new Failure(isFailureCode(code) ? code : 'internal', message, { table });
}
