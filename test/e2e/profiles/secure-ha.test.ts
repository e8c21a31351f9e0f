import { globSync } from 'node:fs';
import { expect } from 'vitest';
import { waitUntil } from '../../../sandbox/host/wait-until.ts';
import { listRunningSteps } from '../support.ts';
import { defineProfileTests, type Profile } from './profile-tests.ts';

/** YARN has accepted the export with the tokens of both clusters by then, and no mapper has copied anything. */
async function failOverDuringCopy({ sandbox, bench }: Profile, workflowId: string) {
  const { old, new: target } = sandbox.clusters;
  await waitUntil(() => globSync('containers/*/container_*', { cwd: old.logsDir })[0], {
    what: 'the export on YARN',
    timeoutMs: 300_000,
    describe: async () => JSON.stringify(await bench.hbase.readStatus(workflowId)),
  });
  expect(await listRunningSteps(bench, workflowId)).toContain('exportSnapshot');
  await Promise.all([old.failOverNameNode(), target.failOverNameNode()]);
}

// Both clusters call their own HDFS `ns1`, so a root on one of them would be another one for each.
defineProfileTests(
  { like: 'secure-ha' },
  { accepted: ['wal.compression'], root: 'files', meanwhile: failOverDuringCopy },
);
