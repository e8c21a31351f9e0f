import { type Client, WorkflowNotFoundError } from '@temporalio/client';
import { Failure } from '../../workflows/contract/failure.ts';
import { listOpenRuns } from './list-open-runs.ts';
import { retryRead } from './retry-read.ts';

const PREFIXES = ['migrate', 'replicate'];

/**
 * Finds the workflow that a person means by the `name` of its request, or by the ID of its schedule. The link of `plan`
 * adds random digits to an ID, and a schedule adds a time. An open run comes before one that has ended.
 *
 * @throws Failure `workflow.not-found` if several runs fit.
 */
export async function resolveRun(client: Client, name: string): Promise<string | undefined> {
  const escaped = RegExp.escape(name);
  const pattern = new RegExp(
    `^(?:(?:${PREFIXES.join('|')})-${escaped}(?:-[0-9a-f]{8})?|${escaped}-\\d{4}-[\\dT:-]+Z)$`,
  );
  const open = (await listOpenRuns(client)).map(({ workflowId }) => workflowId).filter((id) => pattern.test(id));
  const found = open.length > 0 ? open : await listEnded(client, name);
  if (found.length <= 1) return found[0];
  throw new Failure('workflow.not-found', `"${name}" fits several runs. Give one of their IDs: ${found.join(', ')}`);
}

async function listEnded(client: Client, name: string): Promise<string[]> {
  const found: string[] = [];
  for (const workflowId of PREFIXES.map((prefix) => `${prefix}-${name}`)) {
    try {
      await retryRead({ what: workflowId }, () => client.workflow.getHandle(workflowId).describe());
      found.push(workflowId);
    } catch (error) {
      if (!(error instanceof WorkflowNotFoundError)) throw error;
    }
  }
  return found;
}
