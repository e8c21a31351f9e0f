import { ALL_KEPT, parseKept } from '../kept.ts';
import { z } from 'zod';
import { cluster, flag, rootFolder } from './fields.ts';
import { defineShortRequest } from './parse-request.ts';
import { widenings } from './widening-nulls.ts';

const runId = z.string({ error: 'must be the id of a run' }).min(1, { error: 'must be the id of a run' });

const clustersSchema = z.strictObject({
  clusters: z
    .array(cluster('cluster'), { error: 'must be a list of names, such as ["old"]' })
    .optional()
    .describe('Names of clusters in the clusters file (default: all of them).'),
  root: rootFolder.optional().describe('Check only whether HBase can start on this storage root, or on "name/folder".'),
});
export const CHECK = defineShortRequest(clustersSchema, { clusters: ['old'] });

const leaksSchema = z.strictObject({
  runId: runId.optional().describe('Only this run.'),
  kept: flag.optional().describe('Also list what runs that have ended keep on purpose.'),
});
export const LEAKS = defineShortRequest(leaksSchema, { runId: 'k3x9…' });

export const COUNT = defineShortRequest(clustersSchema.pick({ clusters: true }), { clusters: ['old'] });

const KEPT =
  'must be "all", or CLUSTER/KIND/NAME with the kind snapshot, table or folder, such as "new/table/shop:orders"';
const keptThing = z
  .string({ error: KEPT })
  .refine((text) => text === ALL_KEPT || parseKept(text) !== undefined, { error: KEPT });

const cleanSchema = z.strictObject({
  runId: runId.describe('ID of the run, as `temporal-hbase leaks` shows it.'),
  dryRun: flag.default(false).describe('Only list what would be done.'),
  dropTargetTables: flag.default(false).describe('Also drop target tables that the run created.'),
  force: flag
    .default(false)
    .describe('Also if Temporal does not know the workflow of the run. With `kept`: also what may be the last copy.'),
  kept: z
    .array(keptThing, { error: 'must be a list, such as ["all"]' })
    .min(1, { error: 'must name at least one thing, or "all"' })
    .optional()
    .describe('Only delete these things that the run has kept, unless a table or a client needs them.'),
  lost: z
    .string({ error: 'must be the name of a cluster' })
    .min(1, { error: 'must be the name of a cluster' })
    .optional()
    .describe('A cluster of the run that is lost for good. Only the other one is cleaned.'),
});
export type CleanRunInput = z.input<typeof cleanSchema>;
export const CLEAN = defineShortRequest(
  cleanSchema,
  { runId: 'k3x9…', dryRun: true },
  {
    listWidenings: () => widenings(true, { dryRun: 'really clean the run', kept: 'undo or complete the whole run' }),
    findRawContradictions: ({ kept, lost, dropTargetTables }) =>
      Object.entries({ lost, dropTargetTables })
        .filter(([, value]) => kept !== undefined && value !== undefined && value !== false)
        .map(([field]) => ({ field, message: 'is for undoing a run, and cannot be given with kept' })),
  },
);

export const LIFT = defineShortRequest(
  z.strictObject({
    cluster: cluster('source of a finished migration'),
    table: z.string({ error: 'must be the name of a table' }).describe('The table that is still fenced there.'),
  }),
  { cluster: 'old', table: 'shop:orders' },
);
