import { preflightFinding } from '../../../workflows/contract/migration/preflight-codes.ts';
import type { ClusterName } from '../../../workflows/contract/names.ts';
import { toFinalHint } from '../../../workflows/contract/failures.ts';
import { type ClusterReport, compareLevels, type Finding, worstLevel } from '../../../workflows/contract/findings.ts';
import { defineActivity, type StepWorld } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { judgeOwnPorts } from '../../facts/closed-ports.ts';
import { readSettledSide } from '../../facts/read-facts.ts';
import { describeCluster } from '../../facts/describe-cluster.ts';
import { judgeClocks } from '../../facts/judge-clocks.ts';
import { judgeGateways } from '../../facts/judge-gateways.ts';
import {
  judgeClusterKey,
  judgeLags,
  judgeMetrics,
  judgeNearlyFull,
  judgeSide,
  judgeStateStore,
} from '../../facts/judge-side.ts';
import { judgeSilentServers } from '../../facts/silent-servers.ts';
import { readRootFindings, requireRootFolder } from '../../root-copy/root-directory.ts';
import { toStateDir } from '../../run-record/state-folder.ts';
import { readPhoenixFacts } from '../../facts/phoenix.ts';
import { formatKnownNames } from '../../inventory/known-names.ts';

/** Reports the facts and preflight findings of each cluster. An unreachable cluster does not hide the others. */
export const checkClusters = defineActivity({
  name: 'checkClusters',
  run: async ({ clusters, root }, world) => {
    const names = clusters?.length ? clusters : [...world.deps.inventory.clusters.keys()];
    requireKnown(names, world);
    const uri = root && requireRootFolder(root, world.deps.inventory);
    const check = (name: ClusterName) => (uri === undefined ? checkOne(name, world) : checkRoot(name, uri, world));
    return Promise.all(names.map((name) => check(name).catch((error: unknown) => toUnanswered(name, error))));
  },
});

function requireKnown(names: ClusterName[], { deps: { inventory } }: StepWorld): void {
  const unknown = names.filter((name) => !inventory.clusters.has(name));
  if (unknown.length === 0) return;
  const known = formatKnownNames(inventory, 'clusters');
  throw new Failure('cluster.unknown', `${unknown.join(', ')} is not in ${inventory.file}; known clusters: ${known}.`);
}

async function checkOne(cluster: ClusterName, world: StepWorld): Promise<ClusterReport> {
  const side = await readSettledSide(cluster, world);
  const [closedPorts, stateFolder, survival, phoenix] = await Promise.all([
    judgeOwnPorts(side, world),
    checkStateFolder(cluster, world),
    world.deps.readSurvival?.(cluster),
    world.deps.cluster(cluster).then(readPhoenixFacts),
  ]);
  const findings = [
    ...judgeStateStore(side),
    ...judgeSide(side),
    ...judgeSilentServers(side),
    ...judgeClusterKey(side, 'info'),
    ...judgeLags(side),
    ...judgeNearlyFull(side),
    ...judgeClocks({ source: side, target: side }),
    ...judgeMetrics(side),
    ...closedPorts,
    ...stateFolder,
    // Report gateways that end a job when its ssh session closes. The fence guard is such a job, and must outlive the
    // session: its purpose is to lift the fence when the worker is lost.
    ...judgeGateways(cluster, survival ?? []),
  ];
  return { cluster, facts: [...describeCluster(side), ...phoenix], findings: findings.toSorted(compareLevels) };
}

async function checkRoot(cluster: ClusterName, uri: string, { deps }: StepWorld): Promise<ClusterReport> {
  const findings = (await readRootFindings(await deps.cluster(cluster), uri)).toSorted(compareLevels);
  const verdict = worstLevel(findings) === 'error' ? 'no' : 'yes';
  return { cluster, facts: [{ fact: `can start on ${uri}`, value: verdict }], findings };
}

function toUnanswered(cluster: ClusterName, error: unknown): ClusterReport {
  if (!(error instanceof Failure)) throw error;
  const { code, message } = error;
  const findings: Finding[] = [{ code, level: 'error', cluster, message, fix: toFinalHint(code) }];
  return { cluster, facts: [], findings };
}

async function checkStateFolder(name: ClusterName, { deps }: StepWorld): Promise<Finding[]> {
  const cluster = await deps.cluster(name);
  const { homeDir } = await cluster.readFacts();
  const folder = toStateDir({ stateDir: deps.inventory.clusters.get(name)?.stateDir, homeDir });
  try {
    await cluster.files.probeWrite(folder);
    return [];
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    const fix = `Make ${folder} writable for the gateway's user, or set "stateDir" in the clusters file.`;
    return [preflightFinding('path.not-writable', { cluster: name, message: error.message, fix })];
  }
}
