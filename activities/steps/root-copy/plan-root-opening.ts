import { defineActivity } from '../../step/define-step.ts';
import type { RootOpeningPlan } from '../../../workflows/contract/root-copy/copy-root.ts';
import { OPEN_ROOT_COPY } from '../../../workflows/contract/root-copy/requests/copy-root.ts';
import { openPlace, requireClusterRequest, sealPlan } from '../../facts/plan-operation.ts';
import { requireAcceptable } from '../../facts/require-acceptable.ts';
import { withOnlyStuckRegions } from '../../facts/stuck-regions.ts';
import { findClusterRecord } from '../../root-copy/cluster-record.ts';
import { judgeTransitions } from '../../root-copy/judge-root-copy.ts';
import { toFindings } from '../../root-copy/root-directory.ts';

export const planRootOpening = defineActivity({
  name: 'planRootOpening',
  run: async ({ request: given, workflowId }, { deps, ctx }) => {
    const request = requireClusterRequest(OPEN_ROOT_COPY.parse(given), deps.inventory);
    const name = request.cluster;
    const place = await openPlace(name, deps);
    const { rootDir } = place.facts;
    const record = await findClusterRecord(place.cluster, rootDir);
    const findings = [
      ...toFindings(
        'rootdir.no-record',
        !record && `${rootDir}, the root directory of ${name}, has no record of a copy.`,
      ),
      ...toFindings('rootdir.protected', deps.inventory.clusters.get(name)?.protected && `${name} is protected.`),
      ...judgeTransitions(name, await withOnlyStuckRegions(place.cluster, place.facts, ctx)),
    ];
    requireAcceptable(findings, { refusal: `${name} cannot be opened yet`, ...request });
    const claims = record?.tables.map(({ table }) => table) ?? [];
    return sealPlan<RootOpeningPlan>(
      { operation: 'root-opening', workflowId, request, tables: [], claims },
      place,
      deps,
    );
  },
});
