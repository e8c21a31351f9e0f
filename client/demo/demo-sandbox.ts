import path from 'node:path';
import { defaultStateDir } from '../../sandbox/host/folders.ts';
import {
  bundleWorkflows,
  downSandbox,
  startWorkerProcess,
  upSandbox,
  type StartedWorkerProcess,
  type SandboxDescription,
  type SandboxOptions,
} from '../../sandbox/index.ts';
import type { AppContext } from '../terminal/context.ts';
import type { Output } from '../terminal/output.ts';
import type { ReportPage } from '../render/html-report.ts';
import { toShellWord } from '../../workflows/contract/shell-words.ts';

export interface DemoOptions {
  /** Agree to everything without asking. */
  yes: boolean;
  /** Leave everything up to play with. */
  keep: boolean;
  /** Both clusters are secured. */
  kerberos?: boolean;
  /** The last wave goes back to the source after its cutover. */
  rollback?: boolean;
  context: AppContext;
  output: Output;
}

/** What a demo has shown: for scripts, for a terminal and for a browser. */
export interface FinishedDemo {
  /** Name of the report's files. */
  name: 'demo' | 'backup-demo' | 'ways-demo';
  result: { ok: boolean };
  reports: object[];
  lines: string[];
  page: ReportPage;
}

export interface DemoSandbox {
  description: SandboxDescription;
  startedMs: number;
  sandboxMs: number;
}

/** The sandbox repeats its lines every five seconds. They differ in their seconds, and those of a download in their bytes. */
export function withoutRepeats(print: (line: string) => void): (line: string) => void {
  const printed = new Set<string>();
  return (line) => {
    const message = line.replace(/ \(\d+ s\)$|(?<=fetching with Maven):.*/, '');
    if (!printed.has(message)) print(line);
    printed.add(message);
  };
}

/** A fresh sandbox in the demo's own folder, which is stopped at the end unless it is kept. */
export async function withDemoSandbox<T>(
  { output, keep, kerberos }: DemoOptions,
  work: (sandbox: DemoSandbox) => Promise<T>,
  parts: Pick<SandboxOptions, 'pair' | 'storage'> = {},
): Promise<T> {
  const stateDir = path.join(path.dirname(defaultStateDir()), 'demo');
  const startedMs = Date.now();
  const onProgress = withoutRepeats((line) => output.note(line));
  await downSandbox({ stateDir });
  try {
    const [{ description }, bundle] = await Promise.all([
      upSandbox({ ...parts, kerberos, stateDir, onProgress }),
      bundleWorkflows(path.join(stateDir, 'bundle')),
    ]);
    const environment = { ...description.environment, TEMPORAL_HBASE_WORKFLOW_BUNDLE: bundle };
    return await work({
      description: { ...description, environment },
      startedMs,
      sandboxMs: Date.now() - startedMs,
    });
  } finally {
    if (keep)
      output.note(
        `everything is still running; use it: . ${toShellWord(stateDir)}/env; stop it: temporal-hbase sandbox down --state-dir ${toShellWord(stateDir)}`,
      );
    else await downSandbox({ stateDir });
  }
}

/** One worker at a time: `replace` kills it, and starts another. */
export function createWorkerSlot({ stateDir, environment }: SandboxDescription, first: StartedWorkerProcess) {
  let current = first;
  let kills = 0;
  return {
    async replace() {
      await current.kill();
      kills += 1;
      current = await startWorkerProcess({ stateDir, environment });
    },
    stop: () => current.stop(),
    kills: () => kills,
  };
}
