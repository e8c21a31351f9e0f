import type { CutoverForecast } from '../../../workflows/contract/migration/fencing.ts';
import type { ProposedWave } from '../../../workflows/contract/migration/pause-forecast.ts';
import type { PlannedTable } from '../../../workflows/contract/migration/plan.ts';

type Predict = (tables: readonly PlannedTable[]) => CutoverForecast;

/**
 * Divides tables into waves that fit their bound. Tables stay in their order, since neighbours by name often serve one
 * application. A group that does not fit by itself gets a wave of its own, with the bound that it needs.
 *
 * @param groups have the tables that can only cut over together.
 * @returns no wave if dividing helps no table.
 */
export function divideWave(groups: readonly PlannedTable[][], predict: Predict): ProposedWave[] {
  const fitting: PlannedTable[][] = [];
  const tooLarge: PlannedTable[][] = [];
  for (const group of groups) {
    const open = fitting.at(-1);
    if (!predict(group).fits) tooLarge.push(group);
    else if (open !== undefined && predict([...open, ...group]).fits) open.push(...group);
    else fitting.push([...group]);
  }
  if (fitting.length === 0) return [];
  return [...fitting, ...tooLarge].map((wave) => {
    const { fits, predictedPauseMs, neededBoundMs } = predict(wave);
    return { tables: wave.map(({ table }) => table), fits, predictedPauseMs, neededBoundMs };
  });
}
