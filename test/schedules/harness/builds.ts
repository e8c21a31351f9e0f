import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { getSandbox, type WorkflowSandbox } from '../../model/temporal-simulator.ts';
import { checkOutRelease, type Release } from '../../support/releases.ts';
import { loadReleasedSteps, type StepCode, TODAYS_STEPS } from './step-code.ts';

/** What a worker runs: the workflows and the steps of one version. */
export interface Build {
  sandbox: WorkflowSandbox;
  steps: StepCode;
}

export const TODAYS_WORKFLOWS = fileURLToPath(new URL('../../../workflows/index.ts', import.meta.url));

export async function getTodaysBuild(): Promise<Build> {
  return { sandbox: await getSandbox(TODAYS_WORKFLOWS), steps: TODAYS_STEPS };
}

export async function getReleasedBuild(version: Release): Promise<Build> {
  const sandbox = await getSandbox(path.join(checkOutRelease(version), 'workflows/index.ts'));
  return { sandbox, steps: loadReleasedSteps(version) };
}
