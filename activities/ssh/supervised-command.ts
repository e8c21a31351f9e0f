import { createHash } from 'node:crypto';

/** One call of a command that the clusters file names. */
export interface SupervisedCall {
  /** `workDir` of the cluster. */
  workDir: string;
  runId: string;
  /** The name of the command. */
  name: string;
  action: 'fence' | 'unfence' | 'run';
  /** The attempt of the cutover that a fence belongs to. */
  epoch: number;
  /** Tells this call from every other one, so that it can be ended. */
  callId: string;
  limitMs: number;
}

/** What a command gets between TERM and KILL. */
export const GRACE_SECONDS = 2;

/**
 * sshd ends no process when its channel is closed, so the host has to. The script is one line, as every command of ours.
 *
 * - The calls of one run and command take turns by a locked file, which names the call that runs, and which the call removes.
 * - `timeout` gives the command a group of processes, and ends that group at the limit, or when it gets TERM itself.
 * - An unfence ends a fence that still runs. It leaves a file, so that a fence of its epoch that comes later does nothing.
 * - A fence guard runs in the folder of its job, and finds the work folder by that.
 * - On a full disk the command runs all the same: clients may be waiting for an unfence.
 */
const SUPERVISE = [
  'work=${TEMPORAL_HBASE_JOB:+${TEMPORAL_HBASE_JOB%/jobs/*}}',
  'folder=${work:-$1}/commands',
  'lock=$folder/$2 action=$3 lifted=$folder/$2.unfenced-$4 call=$5 limit=$6 grace=$7',
  'shift 7',
  'if ! (umask 077 && mkdir -p -- "$folder" && : >>"$lock") 2>/dev/null; then [ "$action" = end ] && exit 0; exec timeout -k "$grace" "$limit" "$@"; fi',
  'find "$folder" -type f -mtime +0 -delete 2>/dev/null',
  '[ "$action" != unfence ] || touch -- "$lifted"',
  'until exec 8>>"$lock" && flock -n 8 && [ "$lock" -ef /proc/$$/fd/8 ]; do running= other= group=',
  '{ read -r running other group <"$lock"; } 2>/dev/null',
  'case $action:$running:$other in unfence:fence:* | end:*:"$call") kill -s TERM "$group" 2>/dev/null ;; end:*:?*) exit 0 ;; esac',
  'sleep 0.1',
  'done',
  'code=0',
  'if [ "$action" = fence ] && [ -e "$lifted" ]; then echo "not run: this fence was lifted already" >&2; code=1',
  'elif [ "$action" != end ]; then exec 7<&0',
  'timeout -k "$grace" "$limit" "$@" <&7 7<&- 8>&- & group=$!',
  'echo "$action $call $group" >"$lock"',
  'wait "$group" 2>/dev/null; code=$?',
  'case $code in 124 | 137 | 143) kill -s KILL -- "-$group" 2>/dev/null ;; esac',
  'fi',
  'rm -f -- "$lock"',
  'exit "$code"',
].join('; ');

/** The command under the supervision of its host. It waits for an earlier call of its run, which has the same limit. */
export function toSupervised(argv: readonly string[], call: SupervisedCall): string[] {
  return [...toScript(call, call.action), ...argv];
}

/** Ends the call if it is running, and returns when nothing of it is left. */
export function toEnding(call: SupervisedCall): string[] {
  return toScript(call, 'end');
}

function toScript({ workDir, runId, name, epoch, callId, limitMs }: SupervisedCall, action: string): string[] {
  const file = createHash('sha256').update(`${runId}\n${name}`).digest('hex').slice(0, 16);
  const limits = [limitMs / 1_000, GRACE_SECONDS].map(String);
  return ['sh', '-c', SUPERVISE, 'sh', workDir, file, action, String(epoch), callId, ...limits];
}
