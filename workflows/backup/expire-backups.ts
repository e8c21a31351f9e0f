import { sleep, workflowInfo } from '@temporalio/workflow';
import type { ExpiryPlan } from '../contract/backup/plans.ts';
import type { EmptiedTrash, ExpiryCounts, ExpiryInput, ExpiryReport } from '../contract/backup/expiry.ts';
import { type Operation, type OperationSpec, runOperation } from '../flow/operation.ts';
import { formatBytes, formatDuration, plural, toIso } from '../contract/quantities.ts';
import { isDryRun, noteWait } from '../flow/dry-run.ts';
import { step } from '../flow/step-proxies.ts';
import { failWith, toEndOfWorkflow } from '../flow/workflow-failure.ts';
import { markPatch } from '../flow/retired-patches.ts';

/**
 * Deletes the backups that no retention rule keeps, and the files that no backup needs any more. It holds the root
 * exclusively while it moves or deletes files, so an expiry and exports wait for each other. If it is interrupted, the
 * next expiry finishes its work.
 * Input: one JSON object, e.g. `{"cluster": "old", "root": "backups", "keep": {"last": 7}}`. Without input, it fails at
 * once and shows an example. The query `status` returns `OperationStatus`. With `"dryRun": true` the workflow only
 * reports what it would do.
 *
 * @throws ApplicationFailure `root.unsafe` if something in the root is damaged or has no owner. Nothing was deleted.
 */
export async function expireBackups(input?: unknown): Promise<ExpiryReport> {
  if ((input as { dryRun?: unknown } | null | undefined)?.dryRun === true) return preview(input);
  return runOperation(EXPIRY, input);
}

export const EXPIRY: OperationSpec<ExpiryPlan, ExpiryReport> = {
  operation: 'expiry',
  plan: (input) => step('planExpiry', input, { summary: 'look at the root' }),
  work: expire,
};

async function preview(request: unknown): Promise<ExpiryReport> {
  try {
    const { workflowId } = workflowInfo();
    return await step('previewExpiry', { request, workflowId }, { summary: 'see what would go' });
  } catch (error) {
    throw toEndOfWorkflow(error);
  }
}

/** Safety depends on this order: decide, move to the trash, check again, mark as expired, and only then delete. */
async function expire(operation: Operation<ExpiryPlan>): Promise<ExpiryReport> {
  const { plan, ref, live } = operation;
  const { root, request, decisions: planned } = plan;
  const startedMs = Date.now();
  const input: ExpiryInput = { run: ref, root };
  live.update({ set: request.set });
  live.notice(
    `plans to expire ${planned.filter(({ action }) => action === 'expire').length} of ${planned.length} backups`,
  );
  await holdRoot(operation);
  const { decisions } = await step('decideExpiry', { ...input, request }, { summary: 'decide which backups go' });
  const { putBack } = await step('reviewTrash', input, {
    summary: 'put back files in the trash that are still needed',
  });
  const trash = await moveAndWait(operation, input);
  live.enter('sealing');
  const expiring = decisions.flatMap(({ id, action }) => (action === 'expire' ? [id] : []));
  const emptied = await step(
    'emptyTrash',
    { ...input, trash, expiring },
    { summary: 'check again, then delete what is no longer needed' },
  );
  requireNoStops(root.name, emptied.stops);
  return toReport(operation, { decisions, emptied, putBack, durationMs: Date.now() - startedMs });
}

async function holdRoot({ plan: { root }, ref, live }: Operation<ExpiryPlan>, again?: true): Promise<void> {
  live.enter('waiting-for-root');
  await step(
    'leaseRoot',
    { run: ref, root, mode: 'exclusive', purpose: 'expiry', again },
    { summary: `wait until no other run uses ${root.name}` },
  );
  live.enter('working');
}

/**
 * The blocker code that the status shows while the run waits for the grace period. Scripts read it, so never rename it.
 */
const GRACE = 'grace';

/**
 * Moves unneeded files to the trash, and waits for the grace period. Another tool may be exporting a snapshot into the
 * root without a lease, and that snapshot may need some of these files. The wait lets the export finish, so that the
 * check before the deletion sees which files the new snapshot needs (H39). This run releases its lease during the wait.
 * That is safe, because the check before the deletion reads the whole root again.
 *
 * @returns the trash folders that may be deleted afterwards.
 */
async function moveAndWait(operation: Operation<ExpiryPlan>, input: ExpiryInput): Promise<string[]> {
  const { plan, ref, live } = operation;
  const { stops, inTrash, folders } = await step('moveToTrash', input, {
    summary: 'move what is no longer needed to the trash',
  });
  requireNoStops(plan.root.name, stops);
  if (inTrash.files + inTrash.manifests === 0) return folders;
  live.notice(`${describeTrash(inTrash)}; it is checked again in ${formatDuration(plan.graceMs)}`);
  markPatch('expiry-frees-root');
  await step(
    'settleNotes',
    { run: ref, side: 'source', kind: 'root-lease', outcome: 'completed' },
    { summary: `let others use ${plan.root.name} meanwhile` },
  );
  noteWait({
    cluster: plan.cluster.name,
    summary: `wait ${formatDuration(plan.graceMs)}, so that an export by another tool can end`,
    command: 'none',
    undo: 'none needed',
    doneWhen: 'the time has passed',
  });
  const until = toIso(Date.now() + plan.graceMs);
  live.block({
    code: GRACE,
    message: `${describeTrash(inTrash)}; at ${until} it is checked again and deleted`,
    fix: 'nothing to do: the wait lets exports by other tools end',
  });
  try {
    if (!isDryRun()) await sleep(plan.graceMs, { summary: 'until the grace period is over' });
  } finally {
    live.unblock(GRACE);
  }
  await holdRoot(operation, true);
  return folders;
}

/**
 * Describes the trash. The manifests are counted too: if an expiring backup shares all its data files with other
 * backups, only its manifests are in the trash.
 */
function describeTrash({ manifests, files, bytes }: ExpiryCounts): string {
  return `the trash holds ${plural(manifests, 'snapshot manifest')} and ${plural(files, 'data file')} (${formatBytes(bytes)})`;
}

const MAX_SHOWN = 50;

function requireNoStops(root: string, stops: string[]): void {
  if (stops.length === 0) return;
  const lines = stops.slice(0, MAX_SHOWN).map((stop) => `- ${stop}`);
  const rest = stops.length > MAX_SHOWN ? [`- and ${stops.length - MAX_SHOWN} more`] : [];
  throw failWith('root.unsafe', [`Nothing in ${root} is deleted until this is fixed:`, ...lines, ...rest].join('\n'));
}

function toReport(
  { plan: { root, request } }: Operation<ExpiryPlan>,
  { emptied, putBack, ...rest }: Pick<ExpiryReport, 'decisions' | 'putBack' | 'durationMs'> & { emptied: EmptiedTrash },
): ExpiryReport {
  return {
    root: root.name,
    set: request.set,
    dryRun: false,
    ...rest,
    expired: emptied.expired,
    freed: emptied.freed,
    putBack: putBack + emptied.putBack,
    stops: [],
  };
}
