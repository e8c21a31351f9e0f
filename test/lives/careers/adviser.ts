/** The operator of a career, who only types the commands that the blockers print. */
import { setTimeout as delay } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { toCommands } from '../../../workflows/contract/migration/to-commands.ts';
import type { MigrationStatus } from '../../../workflows/contract/migration/status.ts';
import { answerComplaints, RUN_LIMIT_MS, toHang } from '../operator.ts';
import type { Round } from '../round.ts';
import { answerGate, answerOutdatedPlan, BY, send } from '../rounds/attend.ts';
import type { Subject } from '../subject.ts';
import type { PrintedCommands } from './printed-commands.ts';

type Blocker = MigrationStatus['blockers'][number];

const POLL_MS = 2_000;
const COMMAND =
  /(?<=temporal-hbase )(?:retry \S+ [\w:]+(?: --repair)?|without \S+ --tables [\w:]+|resume [\w-]+(?: --what [\w-]+)?)/g;
/** A command of HBase's shell that has to come before the retry. */
const ALTER = /Run `(alter [^`]+)` on both clusters/;
/** In these phases a run waits for a person, so it has to accept what it advises. */
const RESTING = new Set(['awaiting-approval', 'replicating']);
/** Another table's retry may begin between a look and its answer. */
const MAX_REFUSALS = 8;

export class Adviser {
  readonly #round: Round;
  readonly #handle: WorkflowHandle;
  readonly #printed: PrintedCommands;
  /** By the code and the table of a blocker, since the last events. */
  readonly #tries = new Map<string, { followed: number; refused: number; since?: string }>();

  constructor(round: Round, handle: WorkflowHandle, printed: PrintedCommands) {
    this.#printed = printed;
    this.#round = round;
    this.#handle = handle;
  }

  /** Advice that has helped once may be needed again after further events. */
  forget(): void {
    this.#tries.clear();
  }

  async until(isReached: (status: MigrationStatus) => boolean, { approves = false } = {}): Promise<MigrationStatus> {
    const [handle, startedMs] = [this.#handle, Date.now()];
    for (; ; await delay(POLL_MS)) {
      const status = await handle.query<MigrationStatus>('status');
      const { phase, blockers, tables, failure } = status;
      this.#printed.read(status, { workflowId: handle.workflowId });
      if (phase === 'failed') throw new Error(`The run has failed: ${JSON.stringify(failure)}`);
      if (isReached(status)) return status;
      const movedMs = Math.max(startedMs, ...tables.map(({ since }) => Date.parse(since)));
      if (Date.now() > movedMs + RUN_LIMIT_MS) throw await toHang(handle, { phase, blockers });
      for (const [table, own] of Map.groupBy(blockers, (blocker) => blocker.table)) {
        const subject = this.#round.subjects.find((one) => one.table === table);
        if (subject === undefined || phase === 'way-back') continue;
        if (subject.outcome === undefined) await this.#answer(subject, { blockers: own, phase });
        else await send(handle, 'cutOverWithout', { by: BY, tables: [table] });
      }
      await answerOutdatedPlan(handle, status);
      if (approves && status.canCutOver) await answerGate(handle, status);
    }
  }

  /** Each try takes the next command of the advice. `without` counts as a way on only where nothing else is printed. */
  async #answer(subject: Subject, { blockers, phase }: { blockers: Blocker[]; phase: string }): Promise<void> {
    const { workflowId } = this.#handle;
    const blocker = blockers.find(({ fix = 'wait' }) => !fix.startsWith('wait'));
    if (blocker === undefined) return;
    const { code, table, message, since, fix = '' } = blocker;
    // A reason that the shell confirms ends the life, and the table is then left out.
    if (/could not be added|retry was refused/.test(message) && answerComplaints(subject, [message]) === undefined)
      return;
    const printed = toCommands(fix, { workflowId, table });
    const commands = [...new Set(printed.match(COMMAND))];
    const forward = commands.filter((command) => !command.startsWith('without'));
    const tries = this.#tries.get(`${code} ${table}`) ?? { followed: 0, refused: 0 };
    this.#tries.set(`${code} ${table}`, tries);
    const said = `${code}: ${message} → ${printed}`;
    // The run has yet to carry out what it has accepted for this very blocker.
    if (tries.since === since && !RESTING.has(phase)) return;
    if (tries.followed > 2 * forward.length) return subject.end('hang', `the advice goes in a circle: ${said}`);
    const command = forward[tries.followed % forward.length] ?? commands[0];
    if (command === undefined) return subject.end('hang', `no command leads on: ${said}`);
    const [, alter] = ALTER.exec(message) ?? [];
    if (alter !== undefined) {
      await subject.undergo({ kind: { toLines: () => [alter], effect: 'alters' }, n: 0 }, 'after');
      await this.#round.stage.shells[this.#round.away].run(alter);
    }
    const { exitCode, stderr } = await this.#round.stage.runCommand(command.split(' '));
    if (exitCode !== 0) {
      const isFinal = RESTING.has(phase) && !stderr.includes('already') && (tries.refused += 1) > MAX_REFUSALS;
      return isFinal ? subject.end('hang', `the advice is refused: ${said}: ${stderr}`) : undefined;
    }
    subject.story.push(`# ${code}: ${message.slice(0, 200)}`, `# temporal-hbase ${command}`);
    Object.assign(tries, { followed: tries.followed + 1, refused: 0, since });
    if (forward.length === 0) subject.end('refused', `left out for ${code}`);
  }
}
