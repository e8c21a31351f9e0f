/** The processor time of a process with all that it has started, clusters and their detached jobs included. */
import { readdirSync, readFileSync } from 'node:fs';
import { SESSION_VARIABLE } from '../../sandbox/host/session-processes.ts';

/** The unit of the times in /proc, on every architecture that Node supports. */
const TICKS_PER_SECOND = 100;

interface ProcessTime {
  /** The pid with the start time, since a pid is given out again. */
  id: string;
  parentPid: number;
  ticks: number;
}

/** Linux only. It misses what a process uses between the last reading and its end, so read it often. */
export class CpuMeter {
  readonly #rootPid: number;
  readonly #isOurs = new Map<string, boolean>();
  readonly #ticks = new Map<string, number>();
  /** A job that has detached itself has lost its parent, but its environment still names the sandbox. */
  readonly #sandboxes = new Set<string>();

  constructor(rootPid: number) {
    this.#rootPid = rootPid;
  }

  /** Returns the seconds that were used since the last call. */
  takeSeconds(): number {
    const processes = listProcesses();
    let usedTicks = 0;
    for (const [pid, { id, ticks }] of processes) {
      if (!this.#belongs(pid, processes)) continue;
      usedTicks += ticks - (this.#ticks.get(id) ?? 0);
      this.#ticks.set(id, ticks);
    }
    return usedTicks / TICKS_PER_SECOND;
  }

  #belongs(pid: number, processes: ReadonlyMap<number, ProcessTime>): boolean {
    const found = processes.get(pid);
    if (found === undefined) return false;
    const known = this.#isOurs.get(found.id);
    if (known !== undefined) return known;
    const isDescendant = pid === this.#rootPid || this.#belongs(found.parentPid, processes);
    const sandbox = readProcFile(pid, 'environ')
      .split('\0')
      .find((entry) => entry.startsWith(`${SESSION_VARIABLE}=`));
    if (isDescendant && sandbox !== undefined) this.#sandboxes.add(sandbox);
    const isOurs = isDescendant || (sandbox !== undefined && this.#sandboxes.has(sandbox));
    this.#isOurs.set(found.id, isOurs);
    return isOurs;
  }
}

function listProcesses(): Map<number, ProcessTime> {
  const processes = new Map<number, ProcessTime>();
  for (const pid of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    const stat = readProcFile(pid, 'stat');
    if (stat === '') continue;
    // The name of the program, in parentheses, may have spaces. The numbers of the fields are those of proc(5).
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    const field = (number: number): number => Number(fields[number - 3]);
    processes.set(pid, { id: `${pid}@${field(22)}`, parentPid: field(4), ticks: field(14) + field(15) });
  }
  return processes;
}

/** Empty for a process that has ended or belongs to another user. */
function readProcFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) return '';
    throw error;
  }
}
