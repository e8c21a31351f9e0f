import type { FlagParametersForType } from '@stricli/core';
import type { AppContext } from '../../terminal/context.ts';
import { COPY_WAYS, type CopyWay } from '../../../workflows/contract/copy.ts';
import type { MigrateTablesInput } from '../../../workflows/contract/migration/requests/migrate-tables.ts';
import { count, flag, text, splitList } from '../../terminal/flags.ts';
import { readRequest } from '../../terminal/read-request.ts';

/** A migration request on the command line: a JSON file, flags, or both. Flags override the file. */
export interface RequestFlags {
  input?: string;
  source?: string;
  target?: string;
  tables?: string;
  name?: string;
  via?: CopyWay;
  mappers?: number;
  bandwidthMb?: number;
  totalBandwidthMb?: number;
  peerBandwidthMb?: number;
  compareMappers?: number;
  diskLimitPercent?: number;
  quietHours?: string;
  timezone?: string;
  maxWritePause?: string;
  fence?: 'readonly' | 'disable' | 'command' | 'hold';
  fenceCommand?: string;
  redirect?: boolean;
  switchClients?: string;
  rollbackWindow?: string;
  acceptWarnings?: string;
  carry?: string;
  adopt?: string;
  storage?: string;
  alertTo?: string;
  alertAfter?: string;
  approvers?: string;
  automatic?: boolean;
}

export const REQUEST_FLAGS: FlagParametersForType<RequestFlags, AppContext> = {
  input: text('JSON file with the request, - for standard input (default: flags only)', 'file'),
  source: text('Cluster the tables are on (default: that of --input)', 'cluster'),
  target: text('Cluster they move to (default: that of --input)', 'cluster'),
  tables: text('Names and patterns, comma-separated (default: those of --input)', 'orders,shop:*'),
  name: text('Name of the migration; only one of a name can run (default: made from clusters and tables)', 'name'),
  via: { kind: 'enum', values: COPY_WAYS, brief: 'How files are copied (default: direct)', optional: true },
  mappers: count('Mappers of each copy job (default: 4, and more for large tables on YARN)'),
  bandwidthMb: count('MB/s of each mapper (default: no limit)'),
  totalBandwidthMb: count('MB/s of all copies together (default: no limit)'),
  peerBandwidthMb: count('MB/s that each region server replicates (default: no limit)'),
  compareMappers: count('Mappers that read each cluster for compares (default: 32)'),
  diskLimitPercent: count(
    "Use of the source's disk at which the run gives up its WALs (default: halfway to full, and at least 90)",
  ),
  quietHours: text(
    'Hours in which no copy, compare or cutover starts, comma-separated (default: none)',
    'MON-FRI 08:00-18:00',
  ),
  timezone: text('Time zone of the quiet hours; they need one (default: that of --input)', 'Europe/Berlin'),
  maxWritePause: text('Longest allowed write pause (default: 30s)', '30s'),
  fence: {
    kind: 'enum',
    values: ['readonly', 'disable', 'command', 'hold'],
    brief: 'How writes are stopped (default: readonly)',
    optional: true,
  },
  fenceCommand: text(
    'With --fence command: the command of the clusters file that fences the application (default: none)',
    'name',
  ),
  redirect: flag('With --fence hold: after the cutover, the source sends running clients to the target'),
  switchClients: text(
    'Command of the clusters file that switches the clients (default: a person switches them)',
    'name',
  ),
  rollbackWindow: text('How long a rollback stays possible after the cutover (default: no rollback)', '48h'),
  acceptWarnings: text('Codes of preflight warnings you accept, comma-separated (default: none)', 'codes'),
  carry: text('What the tables keep beside their rows: quotas, groups, acls (default: none)', 'quotas,groups,acls'),
  adopt: text('Tables that have data on the target, to compare and repair there (default: none)', 'shop:orders'),
  storage: text(
    'COMPRESSION, DATA_BLOCK_ENCODING, BLOOMFILTER, BLOCKSIZE and STORAGE_POLICY of the copies (default: as on the source)',
    'COMPRESSION=ZSTD',
  ),
  alertTo: text(
    'Alert targets that are notified when it waits and when it ends, comma-separated (default: none)',
    'on-call',
  ),
  alertAfter: text('Notify them about a blocker that is older than this (default: 10m)', '10m'),
  approvers: text('Names of those who may approve the cutover, comma-separated (default: anyone)', 'ann,bob'),
  automatic: flag('Cut over without approval (drills only)'),
};

/** Parses `COMPRESSION=GZ,BLOCKSIZE=8192` into an object. The request's schema validates the names and values. */
export function splitSettings(list: string | undefined): Record<string, string | number> | undefined {
  const settings = splitList(list)?.map((setting): [string, string | number] => {
    const [name = '', ...rest] = setting.split('=');
    const value = rest.join('=').trim();
    return [name.trim(), /^\d+$/.test(value) ? Number(value) : value];
  });
  return settings && Object.fromEntries(settings);
}

/** @throws Failure `request.invalid` with every problem at once, before anything is started. */
export async function readMigration(flags: RequestFlags): Promise<MigrateTablesInput> {
  const { source, target, name, via, maxWritePause, fence, switchClients, automatic, alertTo, alertAfter } = flags;
  const { mappers, bandwidthMb, totalBandwidthMb, peerBandwidthMb } = flags;
  const options = {
    source,
    target,
    name,
    tables: splitList(flags.tables),
    acceptWarnings: splitList(flags.acceptWarnings),
    carry: splitList(flags.carry),
    adopt: splitList(flags.adopt),
    storage: splitSettings(flags.storage),
    copy: { via, mappers, bandwidthMb, totalBandwidthMb, peerBandwidthMb },
    verify: { mappers: flags.compareMappers },
    diskLimitPercent: flags.diskLimitPercent,
    quietHours: { timezone: flags.timezone, windows: splitList(flags.quietHours) },
    cutover: {
      maxWritePause,
      fence,
      fenceCommand: flags.fenceCommand,
      redirect: flags.redirect === true ? true : undefined,
      switchClients,
      rollbackWindow: flags.rollbackWindow,
      approvers: splitList(flags.approvers),
      approval: automatic === true ? 'automatic' : undefined,
    },
    alerts: { to: splitList(alertTo), blockerAfter: alertAfter },
  };
  return (await readRequest('migrateTables', { file: flags.input, options })) as unknown as MigrateTablesInput;
}
