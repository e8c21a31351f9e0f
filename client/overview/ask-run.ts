import type { OperationStatus } from '../../workflows/contract/operation-status.ts';
import { formatSome } from '../../workflows/contract/quantities.ts';
import { isAttended, readAnyView } from '../migration/watch-migration.ts';
import type { ListedRun } from '../runs/list-runs.ts';
import type { ConnectedClient } from '../temporal/connect.ts';
import { readStatus } from '../temporal/read-status.ts';
import { toStuckFailure } from '../temporal/read-unattended.ts';
import { isMove, type RunAnswer } from './overview.ts';

const MAX_TABLES = 3;

/** Reads a run as `status` does. */
export async function askRun(connected: ConnectedClient, run: ListedRun): Promise<RunAnswer> {
  const { workflowId } = run;
  if (isMove(run)) {
    const view = await readAnyView({ connected, workflowId, context: { nowMs: Date.now } });
    if (isAttended(view)) return { of: 'migration', view };
    return { of: 'no-one', why: toStuckFailure(view)?.message ?? 'no worker answers' };
  }
  type Status = { phase: string } & Partial<Pick<OperationStatus, 'blockers' | 'cluster' | 'tables'>>;
  const { status, pending } = await readStatus<Status>(connected.client, workflowId);
  const tables = formatSome(
    (status.tables ?? []).map(({ table }) => table),
    MAX_TABLES,
  );
  const subject = [tables, status.cluster].filter(Boolean).join(' on ');
  return { of: 'operation', phase: status.phase, subject, blockers: status.blockers ?? [], pending };
}
