import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { FileOutcome } from './file-reporter.ts';
import type { VitestRun } from './run-vitest.ts';
import { ROOT, toKey } from './suites.ts';

/** Counts the results of all parts of one command, and prints the summary at the end of the log. */
export class Tally {
  readonly #outcomes: FileOutcome[] = [];
  readonly #failures: string[] = [];
  #passedChecks = 0;

  addRun(title: string, { outcomes, error }: VitestRun): void {
    this.#outcomes.push(...outcomes);
    this.#failures.push(...outcomes.flatMap(listFailures));
    if (error !== undefined) this.#failures.push(`${title}: ${error}`);
  }

  /** Like `addRun`, for a run that was meant to finish: reaching its time limit counts as a failure. */
  addWholeRun(title: string, run: VitestRun): void {
    this.addRun(title, run);
    if (run.isCutOff) this.#failures.push(`${title}: timed out before ${run.unfinished.map(toKey).join(', ')} ended`);
  }

  /** Runs the static checks, of these files or of all, and counts them as one test. */
  async runChecks(files: readonly string[] = []): Promise<void> {
    const child = spawn(process.execPath, ['scripts/check.mjs', ...files], { cwd: ROOT, stdio: 'inherit' });
    const [exitCode] = (await once(child, 'exit')) as [number | null];
    if (exitCode === 0) this.#passedChecks += 1;
    else this.#failures.push('static checks: run `npm run check`');
  }

  printSlowest(): void {
    const slowest = this.#outcomes.toSorted((a, b) => b.seconds - a.seconds).slice(0, 10);
    if (slowest.length > 0) console.log('\nThe slowest files:');
    for (const file of slowest) console.log(`${formatSeconds(file.seconds).padStart(8)}  ${toKey(file)}`);
  }

  /** Prints every failure and the closing line, and sets the exit code. A skipped test fails the command too. */
  finish(): void {
    const passed = this.#outcomes.reduce((sum, file) => sum + file.passed, this.#passedChecks);
    const skipped = this.#outcomes.reduce((sum, file) => sum + file.skipped, 0);
    console.log(`\nTook ${formatSeconds(process.uptime())}.`);
    for (const line of this.#failures) console.log(`FAILED ${line}`);
    console.log(`${passed} passed, ${this.#failures.length} failed, ${skipped} skipped`);
    process.exitCode = this.#failures.length + skipped === 0 ? 0 : 1;
  }
}

export function listFailures(file: FileOutcome): string[] {
  return file.failures.map((line) => `${toKey(file)} > ${line}`);
}

/** `75` becomes `1:15`. */
export function formatSeconds(seconds: number): string {
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, '0')}`;
}
