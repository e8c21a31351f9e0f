import type { RunRef } from '../../../../workflows/contract/run.ts';
import type { PreflightFacts } from '../../../facts/facts.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { readPlan } from '../../../migration/compare/read-plan.ts';
import { withCutover } from '../../../migration/planning/check-request.ts';
import { judgeWayBack } from '../../../migration/preflight/judge-way-back.ts';
import { readWayBackFacts } from '../../../migration/way-back/way-back-facts.ts';
import { toWayBackId } from '../../../names/mint-names.ts';
import { isOwnName } from '../../../names/own-names.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** Answers with all reasons at once. The replication has passed its own preflight, so only the way back needs one. */
export const planCutover = defineActivity({
  name: 'planCutover',
  run: async ({ run, settings, tables }, world) => {
    const request = withCutover((await readPlan(run, world.deps)).request, settings, world.deps.inventory);
    const { cutover } = request;
    if (cutover.rollbackWindowMs !== undefined) {
      const facts = await readWayBackFacts({ request, tables }, world);
      const findings = judgeWayBack(withoutOwnPeers(facts, run), cutover.rollbackWindowMs);
      requireAcceptable(findings, { refusal: `There is no way back from ${run.target} to ${run.source}`, ...request });
    }
    return request;
  },
});

/** A reset makes a workflow forget the way back that it has prepared. Its next attempt to cut over removes that one first. */
function withoutOwnPeers(facts: PreflightFacts, { runId }: RunRef): PreflightFacts {
  const { source } = facts;
  const peers = source.facts.peers.filter(({ id }) => !isOwnName(id, toWayBackId(runId)));
  return { ...facts, source: { ...source, facts: { ...source.facts, peers } } };
}
