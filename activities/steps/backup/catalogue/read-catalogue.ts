import { defineActivity } from '../../../step/define-step.ts';
import { readNearlyFull } from '../../../backup/roots/root-quota.ts';
import { withRoot } from '../../../backup/roots/with-root.ts';
import { readArchives } from '../../../backup/catalogue/wal-archive.ts';
import { readCopies } from '../../../backup/copies/read-copies.ts';
import { readCoverage } from '../../../backup/coverage/read-coverage.ts';
import { summariseTables } from '../../../backup/catalogue/summarise-tables.ts';
import { toSummary } from '../../../backup/catalogue/to-summary.ts';

/** Reads only the root, so backups can still be listed after Temporal or the source cluster is lost. */
export const readCatalogue = defineActivity({
  name: 'readCatalogue',
  on: ({ cluster }) => cluster,
  run: ({ set, ...place }, world) =>
    withRoot({ place, world, phase: `reading the catalogue of ${place.root}` }, async ({ catalogue, rootUri }) => {
      const cluster = await world.deps.cluster(place.cluster);
      const { files } = cluster;
      const { backups, damaged, copyRoots } = await catalogue.readOutlines('all');
      const archives = await readArchives(files, rootUri);
      const wanted = backups.filter(({ record }) => set === undefined || record.set === set);
      const holders = await catalogue.leases.list();
      const copies = await readCopies({ ...place, copyRoots }, world);
      return {
        ...archives,
        ...copies,
        ...(await readNearlyFull(cluster, { name: place.root, uri: rootUri })),
        holders,
        coverage: await readCoverage({ ...place, set, backups }, world),
        backups: wanted.map(toSummary),
        sets: summariseTables(wanted),
        damaged: [...damaged, ...archives.damaged],
      };
    }),
});
