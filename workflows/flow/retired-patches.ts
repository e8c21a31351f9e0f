/**
 * A retired patch has lost its old side, but the histories of running workflows still have its marker. A replay fails
 * unless the marker is issued again at the same point. So each call must stay in its place, behind the same conditions,
 * until no release that wrote the marker with `patched()` is continued.
 */
import { deprecatePatch } from '@temporalio/workflow';
import { isDryRun } from './dry-run.ts';

/**
 * The retired patches, and whether a dry run has their marker too.
 * WARNING: these names are in recorded histories; never rename them.
 */
const IS_IN_DRY_RUN = {
  'busy-proofs': false,
  'change-wave': true,
  'clients-alert': false,
  'continues-by-age': true,
  'copy-keeps-snapshot': true,
  'current-proofs': false,
  'expiry-frees-root': true,
  'follows-changes': false,
  'forecast-at-gate': false,
  'migration-2': true,
  'repeats-alerts': false,
  'restore-retires-wals': true,
  'safe-recovery': false,
  'shows-waits': false,
  'tables-in-batches': false,
} as const;

/** Issues the marker of a retired patch. It returns true, so that it can be the last part of a condition. */
export function markPatch(patch: keyof typeof IS_IN_DRY_RUN): boolean {
  if (IS_IN_DRY_RUN[patch] || !isDryRun()) deprecatePatch(patch);
  return true;
}
