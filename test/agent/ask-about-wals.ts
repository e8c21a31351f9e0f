import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { installHBase } from '../../sandbox/hbase/install.ts';
import { JVM_LIGHT, JVM_OPENS } from '../../sandbox/hbase/jvm.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { writeAgent } from '../support/write-agent.ts';

/** Writes the WALs of each group with this line of HBase. @returns the pages that the agent reads of them, by group. */
export function askAboutWals(line, groups) {
  return runWithAgent(line, 'wal-sums.rb', groups);
}

/** Runs a script of this folder beside the agent, with the jars of this line. @returns the JSON that it answers. */
export async function runWithAgent(line, name, groups = {}) {
  const { java, jruby, jars } = await installHBase(line);
  const folder = await mkdtemp(path.join(tmpdir(), 'thb-wal-sums-'));
  try {
    await writeFile(path.join(folder, 'groups.json'), JSON.stringify(groups));
    const script = [...JRUBY, new URL(name, import.meta.url).pathname, await writeAgent(folder), folder];
    const argv = [java.java, ...JVM_LIGHT, ...JVM_OPENS, '-cp', [jruby, ...jars].join(':'), ...script] as const;
    return JSON.parse(/^answers: (.*)$/m.exec(await runProgramOrFail(argv, { timeoutMs: 240_000 }))![1]!);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** In hex: the length of the tag, its type and its value. */
export const toTtlTag = (ttlMs) => `000908${ttlMs.toString(16).padStart(16, '0')}`;
