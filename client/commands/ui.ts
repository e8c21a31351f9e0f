import { once } from 'node:events';
import { defineCommand } from '../terminal/define-command.ts';
import { port, splitList, text } from '../terminal/flags.ts';

interface UiFlags {
  host?: string;
  port?: number;
  allowHosts?: string;
}

export const uiCommand = defineCommand<UiFlags>({
  brief: 'Serve a read-only page of what waits for a person, all migrations and replications, and all backup sets',
  description:
    'Serves one read-only page until it is stopped. The page has no login, and shows names of clusters and tables, and ' +
    'messages. It finds the backup sets that `backup schedule apply` has scheduled.',
  examples: ['temporal-hbase ui', 'temporal-hbase ui backups.yaml --host 0.0.0.0 --allow-hosts hbase-ops.example.org'],
  arguments: [{ placeholder: 'backups-file', brief: 'More backup sets, which another scheduler runs', optional: true }],
  flags: {
    host: text('Address to listen on (default: 127.0.0.1)', 'address'),
    port: port('Port to listen on (default: 8234)'),
    allowHosts: text(
      'Names by which browsers may ask for it, comma-separated (default: localhost and IP addresses)',
      'names',
    ),
  },
  isLocal: true,
  exits: { 0: 'Ctrl-C or SIGTERM stopped it', 130: undefined, 143: undefined },
  async run({ flags, arguments: [file], context, output }) {
    const { resolveTarget } = await import('../temporal/connect-client.ts');
    const { readFilePlaces } = await import('../backup/read-places.ts');
    const { startOverviewServer } = await import('../overview/overview-server.ts');
    const { interrupted } = context;
    await using page = await startOverviewServer({
      target: resolveTarget(flags, context.env),
      connect: () => context.connect(flags),
      host: flags.host ?? '127.0.0.1',
      port: flags.port ?? 8234,
      allowedHosts: splitList(flags.allowHosts),
      places: file === undefined ? [] : readFilePlaces(file, context.nowMs()).places,
      toTyped: output.toTyped,
    });
    output.document({ url: page.url });
    output.line(`overview: ${page.url} (stop with Ctrl-C)`);
    if (!interrupted.aborted) await once(interrupted, 'abort');
  },
});
