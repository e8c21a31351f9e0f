import { expect, test } from 'vitest';
import { judgeRootCopy } from '../../../../activities/root-copy/judge-root-copy.ts';
import { clusterFacts } from '../../../support/preflight-facts.ts';

test.each([
  ['', []],
  ['org.apache.hadoop.hbase.rsgroup.RSGroupAdminEndpoint', ['warn rootdir.groups']],
])('a root copy of a master with the coprocessors "%s" has the findings %j', (classes, expected) => {
  const facts = clusterFacts('old', '2.6.1');
  facts.settings['hbase.coprocessor.master.classes'] = classes;
  const findings = judgeRootCopy({ request: { cluster: 'old', compare: 'cells' }, facts, entries: [], sizeBytes: 0 });
  expect(findings.map(({ level, code }) => `${level} ${code}`)).toEqual(expected);
});
