import { Failure } from '../../../workflows/contract/failure.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { CopierWork } from './copier-work.ts';
import type { FileOutcomes } from './outcomes.ts';
import { runCopier } from './run-copier.ts';

/** Limits the readers, since the root may be behind a slow link. */
const READERS = 16;

export interface FilesToRead extends Pick<CopierWork, 'cluster' | 'run' | 'name' | 'files'> {
  /** The full URI of a backup root. If omitted, the files are read where the cluster's HBase finds them. */
  rootUri?: string;
  bandwidthMb?: number;
}

/**
 * Reads files whole, and checks the checksums of their blocks, and their digests where they have some.
 *
 * @throws Failure `job.failed` if an error has left a file unjudged.
 */
export async function readFiles(
  { rootUri, bandwidthMb = 0, ...work }: FilesToRead,
  world: StepWorld,
): Promise<FileOutcomes> {
  const { cluster } = work;
  const from =
    rootUri === undefined ? ({ from: (await cluster.readFacts()).rootDir, live: 'from' } as const) : { from: rootUri };
  const outcomes = await runCopier(
    { ...work, phase: 'reading files', route: { ...from, bandwidthMb }, mappers: READERS },
    world,
  );
  const failed = outcomes.values().find(({ state }) => state === 'failed');
  if (failed === undefined) return outcomes;
  throw new Failure('job.failed', `${cluster.name} could not read ${from.from}/${failed.path}: ${failed.detail}`, {
    cluster: cluster.name,
  });
}
