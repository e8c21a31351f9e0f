import { Failure } from '../../../workflows/contract/failure.ts';
import type { Problem } from '../../../workflows/contract/failures.ts';
import type { CutoverChangeInput } from '../../../workflows/contract/migration/cutover-change.ts';
import { wantsRedirect } from '../../../workflows/contract/migration/hold.ts';
import type { MigrationRequest } from '../../../workflows/contract/migration/plan.ts';
import { CUTOVER_CHANGE, parseCutoverChange } from '../../../workflows/contract/migration/requests/change-cutover.ts';
import { findCutoverContradictions } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { problem } from '../../../workflows/contract/requests/fields.ts';
import { toInvalidMessage } from '../../../workflows/contract/requests/problems.ts';
import type { Inventory } from '../../inventory/inventory.ts';
import { findProtected, findUnknownCommands } from './check-request.ts';

type Cutover = MigrationRequest['cutover'];

/**
 * The settings of the request's cutover after a `changeCutover`.
 *
 * @throws Failure `request.invalid` with all problems at once.
 */
export function withCutoverChange(input: CutoverChangeInput, inventory: Inventory): Cutover {
  const { request, settings } = input;
  const before = request.cutover;
  const change = parseCutoverChange(settings);
  const fence = change.fence ?? before.fence;
  const isByCommand = fence === 'command';
  const cutover: Cutover = {
    ...before,
    maxWritePauseMs: change.maxWritePauseMs ?? before.maxWritePauseMs,
    fence,
    fenceCommand: isByCommand ? (change.fenceCommand ?? before.fenceCommand) : undefined,
    readOnlyAfterMark: isByCommand ? before.readOnlyAfterMark : undefined,
    switchClients: change.switchClients ?? before.switchClients,
    rollbackWindowMs: change.rollbackWindowMs ?? before.rollbackWindowMs,
  };
  const problems = [
    ...findCutoverContradictions({ ...cutover, redirect: wantsRedirect(cutover) }),
    ...problem(!isByCommand && change.fenceCommand !== undefined, {
      field: 'fenceCommand',
      message: `"${change.fenceCommand}" has no effect with "fence": "${fence}"; leave it out or set "fence": "command"`,
    }),
    ...findUnknownCommands(cutover, inventory),
    ...findDistantFence({ ...request, cutover }, inventory),
    ...(change.rollbackWindowMs === undefined
      ? []
      : findWindowProblems({ ...input, request: { ...request, cutover } }, inventory)),
  ].map((one) => ({ ...one, field: one.field.replace(/^cutover\./, '') }));
  if (problems.length === 0) return cutover;
  throw new Failure('request.invalid', toInvalidMessage(problems, CUTOVER_CHANGE.noun), {}, { problems });
}

function findWindowProblems({ request, wayBack, tables }: CutoverChangeInput, inventory: Inventory): Problem[] {
  const field = 'rollbackWindow';
  const renamed = tables.filter((table) => request.as?.[table] !== undefined);
  return [
    ...findProtected(request, inventory),
    ...problem(renamed.length > 0, {
      field,
      message: `cannot be used with "as" of ${renamed.join(', ')}: HBase replicates a table only to a table of the same name`,
    }),
    ...problem(wayBack !== undefined && request.standing === undefined, {
      field,
      message: 'cannot change after the cutover; a rollback opens a window of the same length',
    }),
  ];
}

function findDistantFence({ source, cutover: { fenceCommand } }: MigrationRequest, { commands }: Inventory): Problem[] {
  const runOn = commands.get(fenceCommand ?? '')?.runOn ?? source;
  return problem(runOn !== source, {
    field: 'fenceCommand',
    message: `"${fenceCommand}" runs on ${runOn}; it must run on ${source}, where the fence guard calls it`,
  });
}
