import { z } from 'zod';
import {
  cluster,
  copyLimits,
  findTableContradictions,
  flag,
  group,
  handedCopyLimits,
  oneOf,
  someBackupTables,
} from '../../requests/fields.ts';
import { toCanonicalName, toTablesName } from '../../names.ts';
import { defineRequest, type RequestOf } from '../../requests/parse-request.ts';
import { by, oneLine } from '../../requests/operation-fields.ts';
import { root, setName, tags } from './fields.ts';

const copySchema = z.strictObject(copyLimits, { error: 'must be a group, such as {"mappers": 4}' });

const requestSchema = z.strictObject({
  cluster: cluster('cluster'),
  tables: someBackupTables.describe('Tables and patterns, such as "shop:*".'),
  root: root.describe('Name of the storage root in the clusters file that holds the backups.'),
  set: setName
    .optional()
    .describe(
      'Set that the backup belongs to, for retention, drills and status (default: made from cluster and tables).',
    ),
  cause: oneOf(['manual', 'schedule']).default('manual').describe('Why it runs.'),
  owner: oneLine('a name').optional().describe('Person or team that is responsible for it.'),
  tags: tags.describe('Tags to find the backup by, such as {"release": "4.2"}.'),
  copy: group(copySchema),
  digests: flag.default(false).describe('Changes nothing, since every backup records digests of its files.'),
  allowOtherCluster: flag.default(false).describe('Allow a root that holds backups of another cluster.'),
  by,
});

/** The backup settings that a run of the WAL archive uses when it starts a new base backup. */
export const baseSchema = requestSchema
  .pick({ owner: true, digests: true, allowOtherCluster: true })
  .extend({ copy: group(copySchema.extend(handedCopyLimits)) });

/** The input of `backUpTables`. */
export type BackUpTablesInput = z.input<typeof requestSchema>;

export const BACKUP = defineRequest({
  noun: 'backup request',
  schema: requestSchema,
  example: {
    cluster: 'old',
    tables: ['shop:*'],
    root: 'backups',
    set: 'shop',
  },
  findContradictions: ({ tables }) => findTableContradictions(tables),
  toRequest: ({ set, tables, ...rest }) => ({
    ...rest,
    tables: tables.map(toCanonicalName),
    set: set ?? toTablesName(tables, `${rest.cluster}-`),
  }),
});

export type BackupRequest = RequestOf<typeof BACKUP>;
