import { condition } from '@temporalio/workflow';
import { FAILOVER_REFUSED, type ProvenTimesInput } from '../../../contract/migration/failover.ts';
import { isDryRun } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { isCancelled, toCause } from '../../workflow-failure.ts';
import { getPeerOf } from '../peers/peers.ts';
import type { Run } from '../run.ts';
import { provenTables, waveTables } from '../status/readiness.ts';

/** Answers each first `failOver` beside the phases, which may all be waiting for the source. It changes nothing. */
export function answerFailoverQuestions(run: Run): void {
  const { requests, tracker, ref } = run;
  if (isDryRun()) return;
  run.background.start('failover', async () => {
    for (;;) {
      await condition(() => requests.moves.failoverAsked !== undefined);
      const input = { run: ref, tables: listProofs(run), switchClients: requests.moves.failoverAsked?.switchClients };
      try {
        const failover = await step('readProvenTimes', input, { summary: `up to when does ${ref.target} have all?` });
        tracker.update({ failover });
      } catch (error) {
        if (isCancelled(error)) throw error;
        const { code, message } = toCause(error);
        tracker.notice(`${FAILOVER_REFUSED}: ${code}: ${message}`, { code, message });
      }
      requests.moves.failoverAsked = undefined;
    }
  });
}

function listProofs(run: Run): ProvenTimesInput['tables'] {
  const { tracker, proofs } = run;
  const proven = new Set(provenTables(tracker.status));
  const hasLostPeer = tracker.isBlockedBy('peer-changed');
  return waveTables(tracker.status).map(({ table, verification }) => {
    const isShipped = proven.has(table) && !proofs.isOutdated(table) && !hasLostPeer;
    const comparedUntilMs = verification?.result === 'equal' ? verification.provenUntilMs : undefined;
    return { table, comparedUntilMs, peerId: isShipped ? getPeerOf(run, table)?.id : undefined };
  });
}
