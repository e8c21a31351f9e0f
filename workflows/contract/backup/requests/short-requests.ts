import { z } from 'zod';
import { TIME_RULE } from '../../parse-time.ts';
import { cluster, named, oneOf } from '../../requests/fields.ts';
import { defineShortRequest } from '../../requests/parse-request.ts';
import { OPERATION_TYPES } from '../../workflow-types.ts';
import { by, oneLine } from '../../requests/operation-fields.ts';
import { widenings } from '../../requests/widening-nulls.ts';
import { backupId, chainName, root, setName } from './fields.ts';

const place = { cluster: cluster('cluster whose gateway reads the root,'), root };
const PLACE = { cluster: 'old', root: 'backups' };
const BACKUP = { ...PLACE, backup: '20261121T071500Z-k3x9' };

export const LIST = defineShortRequest(
  z.strictObject({ ...place, set: setName.optional().describe('Only this set.') }),
  PLACE,
);
export const SHOW = defineShortRequest(z.strictObject({ ...place, backup: backupId }), BACKUP);
export const VERIFY = defineShortRequest(z.strictObject({ ...place, backup: backupId, by: by.default('') }), BACKUP);
export const KEEP = defineShortRequest(
  z.strictObject({
    ...place,
    backup: backupId,
    reason: oneLine('a reason').optional().describe('Why it is kept. If omitted, it may expire again.'),
    by: by.default(''),
  }),
  { ...BACKUP, reason: 'audit of 2026', by: 'ann' },
  { listWidenings: () => widenings(true, { reason: 'let the backup expire again' }) },
);

export const INSTANTS = defineShortRequest(
  z.strictObject({ ...place, set: setName.describe('Set whose WALs are archived.') }),
  { ...PLACE, set: 'shop' },
);
export const CHAINS = defineShortRequest(
  z.strictObject({ ...place, chain: chainName.optional().describe('Only this chain.') }),
  PLACE,
);
export const AUDIT = defineShortRequest(
  z.strictObject({
    cluster: place.cluster,
    root: root.optional(),
    since: z
      .union([z.string(), z.number()], { error: TIME_RULE })
      .optional()
      .describe('Only entries since this time, or younger than this age, e.g. "30d".'),
    after: z.string({ error: 'must be text' }).optional().describe('The `next` of the previous page.'),
  }),
  { ...PLACE, since: '2026-11-01T00:00:00Z' },
);

export const TEST_ALERT = defineShortRequest(
  z.strictObject({
    targets: z
      .array(named('an alert target'), { error: 'must be a list of names, such as ["on-call"]' })
      .describe('Alert targets of the clusters file.'),
    set: setName.or(z.literal('')).default('').describe('Set that the message is about.'),
    by: by.default(''),
  }),
  { targets: ['on-call'], by: 'ann' },
);

export const PLAN = defineShortRequest(
  z.strictObject({
    type: oneOf(Object.values(OPERATION_TYPES).flat()).describe('Workflow type that would do it.'),
    request: z.looseObject({}, { error: 'must be an object' }).describe('Input of that workflow.'),
  }),
  { type: 'backUpTables', request: { cluster: 'old', tables: ['shop:*'], root: 'backups' } },
);
