import { NOT_TRIED } from './findings.ts';

/** The properties of a failure code. */
export interface FailureKind {
  /**
   * Whether the failure may resolve by itself, as a failure of the infrastructure may. If true, the step is retried
   * without limit. If false, the step fails at once.
   */
  readonly retry: boolean;
  /** Who must act. */
  readonly actor: 'user' | 'operator' | 'infra' | 'maintainer';
  /** Exit code of the command line. */
  readonly exit: number;
  /** What to do, one sentence. */
  readonly hint: string;
}

const row = (
  [retry, actor, exit]: [retry: boolean, actor: FailureKind['actor'], exit: number],
  hint: string,
): FailureKind => ({ retry, actor, exit, hint });

/**
 * The complete table of failures. Every error that a user sees has one of these codes. The code determines whether
 * Temporal retries, who must act, what to do, and the exit code of the command line. `docs/troubleshooting.md` is
 * generated from this table.
 *
 * WARNING: codes are `ApplicationFailure.type` in recorded histories. Never rename one.
 */
export const FAILURES = {
  'request.invalid': row([false, 'user', 2], 'Correct every listed field and start again; nothing was written.'),
  'request.expired': row([false, 'user', 2], 'Nothing was changed. If you still want it, send the request again.'),
  'request.too-large': row(
    [false, 'user', 2],
    'Name the tables by patterns, such as "shop:*", or divide them among several requests or sets.',
  ),
  'inventory.invalid': row([false, 'operator', 3], 'Correct the clusters file at the line given.'),
  'inventory.mismatch': row([true, 'operator', 3], 'Give all workers of this task queue the same clusters file.'),
  'backups.invalid': row([false, 'operator', 3], 'Correct the backups file at the line given; nothing was applied.'),
  'cluster.unknown': row([false, 'user', 3], 'Use a cluster named in the clusters file, or add it there.'),
  'ambari.failed': row(
    [true, 'operator', 3],
    'Correct `overrides.ambari` in the clusters file, or give `overrides.clusterKey` instead.',
  ),
  'preflight.failed': row(
    [false, 'user', 5],
    'Fix every listed error. Fix every warning, or accept it with "acceptWarnings". Nothing was written.',
  ),
  'ssh.unreachable': row(
    [true, 'infra', 4],
    'Check host, port and network. The step continues by itself as soon as the host answers.',
  ),
  'ssh.host-key': row(
    [false, 'operator', 4],
    'Compare the fingerprint with the host, then pin the line shown in the clusters file.',
  ),
  'ssh.no-common-algorithm': row(
    [false, 'operator', 4],
    'Install a newer sshd on the host, or use another host of that cluster as gateway. If neither is possible, set "ssh.legacyAlgorithms" in the clusters file.',
  ),
  'ssh.auth': row([false, 'operator', 4], 'Check user, key file and the authorized_keys of the host.'),
  'ssh.failed': row([true, 'infra', 4], 'The connection broke. The step checks the real state and continues.'),
  'gateway.work-folder': row(
    [true, 'operator', 4],
    'Make the folder writable for the user of the gateway, with free space, or set "workDir" of the cluster to another one.',
  ),
  'gateway.sudo': row(
    [false, 'operator', 4],
    'Let the login user run commands as "sudoUser" by `sudo` without a password, or log in as that user and omit "sudoUser".',
  ),
  'gateway.kerberos': row(
    [true, 'operator', 4],
    'Correct `kerberos` in the clusters file, the keytab, the clock of the gateway, the names of the servers in DNS, or the trust between two realms. The step continues by itself as soon as a login succeeds.',
  ),
  'gateway.no-kdc': row(
    [true, 'infra', 4],
    'Check `krb5.conf` on the gateway and the network to the KDC. The step continues by itself as soon as the KDC answers.',
  ),
  'agent.unavailable': row(
    [true, 'operator', 4],
    'Check the path of `hbase`, the Java version and the log lines shown.',
  ),
  'agent.misconfigured': row(
    [false, 'operator', 4],
    'Correct the path of `hbase` or the environment in the clusters file.',
  ),
  'agent.expired': row(
    [true, 'infra', 4],
    'The request came too late and was not carried out. The step checks the real state and tries again.',
  ),
  'hbase.failed': row(
    [true, 'infra', 6],
    'HBase refused the request or timed out. The step checks the real state and tries again.',
  ),
  'hbase.denied': row([false, 'operator', 6], 'Grant the named right to the user of the gateway, then retry.'),
  'hbase.not-found': row(
    [false, 'user', 6],
    'The table, snapshot or peer does not exist any more; find out who removed it.',
  ),
  'hbase.refused': row(
    [false, 'operator', 6],
    `The cluster does not accept a table like this; the message says why. Install what it lacks or change the table, then retry it. ${NOT_TRIED}`,
  ),
  'hbase.unsupported': row(
    [false, 'operator', 6],
    'This version of HBase lacks what the step needs; the message says what.',
  ),
  'disk.limit': row(
    [false, 'operator', 6],
    'Free space on the source, whose WALs were released. A migration has to be started again; an archive begins again by itself, with a gap.',
  ),
  'hdfs.failed': row(
    [true, 'infra', 6],
    'HDFS refused the request or timed out. The step checks the real state and tries again.',
  ),
  'gateway.ends-jobs': row(
    [false, 'operator', 7],
    'Run `sudo loginctl enable-linger <user>` on the named gateway, then approve the cutover again.',
  ),
  'job.failed': row(
    [false, 'operator', 7],
    'Read `<workDir>/jobs/<job>/log` on the gateway; fix the cause, then retry the table.',
  ),
  'job.unknown': row(
    [true, 'operator', 7],
    'The host that ran the job does not answer. The step waits until it is proven that the job has ended.',
  ),
  'job.conflict': row(
    [false, 'maintainer', 7],
    'This job was already started with different input. Retry the table, or start the run again: both start a new job.',
  ),
  'step.not-converged': row([true, 'infra', 6], 'The change is not visible yet. The step checks again.'),
  'run.claimed': row(
    [false, 'user', 8],
    'Another run uses this table. Wait for its end; if it has ended already, use `temporal-hbase clean <run>`.',
  ),
  'run.unknown': row([false, 'user', 8], 'List the runs with `temporal-hbase leaks`.'),
  'run.ended': row(
    [false, 'user', 8],
    'Nothing was changed. The earlier runs of this workflow in Temporal show how it ended. If it had a rollback window, that way back may still keep WALs: `temporal-hbase leaks` shows it, and `temporal-hbase clean` removes it. To migrate the tables again, start a new migration.',
  ),
  'run.active': row(
    [false, 'user', 8],
    'Cancel the run, or wait for its end. If Temporal does not know the run, clean it with `--force`.',
  ),
  'run.leaks': row([false, 'operator', 9], 'Remove what is listed with `temporal-hbase clean <run>`.'),
  'table.quarantined': row([false, 'user', 7], 'Fix the cause shown, then retry the table, or cut over without it.'),
  'target.has-data': row(
    [false, 'user', 5],
    'If it is a copy of the source that no client writes to, `adopt` it; or choose another target. It is never overwritten. Take a snapshot before any drop.',
  ),
  'peer.changed': row(
    [false, 'operator', 6],
    'Someone changed the replication peer of this run; cancel the run, then start again.',
  ),
  'root.unusable': row(
    [false, 'operator', 16],
    'Correct what the message says about the backup root, then start again.',
  ),
  'root.unprotected': row(
    [false, 'operator', 16],
    'As the HDFS superuser, run `hdfs dfsadmin -allowSnapshot` on the root. The user of the gateway must own it.',
  ),
  'root.busy': row(
    [true, 'infra', 16],
    'Another run uses the backup root. This one continues when that one has ended.',
  ),
  'root.other-cluster': row([false, 'user', 16], 'Do what the message says, or use a separate root for this cluster.'),
  'root.lease-lost': row(
    [false, 'operator', 16],
    'Someone released the lease of this run in the root; find out who cleaned it, then start again.',
  ),
  'root.unsafe': row(
    [false, 'operator', 16],
    'Repair or remove each item listed, then expire again; nothing was deleted.',
  ),
  'backup.conflict': row(
    [false, 'maintainer', 16],
    'A file of this backup already exists with different content; nothing was overwritten. Start again, and report it.',
  ),
  'backup.failed': row([false, 'operator', 16], 'Fix the cause shown for each table, then back up again.'),
  'backup.partial': row([false, 'operator', 16], 'Fix the cause shown for each missing table, then back up again.'),
  'restore.incomplete': row(
    [false, 'operator', 16],
    'Look for the missing tables in other sets, and in roots with copies: `temporal-hbase backup status` shows them.',
  ),
  'backup.damaged': row(
    [false, 'operator', 16],
    'Restore from another backup: `temporal-hbase backup list` shows which ones are undamaged.',
  ),
  'backup.unknown': row([false, 'user', 16], 'List the backups of the root with `temporal-hbase backup list`.'),
  'snapshot.failed': row([false, 'operator', 16], 'Fix the cause shown for each table, then start again.'),
  'snapshot.partial': row(
    [false, 'operator', 16],
    'The other tables have their snapshots. Fix the cause shown for each missing table, then start again.',
  ),
  'copy.incomplete': row([false, 'operator', 7], 'Fix the cause shown for each table, then copy it again.'),
  'root-copy.failed': row([false, 'operator', 7], 'Fix the cause. If the run has ended, start the copy again.'),
  'export.new-base': row(
    [false, 'user', 16],
    'Start again with "newBase": true (--new-base), which exports whole tables, or use another chain.',
  ),
  'export.unknown': row([false, 'user', 16], 'List the chains of the root with `temporal-hbase backup exports`.'),
  'archive.gap': row(
    [false, 'operator', 16],
    'Times inside the gap cannot be restored. A new backup was started; later times can be restored. Fix the cause that is named.',
  ),
  'restore.differs': row(
    [false, 'operator', 16],
    'The backup in the root is undamaged, but the copy on the cluster differs. Check the disks of the cluster, then restore again.',
  ),
  'restore.rows-differ': row(
    [false, 'operator', 16],
    'The other rows are restored. To get these, restore the table under another name, and read them there.',
  ),
  'restore.old-wals': row(
    [false, 'operator', 16],
    `The restored tables stay, but writes from before the restore can be in them. When all region servers are well, restore again with "overwrite" (--overwrite). ${NOT_TRIED}`,
  ),
  'alert.undelivered': row(
    [true, 'operator', 16],
    'Check the target in the clusters file and the service behind it. The alert is sent again by itself.',
  ),
  'restore.instant': row(
    [false, 'user', 16],
    'Choose a time inside one of the listed intervals, or restore a whole backup, without "to" (--to).',
  ),
  'verify.mismatch': row([false, 'operator', 10], 'Look at the example rows on the gateway, then retry the table.'),
  'verify.unreadable': row(
    [false, 'operator', 10],
    `Put the WAL file back. ${NOT_TRIED} Then resume the run if it is blocked. If a table is blocked, retry it: it is then compared whole.`,
  ),
  'verify.outdated': row(
    [false, 'operator', 10],
    'The run compares the table whole again. If rows differ then, find out who changed it, and retry the table.',
  ),
  'verify.file-missing': row(
    [false, 'operator', 10],
    'Put the file back, for example from the trash of HDFS, then retry the table. If the file is lost, leave the table out or cancel the run.',
  ),
  'message.refused': row([false, 'user', 11], 'Read the status, then send what it asks for.'),
  'gate.rejected': row([false, 'user', 11], 'The cutover was rejected; approve later or cancel.'),
  'gate.expired': row(
    [false, 'user', 11],
    'A run of version 0.1.0 was undone, because no approval came in time. Start it again.',
  ),
  'cutover.too-slow': row(
    [false, 'user', 12],
    'The source takes writes, and the copy is kept. Raise the bound with `tune --max-write-pause`, or leave tables for a later wave with `without`. Then approve again.',
  ),
  'cutover.failed': row([false, 'operator', 12], 'Writes are back on the source; fix the cause and approve again.'),
  'cutover.unfenced-by-guard': row(
    [false, 'operator', 12],
    'The fence guard gave writes back at the deadline; approve again.',
  ),
  'cutover.past-no-return': row(
    [false, 'user', 12],
    'The mark is set, so the migration cannot be undone any more. It will complete. If it keeps a way back, `rollback` is accepted after that.',
  ),
  'cutover.late-writes': row(
    [false, 'operator', 18],
    'The cutover is complete, so do not move the clients back. Stop the job that still writes to the old cluster. Then bring its writes over, as `status` shows for each table.',
  ),
  'switch.failed': row([true, 'operator', 12], 'Run the client switch by hand or fix the command; the target is open.'),
  'temporal.unreachable': row(
    [false, 'operator', 13],
    'Check the address and the namespace. Give them by `--address host:port` and `--namespace`, or by TEMPORAL_ADDRESS and TEMPORAL_NAMESPACE.',
  ),
  'temporal.tls': row(
    [false, 'operator', 13],
    'Correct TEMPORAL_TLS, TEMPORAL_TLS_SERVER_CA_CERT_PATH, TEMPORAL_TLS_SERVER_NAME, TEMPORAL_TLS_CLIENT_CERT_PATH and TEMPORAL_TLS_CLIENT_KEY_PATH, or the same settings of the profile. An API key turns TLS on.',
  ),
  'temporal.denied': row(
    [false, 'operator', 13],
    'Check the namespace, and give credentials that may use it: TEMPORAL_API_KEY, a client certificate, or those of the profile.',
  ),
  'temporal.codec': row(
    [false, 'operator', 13],
    'Set TEMPORAL_CODEC_ENDPOINT to the codec server that the Web UI uses, and TEMPORAL_CODEC_AUTH to its `Authorization` header, if it needs one.',
  ),
  'temporal.no-worker': row(
    [false, 'operator', 17],
    'Start a worker: `temporal-hbase worker --clusters clusters.yaml`.',
  ),
  'workflow.stuck': row(
    [false, 'operator', 17],
    'Start the workers that the run had before, whose bundle exports `temporal-hbase/workflows`: it then continues by itself. ' +
      'After an upgrade, `temporal-hbase status <workflow-id>` names the step that it needs. Or end it with `temporal workflow ' +
      'terminate --workflow-id <workflow-id>`, and then remove what it made with `temporal-hbase clean <run-id>`. ' +
      '`temporal-hbase leaks` shows both IDs.',
  ),
  'workflow.not-found': row([false, 'user', 13], 'List the runs with `temporal-hbase list`.'),
  'schedule.unknown': row([false, 'user', 13], 'List the schedules with `temporal-hbase backup schedule list`.'),
  'schedule.foreign': row(
    [false, 'user', 13],
    'Rename the set, or delete that schedule in the Temporal Web UI; schedules that others made are never changed.',
  ),
  'serve.failed': row(
    [false, 'operator', 14],
    'Fix the cause shown, then start `serve` again. Its runs and schedules are kept.',
  ),
  'sandbox.missing-tool': row([false, 'user', 14], 'Install the named program, or put it on PATH.'),
  'sandbox.failed': row(
    [false, 'maintainer', 14],
    'Read the log that is named; `temporal-hbase sandbox down` removes what is left.',
  ),
  cancelled: row([false, 'user', 15], 'The run was undone. Copies and failsafe snapshots stay; `status` names them.'),
  internal: row([false, 'maintainer', 70], 'This is a bug: please report it with the message and the run id.'),
} as const satisfies Record<string, FailureKind>;

