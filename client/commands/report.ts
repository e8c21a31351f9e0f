import { defineCommand } from '../terminal/define-command.ts';
import { text } from '../terminal/flags.ts';

export const reportCommand = defineCommand<{ html?: string }>({
  brief: 'Show the phases, proofs and approvals of any run, also as a page',
  description:
    'Show the phases, proofs and approvals of any run, while it runs or afterwards. The page is one file that loads nothing. ' +
    'It also has the requests per second on both clusters around each cutover and rollback, with the write pauses.',
  examples: [
    'temporal-hbase report migrate-dc-exit-1',
    'temporal-hbase report migrate-dc-exit-1 --html',
    'temporal-hbase report migrate-dc-exit-1 --html change-4711.html',
  ],
  flags: {
    html: {
      ...text('Write a page instead; if the file is omitted, <workflow-id>.html (default: no page)', 'file'),
      inferEmpty: true,
    },
  },
  arguments: [{ placeholder: 'workflow-id', brief: 'As `list` shows it' }],
  run: async (call) => (await import('../runs/show-report.ts')).showReport(call),
});
