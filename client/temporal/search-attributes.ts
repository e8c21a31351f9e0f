import type { Client } from '@temporalio/client';
import { SEARCH_ATTRIBUTES } from '../../workflows/contract/run-labels.ts';
import { toStatus } from './grpc-status.ts';

const INVALID_ARGUMENT = 3;

/** The command that adds our search attributes to a namespace. */
export const CREATE_ATTRIBUTES = [
  'temporal operator search-attribute create',
  ...Object.values(SEARCH_ATTRIBUTES).map(
    ({ name, type }) => `--name ${name} --type ${type === 'KEYWORD' ? 'Keyword' : 'KeywordList'}`,
  ),
].join(' ');

/** The server has refused a request, since the namespace lacks one of our search attributes or has it with another type. */
export function isUnknownAttribute(error: unknown): boolean {
  const { code, message } = toStatus(error);
  return code === INVALID_ARGUMENT && Object.values(SEARCH_ATTRIBUTES).some(({ name }) => message.includes(name));
}

/** It asks by a query, since Temporal Cloud offers no operator service. */
export async function hasSearchAttributes(client: Client): Promise<boolean> {
  const query = Object.values(SEARCH_ATTRIBUTES).map(({ name }) => `${name} = 'none'`);
  try {
    await client.workflow.count(query.join(' AND '));
    return true;
  } catch (error) {
    if (isUnknownAttribute(error)) return false;
    throw error;
  }
}
