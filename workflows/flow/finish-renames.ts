import type { RenamedTable } from '../contract/migration/plan.ts';
import type { RunRef } from '../contract/run.ts';
import { rewriteMobFiles } from './rewrite-mob-files.ts';
import { step } from './step-proxies.ts';

/**
 * Rewrites the MOB files of renamed tables, and drops the copies with the old names. Call this after the last drain,
 * and before the run's snapshots are deleted. The rewrite may take hours, so the run's peers are removed first.
 * Otherwise they would retain WALs on both clusters for all that time.
 */
export async function finishRenames(run: RunRef, renamed: RenamedTable[]): Promise<void> {
  if (renamed.length === 0) return;
  for (const [side, kind] of HOLDERS)
    await step(
      'settleNotes',
      { run, side, kind, outcome: 'completed' },
      { summary: `complete ${kind} on ${run[side]}` },
    );
  for (const {
    renamed: { as, snapshot },
    rewritesMob,
  } of renamed)
    await rewriteMobFiles(run, { table: as, snapshot, ...(rewritesMob && { rewritesMob }) });
  await step('dropOldNames', { run, renamed }, { summary: `drop ${renamed.length} copies with their old names` });
}

const HOLDERS = [
  ['source', 'peer'],
  ['source', 'wal-holder'],
  ['target', 'wal-holder'],
] as const;
