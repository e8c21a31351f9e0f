import { expect, test } from 'vitest';
import type { MigrationPlan } from '../../../../../workflows/contract/migration/plan.ts';
import { toCopyRoots } from '../../../../../workflows/flow/migration/copy/copy-snapshot.ts';

/** [staging folder, root directory of the target, where the target reads the staging folder] */
const PLACES: [string, string, string][] = [
  ['hdfs://old:8020/staging/x', 'hdfs://new:8020/hbase', 'hdfs://new:8020/staging/x'],
  ['viewfs://old/staging/x', 'viewfs://new/hbase', 'viewfs://new/staging/x'],
  ['s3a://transfer/staging/x', 's3a://prod-hbase/hbase', 's3a://transfer/staging/x'],
  ['abfs://staging@a.example/x', 'abfs://hbase@a.example/hbase', 'abfs://staging@a.example/x'],
  ['s3a://transfer/staging/x', 'hdfs://new:8020/hbase', 's3a://transfer/staging/x'],
];

test.each(PLACES)('toCopyRoots: %s for a target in %s is read from %s', (stagingUri, rootDir, targetUri) => {
  const plan = { stagingUri, source: { rootDir: 'hdfs://old:8020/hbase' }, target: { rootDir } } as MigrationPlan;
  expect(toCopyRoots(plan).staging).toEqual({ uri: stagingUri, targetUri });
});
