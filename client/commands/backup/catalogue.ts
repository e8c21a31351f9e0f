import type { FlagParametersForType } from '@stricli/core';
import { userInfo } from 'node:os';
import type { BackupClient } from '../../backup/backup-client.ts';
import { openBackups } from '../../backup/open-backups.ts';
import type { readSetPlace } from '../../backup/read-set-place.ts';
import { withWorker } from '../../runs/with-worker.ts';
import type { AppContext } from '../../terminal/context.ts';
import { type CommandCall, defineCommand } from '../../terminal/define-command.ts';
import { formatBackup, formatCatalogue } from '../../render/backup/catalogue.ts';
import { neededText, ONE_SET, text } from '../../terminal/flags.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { plural } from '../../../workflows/contract/quantities.ts';

export interface PlaceFlags {
  cluster: string;
  root: string;
}

export const PLACE_FLAGS: FlagParametersForType<PlaceFlags, AppContext> = {
  cluster: neededText('Cluster whose gateway reads the root', 'cluster'),
  root: neededText('Storage root of the clusters file', 'root'),
};
export const BACKUP_ARGUMENT = { placeholder: 'backup-id', brief: 'As `backup list` shows it' };
/** The exit code if something is damaged. */
export const UNSOUND = 16;

export function withClient<T>(call: CommandCall<object>, work: (client: BackupClient) => Promise<T>): Promise<T> {
  return withWorker(call, async (connected) => work(await openBackups(connected, call.output)));
}

/** Imported on demand, since it loads Temporal's SDK, which `--help` does not need. */
export const readPlaceOfSet: typeof readSetPlace = async (...args) =>
  (await import('../../backup/read-set-place.ts')).readSetPlace(...args);

export const backupListCommand = defineCommand<Partial<PlaceFlags> & { set?: string }>({
  brief: 'List the backups of a root, oldest first; reads only the root',
  examples: [
    'temporal-hbase backup list --cluster old --root backups',
    'temporal-hbase backup list --set nightly --json',
  ],
  flags: {
    cluster: text('Cluster whose gateway reads the root (default: that of the scheduled set)', 'cluster'),
    root: text('Storage root of the clusters file (default: that of the scheduled set)', 'root'),
    set: ONE_SET,
  },
  exits: { [UNSOUND]: 'a file of the catalogue is damaged' },
  async run(call) {
    const { cluster, root } = await readPlaceOfSet(call);
    if (cluster === undefined || root === undefined)
      throw new Failure('request.invalid', 'Give --cluster and --root, or a scheduled set with --set.');
    const wanted = { cluster, root, set: call.flags.set };
    const catalogue = await withClient(call, (client) => client.listBackups(wanted));
    call.output.document(catalogue);
    for (const line of formatCatalogue(catalogue)) call.output.line(line);
    return catalogue.damaged.length === 0 ? 0 : UNSOUND;
  },
});

export const backupShowCommand = defineCommand<PlaceFlags>({
  brief: 'Show one backup: its tables, its times and its events',
  examples: ['temporal-hbase backup show --cluster old --root backups 20261121T071500Z-k3x9'],
  flags: PLACE_FLAGS,
  arguments: [BACKUP_ARGUMENT],
  async run(call) {
    const { cluster, root } = call.flags;
    const backup = call.arguments[0] ?? '';
    const found = await withClient(call, (client) => client.showBackup({ cluster, root, backup }));
    call.output.document(found);
    for (const line of formatBackup(found)) call.output.line(line);
  },
});

export const backupVerifyCommand = defineCommand<PlaceFlags>({
  brief: 'Check every file of a backup; a restore refuses a damaged backup',
  examples: ['temporal-hbase backup verify --cluster old --root backups 20261121T071500Z-k3x9'],
  flags: PLACE_FLAGS,
  arguments: [BACKUP_ARGUMENT],
  exits: { [UNSOUND]: 'a file of the backup is damaged or missing, or someone has changed the catalogue' },
  async run(call) {
    const { cluster, root } = call.flags;
    const wanted = { cluster, root, backup: call.arguments[0] ?? '', by: userInfo().username };
    const audit = await withClient(call, (client) => client.verifyBackup(wanted));
    call.output.document(audit);
    call.output.line(
      `${audit.id}: ${plural(audit.files, 'file')}, ${audit.damaged.length === 0 ? 'none damaged' : 'DAMAGED:'}`,
    );
    for (const what of audit.damaged) call.output.line(`  ${what}`);
    const { tampered = [] } = audit;
    for (const what of tampered) call.output.line(`TAMPERED ${what}`);
    return audit.damaged.length + tampered.length === 0 ? 0 : UNSOUND;
  },
});
