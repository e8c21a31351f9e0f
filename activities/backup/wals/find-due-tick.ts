import type { DueTick } from '../../../workflows/contract/backup/restore.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { StepWorld } from '../../step/define-step.ts';
import type { BeyondArchive } from './choose-instant.ts';

/**
 * The writes since the last tick are still on the cluster, so one more tick makes them restorable. It gets the input of
 * the archive's schedule. With a guessed input it could restart a stopped archive, or archive into a copy of the root.
 *
 * @returns undefined if no schedule ticks this archive, or its cluster does not answer.
 */
export async function findDueTick({ beyond }: BeyondArchive, { deps, ctx }: StepWorld): Promise<DueTick | undefined> {
  const { set, root, clusterId, toMs } = beyond;
  if (toMs > deps.nowMs()) return undefined;
  const { input: request, isPaused } = (await deps.readScheduledInput?.({ part: 'archive', set })) ?? {};
  const cluster = String(request?.['cluster']);
  if (isPaused || request?.['root'] !== root || !deps.inventory.clusters.has(cluster)) return undefined;
  try {
    const facts = await (await deps.cluster(cluster)).readFacts();
    return facts.clusterId === clusterId ? { set, request, toMs } : undefined;
  } catch (error) {
    ctx.signal.throwIfAborted();
    if (!(error instanceof Failure)) throw error;
    ctx.log(`the last writes of ${cluster} cannot be archived: ${error.message}`);
    return undefined;
  }
}
