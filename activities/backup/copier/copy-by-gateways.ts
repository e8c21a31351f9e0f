import type { BackedUpFile } from '../../../workflows/contract/backup/record.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import type { CopierVerbs, OtherCopier } from '../../hbase/copier-verbs.ts';
import { COPIES_AT_ONCE } from '../../hbase/gateway-copier.ts';
import { inParallel } from '../../in-parallel.ts';
import type { CopyRound } from './copier-work.ts';
import { toParts } from './divide-files.ts';

type Gateway = Pick<CopierVerbs, 'runCopier'> | OtherCopier;

/**
 * Copies in threads of the agents. Each takes the next part when it is free.
 *
 * @param others the gateways that help the one in use. What one of them fails to do is left to the rest.
 */
export async function copyByGateways(round: CopyRound, others: readonly OtherCopier[]): Promise<void> {
  const { work, left } = round;
  const gateways: Gateway[] = [work.cluster, ...others];
  const lanes = Array.from({ length: COPIES_AT_ONCE }, () => gateways)
    .flat()
    .slice(0, work.mappers);
  const queue = toParts(left, lanes.length);
  await inParallel({ items: lanes, limit: lanes.length }, (gateway) => takeParts(round, gateway, queue));
  // Another gateway may have given a part back after the other threads had ended.
  await takeParts(round, work.cluster, queue);
}

async function takeParts(round: CopyRound, gateway: Gateway, queue: BackedUpFile[][]): Promise<void> {
  const { work, ledger, world } = round;
  for (let part = queue.shift(); part !== undefined; part = queue.shift()) {
    try {
      world.ctx.signal.throwIfAborted();
      await ledger.add(part, await gateway.runCopier(work.route, part));
      round.report();
    } catch (error) {
      if (!('host' in gateway && error instanceof Failure) || world.ctx.signal.aborted) {
        queue.length = 0;
        throw error;
      }
      world.ctx.log(`${work.cluster.name}: ${gateway.host} copies no more. ${error.message}`);
      queue.unshift(part);
      return;
    }
  }
}
