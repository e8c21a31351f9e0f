import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { JRUBY } from '../../activities/hbase/jruby.ts';
import { installHBase } from '../../sandbox/hbase/install.ts';
import { JVM_LIGHT, JVM_OPENS } from '../../sandbox/hbase/jvm.ts';
import { runProgramOrFail } from '../../sandbox/host/run-program.ts';
import { writeAgent } from '../support/write-agent.ts';

export const LINES = ['1.7.1', '2.4.17', '2.6.1'] as const;

/** Runs a script of this folder with one line's JRuby and jars. Its arguments are the agent's file and a folder to write in. */
export async function runScript(line, name) {
  const { java, jruby, jars } = await installHBase(line);
  const folder = await mkdtempDisposable(path.join(tmpdir(), 'thb-script-'));
  const script = [...JRUBY, path.join(import.meta.dirname, name), await writeAgent(folder.path), folder.path];
  const argv = [java.java, ...JVM_LIGHT, ...JVM_OPENS, '-cp', [jruby, ...jars].join(':'), ...script] as const;
  const printed = await runProgramOrFail(argv, { timeoutMs: 240_000 });
  return { ...folder, told: [...printed.matchAll(/^\{".*$/gm)].map(([text]) => JSON.parse(text)) };
}
