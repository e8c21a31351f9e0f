/**
 * Implements `check --clusters FILE`: runs the step `checkClusters` in this process, without Temporal, and then checks
 * the storage roots.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { canReadRoot, probeRoot } from '../activities/backup/roots/read-root.ts';
import { type RootQuota, toFullFinding } from '../activities/backup/roots/root-quota.ts';
import { withWorkerScope } from '../activities/hbase/request-scope.ts';
import type { StorageRoot } from '../activities/inventory/inventory.ts';
import { loadInventory } from '../activities/inventory/load-inventory.ts';
import { sleepAnyway } from '../activities/step/context.ts';
import type { StepDeps } from '../activities/step/deps.ts';
import { bindActivity, type StepHost } from '../activities/step/host.ts';
import { checkClusters } from '../activities/steps/clusters/check-clusters.ts';
import { Failure } from '../workflows/contract/failure.ts';
import { type ClusterReport, compareLevels, type Finding } from '../workflows/contract/findings.ts';
import { CHECK } from '../workflows/contract/requests/short-requests.ts';
import { createDeps } from './deps.ts';

interface RootAccess {
  cluster: string;
  root: StorageRoot;
  access: 'writable' | 'only readable' | 'not usable';
  why: string | undefined;
  fullQuota?: RootQuota | undefined;
}

const PLAIN_HOST: StepHost = {
  createContext: () => ({
    signal: new AbortController().signal,
    attempt: 1,
    operation: 'check/1',
    cancelCause: () => undefined,
    progress: () => undefined,
    log: () => undefined,
    sleep,
    sleepRegardless: sleepAnyway,
    nowMs: Date.now,
  }),
  toThrown: (error) => error,
};

export async function checkDirectly(
  file: string,
  question: { clusters?: string[]; root?: string },
): Promise<ClusterReport[]> {
  const parsed = CHECK.parse(question);
  if ('problems' in parsed) throw new Failure('request.invalid', parsed.message, {}, { problems: parsed.problems });
  const deps = createDeps(loadInventory(file));
  try {
    const reports = await bindActivity(checkClusters, { deps, host: PLAIN_HOST })(question);
    return question.root === undefined ? await addRoots(reports, deps) : reports;
  } finally {
    await deps.close();
  }
}

/**
 * Adds to each cluster's report whether the cluster can use each storage root. A root may be meant for one cluster
 * alone, so it is a problem only if no cluster can write to it.
 */
async function addRoots(reports: ClusterReport[], deps: StepDeps): Promise<ClusterReport[]> {
  const roots = [...deps.inventory.storageRoots.values()];
  const answering = reports.filter(({ facts }) => facts.length > 0);
  const accesses = await Promise.all(
    answering.flatMap(({ cluster }) => roots.map((root) => readAccess({ cluster, root }, deps))),
  );
  const hasAskedAll = answering.length === deps.inventory.clusters.size;
  const judge = ({ cluster, root, why, fullQuota }: RootAccess): Finding[] => {
    const ofRoot = new Set(accesses.filter((other) => other.root === root).map(({ access }) => access));
    if (ofRoot.has('writable')) return [];
    const level = hasAskedAll && !ofRoot.has('only readable') ? 'error' : 'warn';
    if (fullQuota) return [{ ...toFullFinding(fullQuota, { cluster, root }), level, subject: root.name }];
    const message = `The storage root ${root.name}, ${root.uri}, cannot be written from ${cluster}: ${why}`;
    const fix = "Correct its URI in the clusters file, or give the gateway's user access to it.";
    return [{ code: 'root.unwritable', level, cluster, subject: root.name, message, fix }];
  };
  return reports.map((report) => {
    const own = accesses.filter(({ cluster }) => cluster === report.cluster);
    if (own.length === 0) return report;
    const facts = [
      ...report.facts,
      ...own.map(({ root, access }) => ({ fact: `storage root ${root.name}`, value: access })),
    ];
    const findings = [...report.findings, ...own.flatMap(judge)].toSorted(compareLevels);
    return { cluster: report.cluster, facts, findings };
  });
}

function readAccess(place: Pick<RootAccess, 'cluster' | 'root'>, deps: StepDeps): Promise<RootAccess> {
  return withWorkerScope(async (): Promise<RootAccess> => {
    const cluster = await deps.cluster(place.cluster);
    const { unwritable: why, fullQuota } = await probeRoot(cluster, place.root);
    if (why === undefined) return { ...place, access: 'writable', why };
    const access = (await canReadRoot(cluster, place.root)) ? 'only readable' : 'not usable';
    return { ...place, access, why, fullQuota };
  });
}
