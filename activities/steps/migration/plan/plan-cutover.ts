import { Failure } from '../../../../workflows/contract/failure.ts';
import { CUTOVER, parseCutover } from '../../../../workflows/contract/migration/requests/start-cutover.ts';
import { toInvalidMessage } from '../../../../workflows/contract/requests/problems.ts';
import { requireAcceptable } from '../../../facts/require-acceptable.ts';
import { readPlan } from '../../../migration/compare/read-plan.ts';
import { findInventoryProblems } from '../../../migration/planning/check-request.ts';
import { judgeWayBack } from '../../../migration/preflight/judge-way-back.ts';
import { readWayBackFacts } from '../../../migration/way-back/way-back-facts.ts';
import { defineActivity } from '../../../step/define-step.ts';

/** Answers with all reasons at once. The replication has passed its own preflight, so only the way back needs one. */
export const planCutover = defineActivity({
  name: 'planCutover',
  run: async ({ run, settings, tables }, world) => {
    const { cutover, acceptWarnings } = parseCutover(settings);
    const before = (await readPlan(run, world.deps)).request;
    const request = { ...before, cutover, acceptWarnings: [...new Set([...before.acceptWarnings, ...acceptWarnings])] };
    const problems = findInventoryProblems(request, world.deps.inventory);
    if (problems.length > 0)
      throw new Failure('request.invalid', toInvalidMessage(problems, CUTOVER.noun), {}, { problems });
    if (cutover.rollbackWindowMs !== undefined) {
      const findings = judgeWayBack(await readWayBackFacts({ request, tables }, world), cutover.rollbackWindowMs);
      requireAcceptable(findings, { refusal: `There is no way back from ${run.target} to ${run.source}`, ...request });
    }
    return request;
  },
});
