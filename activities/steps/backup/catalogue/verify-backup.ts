import { defineActivity } from '../../../step/define-step.ts';
import { withRoot } from '../../../backup/roots/with-root.ts';
import { findTampering } from '../../../backup/catalogue/find-tampering.ts';
import { recordDamage } from '../../../backup/catalogue/record-damage.ts';
import { readKeptHistory } from '../../../backup/audit/audit-retention.ts';
import { auditBackup } from '../../../backup/audit/audit-backup.ts';

/**
 * Checks every file of a backup against its file lists and manifests, and reads it in full. The
 * result is recorded as an event, so that a restore refuses a backup that was found damaged.
 */
export const verifyBackup = defineActivity({
  name: 'verifyBackup',
  on: ({ cluster }) => cluster,
  run: ({ backup, by, run, ...place }, world) =>
    withRoot({ place, world, phase: `verifying ${backup}` }, async (root) => {
      const state = await root.catalogue.readOne(backup);
      const cluster = await world.deps.cluster(place.cluster);
      const audit = await auditBackup({ record: state.record, root, cluster, isRead: true, run }, world);
      const at = new Date(world.deps.nowMs()).toISOString();
      await recordDamage(root.catalogue, backup, {
        kind: 'audit',
        at,
        by,
        about: 'everything',
        damaged: audit.damaged,
      });
      const tampered = findTampering(await readKeptHistory(root, world.deps)).map(({ path, why }) => `${path}: ${why}`);
      return { ...audit, tampered };
    }),
});
