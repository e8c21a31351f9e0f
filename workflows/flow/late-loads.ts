import type { CleanReport } from '../contract/notes.ts';
import type { DrainProof } from '../contract/migration/draining.ts';
import type { RunRef } from '../contract/run.ts';
import { plural } from '../contract/quantities.ts';

/**
 * Returns report entries for bulk loads that reached only the source, in a run without the patch `closes-moved-tables`.
 */
export function toLateResidues(
  { source, target }: RunRef,
  { lateLoads = [], lateLoadsUnread }: DrainProof,
): CleanReport['residues'] {
  const found = lateLoads.map(({ table, files, lastAtMs }) => ({
    cluster: source,
    what:
      `${plural(files, 'file was', 'files were')} bulk-loaded into ${table} after the last check before the mark, the last one at ` +
      `${new Date(lastAtMs).toISOString()}; ${target} does not have them`,
    command: `load the same files into ${table} on ${target}`,
  }));
  if (lateLoadsUnread === undefined) return found;
  const what = `it is unknown whether files were bulk-loaded during the cutover: ${lateLoadsUnread}`;
  const command = `ask those who bulk-load on ${source}, and load the same files on ${target}`;
  return [...found, { cluster: source, what, command }];
}
