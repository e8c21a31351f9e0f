import type { ExpiredWals, HolderInput } from '../../../../workflows/contract/backup/archive.ts';
import { openCatalogue } from '../../../backup/roots/open-catalogue.ts';
import { expireArchive } from '../../../backup/roots/expire-archive.ts';
import { openTick, type TickWorld } from '../../../backup/wals/tick-world.ts';
import { defineActivity } from '../../../step/define-step.ts';

export const expireWals = defineActivity({
  name: 'expireWals',
  on: ({ plan }) => plan.cluster.name,
  plan: () => ({
    command: 'record up to which time WALs are deleted, then delete index entries and WALs',
    undo: 'none',
    doneWhen: 'every WAL that is left is needed, or within the window',
  }),
  run: async (input, world) => expire(await openTick(input, world), input),
});

async function expire({ archive, world }: TickWorld, { run, plan }: HolderInput): Promise<ExpiredWals> {
  const { cluster, root, request } = plan;
  return expireArchive({
    archive,
    rootUri: root.uri,
    catalogue: await openCatalogue(world.deps, { cluster: cluster.name, rootUri: root.uri }),
    clusterId: cluster.clusterId,
    windowMs: request.windowMs,
    requireHeld: () => archive.leases.requireHeld(run.runId, 'exclusive'),
    world,
  });
}
