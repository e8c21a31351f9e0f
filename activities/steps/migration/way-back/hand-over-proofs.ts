import { toMigrationRef } from '../../../../workflows/contract/migration/plan.ts';
import { inParallel } from '../../../in-parallel.ts';
import { keepFilesNow } from '../../../migration/proof/outside-wals/changed-files.ts';
import { findReplaced, keepLineage } from '../../../migration/proof/outside-wals/replaced-tables.ts';
import { readFencedWals } from '../../../migration/proof/wals/fenced-wals.ts';
import { findFutureRows } from '../../../migration/proof/rows/future-rows.ts';
import { keepProofStart } from '../../../migration/proof/checkpoint/checkpoint.ts';
import { FIRST_IDS, HELD_SINCE, toCutoverProof } from '../../../migration/way-back/cutover-proof.ts';
import { readWayBackPlan } from '../../../migration/way-back/read-way-back.ts';
import { defineActivity, openSide } from '../../../step/define-step.ts';
import { openLedger } from '../../../facts/id-ledger.ts';
import { readKeptIds } from '../../../migration/proof/sequence-ids/last-ids.ts';

/**
 * Lets the way back start from the cutover's proofs: the tables were equal when the cutover committed, so a rollback
 * has to compare only later writes. The way back first records the tables' current state, and only then checks against
 * the cutover's proofs whether a table was replaced. That leaves no gap in which a truncate could go unnoticed (H65).
 */
export const handOverProofs = defineActivity({
  name: 'handOverProofs',
  plan: ({ run }) => ({
    cluster: run.source,
    command: 'read the regions, descriptors and store files of the tables',
    undo: 'none needed: it only reads',
    doneWhen: 'a rollback needs to compare only what is written from the cutover on',
  }),
  run: async ({ run, epoch, tables }, world) => {
    const plan = await readWayBackPlan(run, world);
    if (plan === undefined) return {};
    const wayBack = toMigrationRef(plan);
    const [source, target] = await Promise.all([openSide(wayBack, world), openSide(wayBack, world, 'target')]);
    const sinceMs = Number((await source.record.readKept(HELD_SINCE))?.value ?? 0);
    const firstIds = await readKeptIds(source, FIRST_IDS);
    const fenced = await readFencedWals((await openSide(run, world, 'target')).record, epoch);
    // The cutover's proofs stay valid only if the old table cannot have changed, which needs a fence that HBase itself
    // enforces. They are not reused with the fence `disable` either, since a disabled table's store files cannot be
    // listed.
    const isGuarded = plan.wayBack?.fenceCommand === undefined && plan.request.cutover.fence !== 'disable';
    const proofs = await inParallel({ items: plan.tables, limit: 4 }, async ({ table }) => {
      const proof = toCutoverProof(table);
      if (isGuarded) {
        await keepFilesNow({ ...target, table }, sinceMs, { wasFenced: true });
        const future = await findFutureRows({ run: wayBack, plan, table }, world);
        const provenWals = fenced?.tables.includes(table) ? fenced.provenWals : undefined;
        const ids = { source: firstIds[table] && openLedger(firstIds[table]) };
        await keepProofStart(source, { table, proof, sinceMs }, { carried: [], provenWals, ...future, ids });
      }
      return [table, await keepLineage({ run: wayBack, table }, world, proof)] as const;
    });
    const replaced = await findReplaced({ run, tables, epoch }, world);
    const outdated = tables.filter(({ table, proof }) => !isGuarded || proof === undefined || replaced.has(table));
    return { plan, sinceMs, proofs: Object.fromEntries(proofs), outdated: outdated.map(({ table }) => table) };
  },
});
