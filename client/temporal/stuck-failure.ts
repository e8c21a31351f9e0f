import { Failure } from '../../workflows/contract/failure.ts';
import { FAILURES } from '../../workflows/contract/failures.ts';

/** The failure `workflow.stuck`, with the step that this run needs, if that is known. */
export class StuckFailure extends Failure {
  readonly hint: string;

  constructor(message: string, hint: string = FAILURES['workflow.stuck'].hint) {
    super('workflow.stuck', message);
    this.hint = hint;
  }
}
