import { newId } from '../../../client/temporal/new-id.ts';
import { startSandbox } from '../../../sandbox/index.ts';
import type { PlanReport } from '../../../workflows/contract/migration/plan.ts';
import { DEFAULT_TASK_QUEUE, WORKFLOW_TYPES } from '../../../workflows/contract/workflow-types.ts';
import { timed } from '../backup/by-hand.ts';
import type { Bench } from '../bench.ts';
import { measureWritePause } from '../measure-write-pause.ts';
import { ACCEPTED, startMigrator } from '../migration.ts';
import { measureRegions, measureTables, type Wave } from './measure-costs.ts';
import { readAgentPeakMb, readPeakMb } from './read-memory.ts';
import { NO_SCALE_FIGURES, type ScaleBenchResult, type ScaleFigures, toScaleBenchResult } from './scale-figures.ts';

export const SCALE_PARTS = ['pause', 'regions', 'tables'] as const;
export type ScalePart = (typeof SCALE_PARTS)[number];

/** On clusters that hold up to 2,400 regions on one server each. */
export async function runScaleBench({
  parts,
  note,
}: {
  parts: readonly ScalePart[];
  note: (text: string) => void;
}): Promise<ScaleBenchResult> {
  await using started = await startSandbox({ defaultTimings: true, isLarge: true, onProgress: note });
  const sandbox = started.description;
  await using migrator = await startMigrator(sandbox);
  const bench: Bench = { sandbox, migrator, note };
  let figures: ScaleFigures = NO_SCALE_FIGURES;
  if (parts.includes('pause')) {
    const [pause400RegionsMs = Number.NaN] = await measureWritePause(bench, { cutovers: 1, regions: 400 });
    figures = { ...figures, pause400RegionsMs };
  }
  if (parts.includes('regions')) figures = { ...figures, costPerRegion1000Over10: await measureRegions(bench) };
  if (parts.includes('tables')) {
    const onCreated = ({ tables }: Wave) => planSome(bench, tables);
    figures = { ...figures, costPerTable1000Over10: await measureTables({ ...bench, onCreated }) };
  }
  const [workerRssMb, agentRssMb] = [await readPeakMb(migrator.workerPid), await readAgentPeakMb(sandbox.stateDir)];
  return toScaleBenchResult({ ...figures, workerRssMb, agentRssMb }, sandbox.pair);
}

/** What `temporal-hbase plan` does, by the worker, whose memory is read at the end. */
async function planSome({ migrator, note }: Bench, [first = '']: readonly string[]): Promise<void> {
  const tables = [first.replace(/_\d+$/, '_*')];
  const request = { source: 'old', target: 'new', tables, acceptWarnings: ACCEPTED };
  const options = { taskQueue: DEFAULT_TASK_QUEUE, workflowId: `bench-${newId()}`, args: [request] };
  const ms = await timed(async () => {
    const { steps } = (await migrator.temporal.workflow.execute(WORKFLOW_TYPES.planMigration, options)) as PlanReport;
    note(`plan of ${tables.join()}: ${steps.length} steps`);
  });
  note(`plan of ${tables.join()}: ${Math.round(ms)} ms`);
}
