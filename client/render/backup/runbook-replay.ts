import type { BackupDetails } from '../../../workflows/contract/backup/record.ts';
import type { ArchiveStatus } from '../../../workflows/contract/backup/set-status.ts';
import { splitTableName } from '../../../workflows/contract/names.ts';
import { toIso } from '../../../workflows/contract/quantities.ts';
import { toShellWord } from '../../../workflows/contract/shell-words.ts';

/**
 * An awk program that selects, for each server, the WAL that was open when the backup began and all later ones. A path
 * ends with the WAL's start time, optionally followed by `.gz`.
 */
const CHOOSE_WALS = String.raw`/^-/ && $NF !~ /\/\.drafts\// {
    name = $NF; sub(/\.gz$/, "", name); began = name; sub(/.*\./, "", began); sub(/\.[0-9]+$/, "", name)
    if (began + 0 >= from + 0) print ++count, $NF
    else if (began + 0 > newest[name] + 0) { newest[name] = began; path[name] = $NF }
  }
  END { for (name in path) print ++count, path[name] }`;

/** The part of a runbook that brings the tables of a backup to a point in time, with HBase's WALPlayer. */
export function formatReplayByHand({ record }: BackupDetails, archive: ArchiveStatus | undefined): string[] {
  if (archive === undefined) return [];
  const heading = ['', '### Then to a point in time, with HBase alone', ''];
  const earliestMs = record.endMs + record.skewMs;
  const latestMs = Math.min(...record.tables.map(({ table }) => findEndMs(archive, { table, earliestMs })));
  if (!Number.isFinite(latestMs))
    return [
      ...heading,
      'No archived WALs continue this backup yet. Write the runbook again after the next run of the archive.',
    ];
  return [
    ...heading,
    'Run this with bash after the script above, before clients or peers use the tables. Set `INSTANT` to the time that you want.',
    `The times from ${toIso(earliestMs)} to ${toIso(latestMs)} are checked. A later time needs a later run of the archive.`,
    'The script cannot see a gap in the archive, or a truncate, a restore or a bulk load, after that time.',
    'WALPlayer may change the order of puts that have the same timestamp.',
    'It needs space for a plain copy of the WALs since the backup.',
    '',
    '```sh',
    'set -e -o pipefail',
    `to=$(date -u -d "\${INSTANT:-${toIso(latestMs)}}" +%s%3N)`,
    `[ "$to" -ge ${earliestMs} ] || { echo 'INSTANT is before the end of the backup' >&2; exit 1; }`,
    `export from=${record.startMs - record.skewMs} copies=/tmp/wals-to-replay-$$-$RANDOM`,
    ...formatCopyAndReplay(archive.walsUri, record.tables),
    '```',
  ];
}

function findEndMs({ tables }: ArchiveStatus, { table, earliestMs }: { table: string; earliestMs: number }): number {
  const intervals = tables.find((one) => one.table === table)?.intervals ?? [];
  return intervals.find(({ fromMs, toMs }) => fromMs <= earliestMs && earliestMs <= toMs)?.toMs ?? -Infinity;
}

/**
 * Returns the commands that copy the WALs and replay them. Each copy is named as if the WAL had
 * begun at the replay's start time, since WALPlayer skips a WAL whose name has an earlier time (HB57). WALPlayer gets a
 * single folder and the names of the tables, since it would otherwise replay all tables (HB56). It also gets the codec
 * that keeps the tags of cells (HB21).
 */
function formatCopyAndReplay(walsUri: string, tables: readonly { table: string }[]): string[] {
  const fullNames = tables
    .map(({ table }) => splitTableName(table))
    .map(({ namespace, qualifier }) => `${namespace}:${qualifier}`);
  return [
    'fs() { hbase org.apache.hadoop.fs.FsShell -Dfs.permissions.umask-mode=077 "$@"; }',
    'copy() { set -o pipefail; fs -cat "$2" | gzip -dcf | fs -put - "$copies/wal-$1.$from"; }',
    'export -f fs copy',
    'fs -mkdir -p "$copies"',
    `fs -ls -R ${toShellWord(walsUri)} |`,
    ...`  awk -v from="$from" '${CHOOSE_WALS}' |`.split('\n'),
    `  xargs -r -L 1 -P 4 bash -c 'copy "$@"' copy`,
    'hbase org.apache.hadoop.hbase.mapreduce.WALPlayer -Dwal.start.time="$from" -Dwal.end.time="$to" \\',
    '  -Dhbase.client.rpc.codec=org.apache.hadoop.hbase.codec.KeyValueCodecWithTags -Dmapreduce.map.speculative=false \\',
    `  "$copies" ${toShellWord(fullNames.join(','))}`,
    'fs -rm -r -skipTrash "$copies"',
  ];
}
