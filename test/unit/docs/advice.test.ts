import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { BACKUP_CODES } from '../../../workflows/contract/backup/finding-codes.ts';
import { FAILURES } from '../../../workflows/contract/failures.ts';
import type { FindingRow } from '../../../workflows/contract/finding-codes.ts';
import { OWN_SNAPSHOT_CODES } from '../../../workflows/contract/local-snapshots/finding-codes.ts';
import { PREFLIGHT_CODES } from '../../../workflows/contract/migration/preflight-codes.ts';
import { OPEN_RUN_CODES } from '../../../workflows/contract/open-run-codes.ts';
import { ROOT_COPY_CODES } from '../../../workflows/contract/root-copy/finding-codes.ts';
import { TABLE_COPY_CODES } from '../../../workflows/contract/table-copy/finding-codes.ts';
import { TRIED_ALIKE, TRIED_CODES, TRIED_ELSEWHERE } from '../../e2e/advice/tried-fixes.ts';

const ADVICE = [
  ...Object.entries(FAILURES).map(([code, { hint }]) => ({ code, text: hint })),
  ...[PREFLIGHT_CODES, BACKUP_CODES, OWN_SNAPSHOT_CODES, TABLE_COPY_CODES, ROOT_COPY_CODES, OPEN_RUN_CODES]
    .flatMap(Object.entries<FindingRow>)
    .map(([code, { fix }]) => ({ code, text: fix })),
];

/**
 * Their advice changes no table and no setting of a cluster. It is about a request, a file of ours, a gateway, the network,
 * clocks or free space; or it is to wait, to look, to start a server, or to use one of our commands.
 */
const CHANGE_NOTHING = `
acl.carried agent.expired agent.misconfigured agent.unavailable alert.undelivered ambari.failed archive.gap
backup.conflict backup.damaged backup.failed backup.partial backup.set backup.unknown backups.invalid bulk-loads.not-replicated
bulk-loads.replicated cancelled cells.no-tags cells.visibility-labels
check.unavailable clock.skew cluster.hbase-backup cluster.loopback-key cluster.nameservice cluster.no-backup-master
cluster.no-master cluster.no-servers cluster.phoenix cluster.protected cluster.regions-in-transition
cluster.same-root cluster.silent-server cluster.state-in-root cluster.state-store cluster.token-expires
cluster.unknown cluster.wrong-root compare.by-cells compare.by-files compare.falls-behind compare.little-space
compare.one-process compare.write-rate
coprocessor.only-on-target copy.disk copy.exists copy.has-data
copy.incomplete copy.increment copy.local-jobs copy.name copy.no-base copy.no-rows copy.not-in-use copy.same-table copy.unreachable cutover.failed
cutover.past-no-return cutover.too-slow cutover.unfenced-by-guard disk.limit disk.nearly-full disk.no-size
disk.over-limit
disk.staging-full disk.target-full disk.target-tight disk.wal-growth
export.back-dated export.bulk-loads export.deletes export.later export.new-base export.partial export.phoenix
export.purged-deletes export.ttl export.unknown export.versions
family.keep-deleted-cells family.left-out family.new-version-behavior family.unknown gate.expired gate.rejected
gateway.ends-jobs gateway.job-fails gateway.kerberos gateway.no-kdc gateway.small-heap gateway.sudo
gateway.work-folder group.carried hbase.failed
hbase.not-found hbase.unsupported hdfs.failed hdfs.harmful-client
hold.clients hold.unsupported import.exists import.has-data internal inventory.invalid
inventory.mismatch job.conflict job.failed job.unknown marker.groups marker.left-out message.refused
metrics.unreadable namespace.created network.server-unreachable network.target-unreachable path.inside-hbase
path.not-readable path.not-writable path.owner-refused peer.changed peer.lags peer.ships-nowhere peer.ships-table
peer.slow peer.too-old peer.unknown-receiver peer.unknown-sender phoenix.catalogue phoenix.incomplete phoenix.statistics preflight.failed quota.carried
redirect.clients redirect.open redirect.unsupported
rename.planned rename.refused request.expired request.invalid request.too-large
restore.codec restore.differs restore.disproved restore.exists restore.in-use restore.incomplete restore.instant restore.loses-writes
restore.mixed-times restore.moved restore.newer-backup restore.older-line restore.other-cluster restore.other-name
restore.other-tables restore.outdated-copy restore.partial
restore.phoenix-forgotten restore.phoenix-line
restore.read-only-root restore.rows-differ restore.schema-unknown restore.several-backups restore.skipped restore.standby restore.tick-first restore.ttl restore.unused-table
restore.write-order rollback.no-live-table rollback.window
root-copy.failed root.busy root.full root.inside-hbase root.lease-lost root.nearly-full
root.other-cluster root.overlaps root.unsafe root.unusable root.unwritable rootdir.destination rootdir.different
rootdir.in-transition rootdir.incomplete rootdir.long-compare rootdir.no-record rootdir.other-files rootdir.protected
rootdir.too-old rootdir.wals rootdir.wals-apart
rows.changed-meanwhile rows.changes rows.clients rows.expired rows.new-timestamps rows.newer-writes rows.no-table
rows.not-in-backup rows.not-in-use rows.reading
run.active run.claimed run.ended run.leaks run.not-replayed run.unknown run.will-not-continue sandbox.failed
sandbox.missing-tool schedule.foreign schedule.unknown security.kerberos security.no-renewer security.realms serve.failed
snapshot.damaged snapshot.expired snapshot.expires snapshot.failed snapshot.partial ssh.auth ssh.failed ssh.host-key
ssh.no-common-algorithm ssh.unreachable step.not-converged switch.failed table.async-wal table.disabled table.file-tracker table.mob
table.moved table.quarantined table.region-replicas table.skipped table.stale table.unused
tables.many tables.phoenix-left-out target.adopted target.earlier-copy
target.empty-table target.in-use target.keeps-settings target.settings-lost
temporal.codec temporal.denied temporal.no-worker temporal.tls temporal.unreachable
time.forecast verify.mismatch verify.outdated version.untested
wal.not-found wal.read-limit wave.too-large workflow.not-found
workflow.stuck writes.unlogged
`
  .trim()
  .split(/\s+/);

test('advice that changes a table or a cluster is carried out by a test, or says that it is untested', () => {
  const open = ADVICE.filter(({ code, text }) => !TRIED_CODES.has(code) && !text.includes('This is untested'));
  expect([...new Set(open.map(({ code }) => code))].toSorted()).toEqual(CHANGE_NOTHING);
});

test('each code that is listed as tested exists, and so does its test', () => {
  const codes = new Set(ADVICE.map(({ code }) => code));
  expect([...TRIED_CODES].filter((code) => !codes.has(code))).toEqual([]);
  expect(Object.values(TRIED_ALIKE).filter((code) => !TRIED_CODES.has(code) || code in TRIED_ALIKE)).toEqual([]);
  expect(Object.values(TRIED_ELSEWHERE).filter((file) => !existsSync(`test/e2e/${file}.test.ts`))).toEqual([]);
});
