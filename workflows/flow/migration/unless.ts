import { CancellationScope, condition } from '@temporalio/workflow';
import { ignoreCancellation } from '../workflow-failure.ts';

/** @returns undefined if the work was cancelled since `isOver` came true. */
export async function unless<T>(isOver: () => boolean, work: () => Promise<T>): Promise<T | undefined> {
  const outside = CancellationScope.current();
  const scope = new CancellationScope();
  const working = scope.run(work);
  void scope.run(() => condition(isOver).then(() => scope.cancel())).catch(ignoreCancellation);
  try {
    return await working;
  } catch (error) {
    if (outside.consideredCancelled) throw error;
    ignoreCancellation(error);
    return undefined;
  } finally {
    scope.cancel();
  }
}
