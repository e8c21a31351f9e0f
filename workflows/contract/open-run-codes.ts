import { createFindingMaker, row } from './finding-codes.ts';

/** What `check` finds when it replays the open runs. */
export const OPEN_RUN_CODES = {
  'run.will-not-continue': row(
    'error',
    'Workers of this version cannot continue an open run, or one of its children',
    'Take the step that the finding names, and run `temporal-hbase check` again before you upgrade the workers',
  ),
  'run.not-replayed': row(
    'error',
    'The history of an open run could not be read, decoded or replayed, so it is unknown whether the run will continue',
    'Fix the cause, and run `temporal-hbase check` again',
  ),
};

export const toOpenRunFinding = createFindingMaker(OPEN_RUN_CODES);
