import { condition } from '@temporalio/workflow';

/**
 * Resolves when all other code of this workflow task has come to a wait. Work that starts beside other work begins with it.
 * Otherwise the order of their commands would depend on a number of `await`s, which an interceptor of the user changes.
 */
export async function waitForOtherCommands(): Promise<void> {
  // The SDK checks a new condition at once, and again when no promise is left to continue.
  let isRegistered = false;
  const checkedAgain = condition(() => isRegistered);
  isRegistered = true;
  await checkedAgain;
}
