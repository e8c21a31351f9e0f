/** The table of docs/watch.md. */
import { toCommands } from '../../workflows/contract/migration/to-commands.ts';
import { type FailoverEffect, WATCHED_EVENTS } from '../../workflows/contract/migration/watched-events.ts';

const TIMES: Record<FailoverEffect, string> = {
  continues: 'continues',
  waits: 'waits',
  doubt: 'continues, with `may differ`',
  stops: 'stops',
  'no time': '`NOT PROVEN`',
};

function toCell(advice: string): string {
  const commands = toCommands(advice, { workflowId: 'ID' });
  return commands.replaceAll(/temporal-hbase (\w+) ID(?: --tables)?(?: <table>)?( --repair)?/g, '`$1$2`');
}

export function formatWatchedEvents(): string {
  const rows = Object.values(WATCHED_EVENTS).map(({ what, blocker, migration, replication, wayBack, failover }) => {
    const others = [replication, wayBack].map((advice) => (advice === migration ? 'the same' : toCell(advice)));
    return [what, blocker === undefined ? 'none' : `\`${blocker}\``, toCell(migration), ...others, TIMES[failover]];
  });
  const head = ['event', 'blocker', 'migration', 'replication, failback', 'way back', 'time of a failover'];
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
