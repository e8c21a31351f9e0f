import {
  CancellationScope,
  defineQuery,
  setCurrentDetails,
  setHandler,
  setWorkflowOptions,
  sleep,
} from '@temporalio/workflow';
import type { BootstrapTableInput, BootstrapTableResult } from '../contract/migration/bootstrap.ts';
import type { BootstrapStatus } from '../contract/migration/status.ts';
import { bringTable, type EnterPhase } from '../flow/migration/bring-table.ts';
import { CopyPace } from '../flow/migration/copy-pace.ts';
import { createChildBoard } from '../flow/child-board.ts';
import { setHeldStepBoard } from '../flow/held-steps.ts';
import { mayBeginForMs } from '../flow/open-work.ts';
import { failWith, isCancelled, rethrowable, toCancellation, toCause } from '../flow/workflow-failure.ts';
import { STATUS_QUERY } from '../contract/workflow-types.ts';
import { toMarkdownCode, toMarkdownText } from '../contract/markdown.ts';

/**
 * One table's way to the target: snapshot → copy → restore. A child of `migrateTables`, with a history of its own.
 *
 * @throws ApplicationFailure with the code of the step that failed; `details[1].reached` says how far it came.
 */
export async function bootstrapTable(input: BootstrapTableInput): Promise<BootstrapTableResult> {
  requireInput(input);
  const child = createChild(input);
  setHeldStepBoard(
    createChildBoard(
      () => input.table.table,
      (held) => child.hold(held),
    ),
  );
  setHandler(defineQuery<BootstrapStatus>(STATUS_QUERY), () => child.status, {
    description: 'Phase of this table, as JSON.',
  });
  const pace = new CopyPace(input).listen();
  try {
    return await bringTable(input, { enter: (phase, change) => child.enter(phase, change), pace });
  } catch (error) {
    // The one who hears of the end may undo what there is.
    const restMs = mayBeginForMs();
    if (restMs > 0) await CancellationScope.nonCancellable(() => sleep(restMs));
    if (isCancelled(error)) throw toCancellation(error);
    throw rethrowable(toCause(error), { reached: child.status.phase });
  }
}

/** A defect of ours fails this table, which is quarantined, instead of repeating the workflow task for ever. */
setWorkflowOptions({ failureExceptionTypes: [TypeError, RangeError, ReferenceError] }, bootstrapTable);

/** Refuses a start by hand: the input is missing, or has another shape. */
function requireInput(input: Partial<BootstrapTableInput> | undefined): void {
  if (typeof input?.table?.table === 'string' && input.run !== undefined) return;
  const message = 'bootstrapTable is started by migrateTables for each of its tables, and not by hand.';
  throw failWith('request.invalid', `${message} Start migrateTables with the table instead.`);
}

interface Child {
  readonly status: BootstrapStatus;
  enter: EnterPhase;
  hold(held: string | undefined): void;
}

function createChild({ table, generation }: BootstrapTableInput): Child {
  let status: BootstrapStatus = {
    table: table.table,
    phase: 'waiting',
    since: new Date(Date.now()).toISOString(),
    generation,
    sizeBytes: table.sizeBytes,
    copiedBytes: 0,
  };
  const publish = (): void => {
    const { phase, since, held } = status;
    const why = held === undefined ? '' : `\n\n**Waits**: ${toMarkdownText(held, 500)}`;
    setCurrentDetails(`**${phase}** of ${toMarkdownCode(status.table)}, try ${generation}, since ${since}${why}`);
  };
  return {
    get status() {
      return status;
    },
    enter(phase, change) {
      status = { ...status, ...change, phase, since: new Date(Date.now()).toISOString() };
      publish();
    },
    hold(held) {
      status = { ...status, held };
      publish();
    },
  };
}
