import type { PlaceQuestion } from '../../backup/read-places.ts';
import { formatRunbook, type RunbookSet } from '../../render/backup/runbook.ts';
import { requireWorker } from '../../temporal/require-worker.ts';
import { defineCommand } from '../../terminal/define-command.ts';
import { SET_FLAGS } from './status.ts';

export const backupRunbookCommand = defineCommand<PlaceQuestion>({
  brief: "Write this site's restore procedure in Markdown: our commands, and the way with HBase's own tools alone",
  examples: [
    'temporal-hbase backup runbook backups.yaml > runbook.txt',
    'temporal-hbase backup runbook --cluster old --root backups',
  ],
  flags: SET_FLAGS,
  arguments: [{ placeholder: 'backups-file', brief: 'Its sets', optional: true }],
  async run(call) {
    const { flags, context, output } = call;
    const { readPlaces } = await import('../../backup/read-places.ts');
    const { places } = readPlaces(call);
    await using connected = await context.connect(flags);
    await requireWorker(connected);
    const { readSetStatuses } = await import('../../backup/read-set-statuses.ts');
    const { BackupClient } = await import('../../backup/backup-client.ts');
    const nowMs = context.nowMs();
    const found = await readSetStatuses(connected, { places, only: flags.set, nowMs });
    const client = new BackupClient({ client: connected.client, taskQueue: connected.target.taskQueue });
    const sets = await Promise.all(
      found.map(async ({ status, place: { cluster, root } }): Promise<RunbookSet> => {
        const id = status.lastComplete?.id;
        const backup = id === undefined ? {} : { backup: await client.showBackup({ cluster, root, backup: id }) };
        return { status, place: { cluster, root }, ...backup };
      }),
    );
    output.document(sets);
    for (const line of formatRunbook({ sets, generatedAt: new Date(nowMs).toISOString() })) output.line(line);
  },
});
