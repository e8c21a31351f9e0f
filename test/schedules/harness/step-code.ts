import { createRequire } from 'node:module';
import path from 'node:path';
import { temporalHost } from '../../../activities/step/temporal-host.ts';
import { createActivities } from '../../../worker/activities.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { createModelDeps } from '../../model/model-deps.ts';
import { checkOutRelease, type Release } from '../../support/releases.ts';

/** The real steps of one version, and that version's link to the model: its run records, its digest of a cluster. */
export interface StepCode {
  createActivities: typeof createActivities;
  createModelDeps: typeof createModelDeps;
  temporalHost: typeof temporalHost;
}

export const TODAYS_STEPS: StepCode = { createActivities, createModelDeps, temporalHost };

/**
 * The steps of a release work on today's model of the clusters. If a verb of the model ever changes its shape, translate
 * it here. The paths are those of the release, so they stay when today's files move.
 */
export function loadReleasedSteps(version: Release): StepCode {
  const require = createRequire(path.join(checkOutRelease(version), 'package.json'));
  const load = <T>(file: string): T => require(file) as T;
  const released = load<{ Failure: typeof Failure }>('./workflows/contract/failure.ts');
  // The model throws today's class, and the released steps must recognize it as their own.
  Object.defineProperty(released.Failure, Symbol.hasInstance, {
    configurable: true,
    value: (error: object) => error instanceof Failure || released.Failure.prototype.isPrototypeOf(error),
  });
  return {
    createActivities: load<StepCode>('./worker/activities.ts').createActivities,
    createModelDeps: load<StepCode>('./test/model/model-deps.ts').createModelDeps,
    temporalHost: load<StepCode>('./activities/step/temporal-host.ts').temporalHost,
  };
}
