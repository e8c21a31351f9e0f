import { createRequire } from 'node:module';
import path from 'node:path';
import { isBefore } from '../../../activities/hbase/versions.ts';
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
  const createDeps = load<StepCode>('./test/model/model-deps.ts').createModelDeps;
  return {
    createActivities: load<StepCode>('./worker/activities.ts').createActivities,
    createModelDeps: (...args) => {
      const deps = createDeps(...args);
      const translate = (cluster) =>
        isBefore(version, '0.4.0') ? withReleasedVerbs(withChecksums(cluster)) : withChecksums(cluster);
      return { ...deps, cluster: async (name) => translate(await deps.cluster(name)) };
    },
    temporalHost: load<StepCode>('./activities/step/temporal-host.ts').temporalHost,
  };
}

/** Releases up to 0.6.0 compare the checksums of HDFS. */
function withChecksums(cluster) {
  return {
    ...cluster,
    findSameChecksums: async ({ rootUri, paths }) => {
      const [own, copies] = await Promise.all([
        cluster.digestFiles({ paths }),
        cluster.digestFiles({ rootUri, paths }),
      ]);
      return paths.filter((_, at) => own[at].sha256 !== undefined && own[at].sha256 === copies[at].sha256);
    },
  };
}

/** These verbs had another shape up to 0.3.0. */
function withReleasedVerbs(cluster) {
  return {
    ...cluster,
    hasSameChecksums: async (place) => {
      const paths = (await cluster.listSnapshotFiles(place)).map(({ path: file }) => file);
      return (await cluster.findSameChecksums({ rootUri: place.rootUri, paths })).length === paths.length;
    },
    listRegionFolders: async (table) =>
      (await cluster.listRegionFolders(table)).map((folder) => ({ ...folder, references: folder.references.length })),
  };
}
