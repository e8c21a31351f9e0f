import type { RootPlan } from '../../../../workflows/contract/backup/plans.ts';
import { hasManyBytes } from '../../../backup/copier/run-copier.ts';
import { requireNames } from '../../../backup/roots/check-names.ts';
import { withRoot } from '../../../backup/roots/with-root.ts';
import { digestOf } from '../../../digest.ts';
import { digestUse } from '../../../inventory/digest.ts';
import { defineActivity } from '../../../step/define-step.ts';

/**
 * Returns a plan only for a large backup, which may be verified by MapReduce jobs. These need a run record, so that
 * `leaks` and `clean` find them. A small backup is verified on the gateway, which leaves nothing behind.
 */
export const planVerify = defineActivity({
  name: 'planVerify',
  on: ({ cluster }) => cluster,
  run: ({ backup, workflowId, ...place }, world) =>
    withRoot({ place, world, phase: `looking at ${backup}` }, async ({ catalogue }) => {
      const { deps } = world;
      const { tables, bytes } = (await catalogue.readOne(backup)).record;
      if (!hasManyBytes(bytes)) return {};
      const { clusterId, version, rootDir } = await (await deps.cluster(place.cluster)).readFacts();
      const unsealed: Omit<RootPlan, 'digest'> = {
        formatVersion: 1,
        operation: 'verify',
        runId: deps.mintId(),
        workflowId,
        createdAt: new Date(deps.nowMs()).toISOString(),
        cluster: { name: place.cluster, clusterId, version, rootDir },
        root: requireNames(place, deps.inventory),
        tables: tables.map(({ table, snapshot }) => ({ table, snapshot })),
        inventoryDigest: await digestUse(deps, { clusters: [place.cluster], storageRoots: [place.root] }),
      };
      return { plan: { ...unsealed, digest: digestOf(unsealed) } };
    }),
});
