import { ALL_KEPT, runOfSnapshot } from '../../../workflows/contract/kept.ts';
import type { BackupDetails } from '../../../workflows/contract/backup/record.ts';
import type { BackedUpTable } from '../../../workflows/contract/backup/records/backup.ts';
import type { SetStatus } from '../../../workflows/contract/backup/set-status.ts';
import { formatBytes, plural } from '../../../workflows/contract/quantities.ts';
import { splitTableName } from '../../../workflows/contract/names.ts';
import { listFacts } from './backup-status.ts';
import { formatReplayByHand } from './runbook-replay.ts';
import { toMarkdownText } from '../../../workflows/contract/markdown.ts';
import { toRubyString, toShellWord } from '../../../workflows/contract/shell-words.ts';

export interface RunbookSet {
  status: SetStatus;
  /** Names as the clusters file has them. */
  place: { cluster: string; root: string };
  /** The last complete backup; absent if there is none. */
  backup?: BackupDetails;
}

/** The restore procedure for this site, in Markdown: with our commands, and with HBase's own tools alone. */
export function formatRunbook({ sets, generatedAt }: { sets: readonly RunbookSet[]; generatedAt: string }): string[] {
  return [
    '# Restore procedure of the HBase backups',
    '',
    `Written at ${generatedAt} by \`temporal-hbase backup runbook\`. Write it again after each change of the sets, and keep a copy`,
    'where you can read it when the clusters are down.',
    ...sets.flatMap(formatSet),
  ];
}

function formatSet({ status, place, backup }: RunbookSet): string[] {
  const { set, cluster } = status;
  return [
    '',
    `## Set ${toMarkdownText(set)} of ${toMarkdownText(cluster)}`,
    '',
    ...listFacts(status).map(([name, value]) => `- ${name}: ${toMarkdownText(value)}`),
    ...(backup === undefined
      ? ['', 'There is no complete backup, so nothing can be restored.']
      : [...formatCommands(status, place), ...formatByHand(backup), ...formatReplayByHand(backup, status.archive)]),
  ];
}

function formatCommands({ set, archive }: SetStatus, { cluster, root }: RunbookSet['place']): string[] {
  const options = ['--cluster', cluster, '--root', root, '--set', set].map(toShellWord);
  const restore = `temporal-hbase backup restore ${options.join(' ')}`;
  return [
    '',
    '### With temporal-hbase',
    '',
    'It needs Temporal and a worker. Add `--plan` to see the steps first. On another cluster of the clusters file, name that one.',
    '',
    '```sh',
    '# beside the tables that exist',
    `${restore} --into-namespace restored --wait`,
    '# some deleted rows, into the live table',
    `${restore} --tables TABLE --row-prefix PREFIX --wait`,
    '# in place of damaged tables; it asks first, and keeps a snapshot of them',
    `${restore} --overwrite --wait`,
    ...(archive === undefined
      ? []
      : [
          '# to a point in time, before a mistake',
          `${restore} --to 2026-11-21T07:15:00Z --into-namespace restored --wait`,
        ]),
    '```',
  ];
}

/** A backup root has the layout that HBase's ExportSnapshot writes, so HBase's own tools can restore from it. */
function formatByHand({ record, rootUri }: BackupDetails): string[] {
  const namespaces = new Set(record.tables.map(({ table }) => splitTableName(table).namespace));
  namespaces.delete('default');
  const shell = [
    // Ignore the error if the namespace already exists.
    ...[...namespaces].map((name) => `begin; create_namespace ${toRubyString(name)}; rescue => e; puts e; end`),
    ...record.tables.map(({ table, snapshot }) => `clone_snapshot ${toRubyString(snapshot)}, ${toRubyString(table)}`),
  ];
  return [
    '',
    '### By hand, with HBase alone',
    '',
    `Backup ${toMarkdownText(record.id)}: ${plural(record.tables.length, 'table')}, ${formatBytes(record.bytes)}. Run this on a host with the configuration`,
    'of the cluster that gets the tables, as the user of HBase. They must not exist there.',
    '',
    '```sh',
    'set -e',
    `root=${toShellWord(rootUri)}`,
    'target=$(hbase org.apache.hadoop.hbase.util.HBaseConfTool hbase.rootdir)',
    `for snapshot in ${record.tables.map(({ snapshot }) => toShellWord(snapshot)).join(' ')}; do`,
    // The flags are those of our own restores. Skip .tmp, since a running master deletes files that only a manifest
    // there refers to (HB98). Skip checksums, which different file systems cannot compare (HB45). Use a small buffer,
    // since each mapper has one and large ones would fill the heap (HB49).
    '  hbase org.apache.hadoop.hbase.snapshot.ExportSnapshot -Dsnapshot.export.skip.tmp=true \\',
    '    -Dsnapshot.export.buffer.size=4194304 -snapshot "$snapshot" -copy-from "$root" -copy-to "$target" \\',
    '    -overwrite -no-checksum-verify -mappers 4',
    'done',
    "hbase shell -n <<'END'",
    ...shell,
    'END',
    '```',
    ...formatKeptSnapshots(record.tables),
  ];
}

/**
 * Warns against deleting the imported snapshots: a cloned table may read files that only its snapshot keeps (HB128,
 * H60). The script does not delete them either, since it cannot wait for the compaction that ends this dependency.
 */
function formatKeptSnapshots(tables: readonly Pick<BackedUpTable, 'snapshot'>[]): string[] {
  const runIds = new Set(tables.flatMap(({ snapshot }) => runOfSnapshot(snapshot) ?? []));
  const commands = [...runIds].map((runId) => `\`temporal-hbase clean ${runId} --kept ${ALL_KEPT}\``);
  return [
    '',
    '**Do not delete these snapshots by hand.** A table that had just split or merged, or that has MOB values, still reads their files.',
    'It loses cells some minutes after its snapshot has gone.',
    ...(commands.length === 0 ? [] : [`When a worker runs again, ${commands.join(' and ')} checks and deletes them.`]),
  ];
}
