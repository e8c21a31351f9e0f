import { getClient, log } from '@temporalio/activity';
import { WAIT_ATTRIBUTE, type WaitAttributeFact } from '../workflows/contract/run-labels.ts';

const ANSWER_MS = 3_000;

/** It asks by a query, since Temporal Cloud offers no operator service. No run may fail for want of a filter. */
export async function readWaitAttribute(): Promise<WaitAttributeFact> {
  const client = getClient();
  try {
    // The server refuses this query if the attribute is missing or has another type.
    await client.withDeadline(Date.now() + ANSWER_MS, () => client.workflow.count(`${WAIT_ATTRIBUTE.name} = true`));
    return { hasWaitAttribute: true };
  } catch (error) {
    log.debug(`This run will not set the search attribute ${WAIT_ATTRIBUTE.name}`, { error });
    return {};
  }
}
