import { z } from 'zod';
import { durationSchema } from '../../requests/duration.ts';
import { cluster, flag } from '../../requests/fields.ts';
import { defineRequest, type RequestOf } from '../../requests/parse-request.ts';
import { by, oneLine } from '../../requests/operation-fields.ts';
import { widenings } from '../../requests/widening-nulls.ts';
import { KEEP_WIDENINGS, keepSchema, root, setName, toRetention } from './fields.ts';

const requestSchema = z.strictObject({
  cluster: cluster('cluster whose backups expire, and whose gateway does it,'),
  takenOf: oneLine('a name')
    .optional()
    .describe(
      'Expire the backups of this cluster instead. If the clusters file no longer has it, its last backups expire too (default: "cluster").',
    ),
  root: root.describe('Name of the storage root in the clusters file that holds the backups.'),
  set: setName.optional().describe('Only backups of this set (default: every set, each by itself).'),
  copiesOf: root
    .optional()
    .describe('Only copies of backups in this other root, which `copyBackups` has made (default: all backups).'),
  keep: keepSchema.describe('A backup stays when any rule keeps it.'),
  grace: durationSchema({ least: '0s', most: '7d' })
    .optional()
    .describe(
      'Time between the move to the trash and the deletion (default: 10m). Must be longer than any export by another tool.',
    ),
  dryRun: flag.default(false).describe('Only list what would be deleted.'),
  by,
});

/** The input of `expireBackups`. Durations are text, e.g. `"30d"`. */
export type ExpireBackupsInput = z.input<typeof requestSchema>;

export const EXPIRY = defineRequest({
  noun: 'expiry request',
  schema: requestSchema,
  example: {
    cluster: 'old',
    root: 'backups',
    set: 'shop',
    keep: { last: 7, daily: 14, weekly: 8, monthly: 12 },
    dryRun: true,
  },
  // These fields must not be null. A null counts as an omitted field, and omitting these would delete more. A dry run
  // refuses a null too, because it must report what the real request would do.
  listWidenings: () => [
    ...widenings(true, {
      set: 'delete backups of every set',
      takenOf: 'delete the backups of another cluster than intended',
      copiesOf: 'also delete backups that are not copies',
      dryRun: 'really delete the backups',
    }),
    ...KEEP_WIDENINGS,
  ],
  toRequest: ({ keep, grace, ...rest }) => ({ ...rest, keep: toRetention(keep), graceMs: grace }),
});

export type ExpiryRequest = RequestOf<typeof EXPIRY>;
