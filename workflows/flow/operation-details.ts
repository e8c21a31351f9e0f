import { formatBytes, formatShortTime, plural } from '../contract/quantities.ts';
import type { OperationStatus, OperationTable } from '../contract/operation-status.ts';
import { andMore, failure, lastNotice, refusedSignal, toDetails } from './details.ts';
import { toMarkdownCode, toMarkdownText } from '../contract/markdown.ts';
import { listFinalOmissions } from '../contract/omissions.ts';

const MAX_TABLES = 15;
const MAX_OMISSIONS = 3;

/** Returns the text at the top of an operation's page in the Web UI, the most important part first. */
export function toOperationDetails(status: OperationStatus): string {
  return toDetails(
    [refusedSignal, headline, failure, blockers, omissions, tables, lastNotice].map((part) => part(status)),
  );
}

function headline({ operation, phase, since, cluster, target, root, set, backupId, to }: OperationStatus): string {
  const about = [
    set === undefined ? '' : `set ${toMarkdownText(set)}`,
    backupId === undefined ? '' : toMarkdownCode(backupId),
    to === undefined ? '' : `instant ${to}`,
  ];
  const more = about.filter((part) => part !== '').map((part) => ` · ${part}`);
  const place = `${toMarkdownText(cluster)}${target === undefined ? '' : ` to ${toMarkdownText(target)}`}${root === undefined ? '' : `, root ${toMarkdownText(root)}`}`;
  return `**${phase.replaceAll('-', ' ')}** since ${formatShortTime(since)}\n\n${operation} of ${place}${more.join('')}`;
}

function blockers({ blockers: all = [] }: OperationStatus): string {
  return all
    .slice(0, 3)
    .map(
      ({ message, since, fix }) =>
        `**Waits** since ${formatShortTime(since)}: ${toMarkdownText(message, 300)}${fix ? ` → ${toMarkdownText(fix)}` : ''}`,
    )
    .join('\n\n');
}

function omissions(status: OperationStatus): string {
  const all = listFinalOmissions(status);
  if (all.length === 0) return '';
  const lines = all.slice(0, MAX_OMISSIONS).map(({ message }) => `- ${toMarkdownText(message, 200)}`);
  const head = '**Left out**; `omissions` in the result says what mends it';
  return [head, '', ...lines, ...andMore(all.length - MAX_OMISSIONS)].join('\n');
}

function tables({ tables: all }: OperationStatus): string {
  if (all.length === 0) return '';
  const open = all.toSorted((a, b) => urgency(b) - urgency(a));
  const lines = open.slice(0, MAX_TABLES).map(toLine);
  return [`**${plural(all.length, 'table')}**`, '', ...lines, ...andMore(all.length - MAX_TABLES)].join('\n');
}

function toLine({ table, phase, sizeBytes, copiedBytes, failure: cause }: OperationTable): string {
  const why = cause === undefined ? '' : `, ${cause.code}: ${toMarkdownText(cause.message, 80)}`;
  const copied = copiedBytes > 0 ? `, ${formatBytes(copiedBytes)} copied` : '';
  return `- ${toMarkdownCode(table)} ${phase}, ${formatBytes(sizeBytes)}${copied}${why}`;
}

function urgency({ phase }: OperationTable): number {
  if (phase === 'failed') return 2;
  return phase === 'waiting' || phase === 'done' ? 0 : 1;
}
