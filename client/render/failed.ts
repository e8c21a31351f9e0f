import { shorten } from '../../workflows/contract/plain-text.ts';

/** Why a run has failed, below its status. A message of several lines lists one problem on each. */
export function formatFailed(failure: { code: string; message: string } | undefined): string[] {
  if (failure === undefined) return [];
  const [first = '', ...more] = failure.message.split('\n');
  return [`  failed: ${failure.code}: ${first}`, ...more.map((line) => `    ${shorten(line)}`)];
}
