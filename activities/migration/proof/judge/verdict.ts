import type { RunRef } from '../../../../workflows/contract/run.ts';
import type { VerificationVerdict } from '../../../../workflows/contract/migration/status.ts';
import type { StepDeps } from '../../../step/deps.ts';
import { digestOf } from '../../../digest.ts';
import { type JudgedRows, toComparedRows } from '../../../comparing/compared-rows.ts';
import type { Comparison } from '../../../comparing/comparison.ts';
import { keepExamples } from '../../../comparing/keep-examples.ts';

export interface JudgedTable extends JudgedRows {
  run: RunRef;
  method: VerificationVerdict['method'];
  scope: VerificationVerdict['scope'];
  showKeys: boolean;
}

/** Says what was proven and for when, never more (I8). */
export async function toVerdict(judged: JudgedTable, deps: StepDeps): Promise<VerificationVerdict> {
  const { comparison, method, scope, recheck } = judged;
  const { table, level } = comparison;
  const rows = toComparedRows(judged);
  const { result, differentRows } = rows;
  const onlyOnTarget = recheck.different.filter(({ kind }) => kind === 'onlyOnTarget').length;
  const { examplesFile, exampleRows } = await keepExamples({ ...judged, different: recheck.different }, deps);
  return {
    table: table.table,
    method,
    scope,
    provenUntilMs: comparison.provenUntilMs,
    ...rows,
    ...(onlyOnTarget > 0 && { onlyOnTarget }),
    ...(recheck.isTooLarge && { needsCopy: true }),
    ...(examplesFile && { examplesFile }),
    ...(exampleRows && { exampleKeys: exampleRows.map(({ row }) => row) }),
    digest: digestVerdict({ table: table.table, level, result, differentRows }),
  };
}

/** It leaves out times and counts: proving the same again, for a later window, must not void an approval (H36). */
export function digestVerdict(verdict: {
  table: string;
  level: Comparison['level'];
  result: VerificationVerdict['result'];
  differentRows: number;
}): string {
  return digestOf(verdict);
}
