import type { Finding } from '../../../workflows/contract/findings.ts';
import { preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import type { PreflightFacts } from '../../facts/facts.ts';
import { resolveTables } from '../../facts/resolve-tables.ts';
import type { StepWorld } from '../../step/define-step.ts';

const MOST_NAMED = 5;

/** The scheduled backups that would go on with the tables that the clients have left (H69). */
export async function findBackupSets(
  { request, tables }: PreflightFacts,
  { deps, ctx }: StepWorld,
): Promise<Finding[]> {
  const { source: cluster, target } = request;
  const existing = tables.map(({ table }) => table);
  try {
    return ((await deps.listScheduledSets?.()) ?? []).flatMap(({ set, ...scheduled }) => {
      const moved = scheduled.cluster === cluster ? resolveTables(scheduled.tables, { existing, cluster }).tables : [];
      if (moved.length === 0) return [];
      const more = moved.length > MOST_NAMED ? ` and ${moved.length - MOST_NAMED} more` : '';
      return preflightFinding('backup.set', {
        cluster,
        message: `The set ${set} backs up ${moved.slice(0, MOST_NAMED).join(', ')}${more} on ${cluster}. It does not follow the clients by itself.`,
        fix: `When they use ${target}, give the set "cluster: ${target}", and run \`temporal-hbase backup schedule apply\`.`,
      });
    });
  } catch (error) {
    ctx.signal.throwIfAborted();
    const why = error instanceof Error ? error.message : String(error);
    return [
      preflightFinding('backup.set', { cluster, message: `Temporal did not list its schedules of backups: ${why}` }),
    ];
  }
}
