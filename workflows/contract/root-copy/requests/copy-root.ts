import { z } from 'zod';
import { durationSchema } from '../../requests/duration.ts';
import {
  acceptWarnings,
  cluster,
  copyLimits,
  flag,
  group,
  named,
  oneOf,
  problem,
  rootFolder,
} from '../../requests/fields.ts';
import { by } from '../../requests/operation-fields.ts';
import { defineRequest, type RequestOf } from '../../requests/parse-request.ts';

const copySchema = z.strictObject({
  cluster: cluster('cluster').describe(
    'Name of the cluster whose root directory is copied. Its gateway runs the copier.',
  ),
  root: named('a storage root').describe('Name of the storage root. Each copy gets a new folder in it.'),
  from: rootFolder
    .optional()
    .describe('Copy this earlier copy instead, such as "far/20261121T030000Z-k3x9". HBase is not stopped then.'),
  move: flag.default(false).describe('HBase stays stopped at the end, since another cluster replaces it.'),
  stop: named('a command').optional().describe('Command of the clusters file that stops HBase (default: you stop it).'),
  start: named('a command').optional().describe('Command that starts HBase again (default: you start it).'),
  approval: oneOf(['manual', 'automatic'])
    .default('manual')
    .describe('Whether a person says when the downtime begins.'),
  maxDowntime: durationSchema({ least: '1s', most: '30d' })
    .optional()
    .describe('Give up and start HBase again if the copy is not complete by then (default: no limit).'),
  compare: oneOf(['cells', 'files'])
    .default('cells')
    .describe('"cells" makes all tables READONLY and reads them before the stop. "files" compares only the files.'),
  copy: group(
    z.strictObject(
      { mappers: copyLimits.mappers, bandwidthMb: copyLimits.bandwidthMb },
      { error: 'must be a group, such as {"mappers": 4}' },
    ),
  ),
  acceptWarnings,
  by,
});

export const COPY_ROOT = defineRequest({
  noun: 'request to copy a root directory',
  schema: copySchema,
  example: { cluster: 'old', root: 'far' },
  findContradictions: ({ from, move, stop, start, approval, maxDowntime }) => [
    ...Object.entries({ move, stop, start, maxDowntime }).flatMap(([field, value]) =>
      problem(from !== undefined && Boolean(value), { field, message: 'has no effect together with "from"' }),
    ),
    ...Object.entries({ stop, start: move || start }).flatMap(([field, value]) =>
      problem(from === undefined && approval === 'automatic' && !value, {
        field,
        message: 'is missing; with "approval": "automatic" no person is there to do it',
      }),
    ),
  ],
  toRequest: ({ maxDowntime, ...rest }) => ({ ...rest, maxDowntimeMs: maxDowntime }),
});
export type CopyRootRequest = RequestOf<typeof COPY_ROOT>;

export const OPEN_ROOT_COPY = defineRequest({
  noun: 'request to open a copy',
  schema: z.strictObject({
    cluster: cluster('cluster').describe('Name of the cluster that was started on the copy.'),
    acceptWarnings,
    by,
  }),
  example: { cluster: 'new' },
  findContradictions: () => [],
  toRequest: (request) => request,
});
export type OpenRootCopyRequest = RequestOf<typeof OPEN_ROOT_COPY>;