export type FailureCode = keyof typeof FAILURES;

/**
 * Returns the hint that the command line prints when it exits with this failure. Nothing retries then, so a sentence
 * such as "The step continues by itself" is replaced by the advice to run the command again.
 */
export function toFinalHint(code: FailureCode): string {
  return FAILURES[code].hint.replace(/ The step (?:continues|checks|waits) .*$/, ' Then run the command again.');
}

/**
 * Matches the codes that mean that the cluster is inaccessible. A person must restore access, and the failure says
 * nothing about the table or other object of the request.
 */
export const NO_ACCESS = /^(ssh|agent|gateway|inventory|cluster)\./;
/** Matches the codes that mean that the cluster is inaccessible, or has denied the request. */
export const NO_ACCESS_OR_RIGHT = new RegExp(`${NO_ACCESS.source}|^hbase\\.denied$`);

/** Cluster, host or table of a failure. It is shown with the message, and set only if it is known. */
export interface FailurePlace {
  cluster?: string;
  host?: string;
  table?: string;
  step?: string;
  /** The remote command, argv joined for display; never contains a secret. */
  command?: string;
  /** The last lines of stderr or log, at most 1 KB, redacted. */
  logTail?: string;
}

/** One of several problems found at once, e.g. in an input or a preflight. */
export interface Problem {
  /** Path of the field, e.g. `cutover.maxWritePause`, or of the file with line and column. */
  field: string;
  /** What is wrong and which rule it breaks. */
  message: string;
  /** What to do, when it differs from the failure's hint. */
  fix?: string;
}

export interface FailureDetails extends FailurePlace {
  code: FailureCode;
  problems?: Problem[];
}

export function isFailureCode(value: string): value is FailureCode {
  return Object.hasOwn(FAILURES, value);
}
