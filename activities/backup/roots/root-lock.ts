import type { StepDeps } from '../../step/deps.ts';

/** For how long the storage refuses to delete a file of this root, by `lockedFor` of the clusters file. 0: it deletes at once. */
export function getLockMs({ inventory }: Pick<StepDeps, 'inventory'>, rootUri: string): number {
  const same = [...inventory.storageRoots.values()].filter(({ uri }) => uri === rootUri);
  return Math.max(0, ...same.map(({ lockMs = 0 }) => lockMs));
}

/** Files that were written after this time cannot be deleted yet. Infinity: all can, whatever the clock of the storage says. */
export function getLockedAfterMs(deps: Pick<StepDeps, 'inventory' | 'nowMs'>, rootUri: string): number {
  const lockMs = getLockMs(deps, rootUri);
  return lockMs === 0 ? Infinity : deps.nowMs() - lockMs;
}
