import { FAILURES } from '../../workflows/contract/failures.ts';
import type { ServeFlags } from '../serve/serve.ts';
import { defineCommand } from '../terminal/define-command.ts';
import { flag, port, text } from '../terminal/flags.ts';

export const serveCommand = defineCommand<ServeFlags>({
  brief: 'Run Temporal, its Web UI, a worker and the overview page on this host, for trials and attended migrations',
  description:
    "Runs Temporal's development server with a database file, its Web UI, a worker and the overview page, until it is " +
    'stopped. Runs and schedules continue at the next start.\n\nIt is for trials and attended migrations; for standing work see ' +
    'docs/production.md. It has no login: every user of this host can act on the clusters as HBase. It listens on 127.0.0.1 only.',
  examples: ['temporal-hbase serve', 'temporal-hbase serve --clusters clusters.yaml --trust-local-users'],
  flags: {
    clusters: text('Clusters file (default: TEMPORAL_HBASE_CLUSTERS, clusters.yaml)', 'file'),
    stateDir: text('Folder of the database and the log (default: ~/.local/state/temporal-hbase/serve)', 'folder'),
    trustLocalUsers: flag('Confirm that all users of this host are trusted; a terminal asks for it at the first start'),
    port: port('Port of Temporal (default: 7233)'),
    uiPort: port('Port of the Web UI (default: 8233)'),
    pagePort: port('Port of the overview page (default: 8234)'),
    temporalArchive: text(
      "conda-forge's package of Temporal, for a host without a network (default: TEMPORAL_CLI, else a download)",
      'file',
    ),
  },
  isLocal: true,
  exits: {
    0: 'Ctrl-C or SIGTERM stopped it',
    [FAILURES['inventory.invalid'].exit]: 'the clusters file is missing or not valid',
    [FAILURES['serve.failed'].exit]: 'Temporal cannot be started, or has ended',
    130: undefined,
    143: undefined,
  },
  async run(call) {
    const { serve } = await import('../serve/serve.ts');
    await serve(call);
  },
});
