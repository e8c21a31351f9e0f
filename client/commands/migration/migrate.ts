import { defineCommand, type CommandCall } from '../../terminal/define-command.ts';
import { followStart } from '../../migration/follow-start.ts';
import { openMigrations } from '../../migration/open-migrations.ts';
import { requireWorker } from '../../temporal/require-worker.ts';
import { REQUEST_FLAGS, readMigration, type RequestFlags } from './request-flags.ts';
import { WAIT } from '../../terminal/flags.ts';
import { FAILURES } from '../../../workflows/contract/failures.ts';

interface MigrateFlags extends RequestFlags {
  wait?: boolean;
}

export const migrateCommand = defineCommand<MigrateFlags>({
  brief: 'Start an online migration of a wave of tables, and return when the checks are done',
  examples: [
    "temporal-hbase migrate --source old --target new --tables 'orders,shop:*' --name dc-exit-1",
    'temporal-hbase migrate --source old --target new --tables orders --total-bandwidth-mb 200 --disk-limit-percent 85',
    'temporal-hbase migrate --input wave-1.json --alert-to on-call --alert-after 30m --wait',
  ],
  exits: {
    [FAILURES['cutover.late-writes'].exit]:
      'with --wait: the clients stay on the target, but late writes stayed behind',
  },
  flags: {
    ...REQUEST_FLAGS,
    wait: WAIT,
  },
  run: startMigration,
});

async function startMigration({ flags, context, output }: CommandCall<MigrateFlags>): Promise<void> {
  const request = await readMigration(flags);
  await using connected = await context.connect(flags);
  await requireWorker(connected);
  const client = await openMigrations(connected, output);
  const started = await client.startMigration(request);
  await followStart({ flags, context, output }, { connected, started, noun: 'migration' });
}
