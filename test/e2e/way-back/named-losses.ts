import path from 'node:path';
import { expect } from 'vitest';
import { runProgramOrFail } from '../../../sandbox/host/run-program.ts';
import type { StartedSandbox, StartedWriter } from '../../../sandbox/index.ts';
import type { FailoverStatus } from '../../../workflows/contract/migration/failover.ts';

type FailedOver = StartedSandbox['clusters'] & { writer: StartedWriter; failover: FailoverStatus };

const toText = (hex: string) => Buffer.from(hex, 'hex').toString();

/** A cluster may lack only writes to `old` from the time on that the failover has named, and the export must have their rows. */
export async function expectOnlyNamedWritesLost(failedOver: FailedOver, cluster: 'old' | 'new') {
  const { writer, failover } = failedOver;
  const provenMs = Date.parse(failover.tables[0]!.provenUntil!);
  const { ops } = await writer.readLedger();
  const mayBeMissing = ops.filter(
    (op) =>
      op.cluster === 'old' && (op.endedMs ?? Infinity) >= provenMs && op.triedMs < Date.parse(failover.returned!.at),
  );
  const named = new Set(mayBeMissing.map(({ row }) => toText(row)));
  const { lost, resurrected, unexpected } = await writer.check(failedOver[cluster]);
  expect([...lost, ...resurrected, ...unexpected].filter(({ row }) => !named.has(row))).toEqual([]);
  const exported = lost.length === 0 ? new Set() : await readExportedRows(failedOver);
  expect(lost.filter(({ row }) => !exported.has(row))).toEqual([]);
  return lost;
}

async function readExportedRows({ old, failover }: FailedOver) {
  const cat = [path.join(old.binDir, 'hdfs'), 'dfs', '-cat', `${failover.unshipped!.folder}/*`];
  const lines = (await runProgramOrFail(cat, { timeoutMs: 60_000 })).split('\n').filter((line) => line.startsWith('{'));
  return new Set(lines.map((line) => toText(JSON.parse(line).row)));
}
