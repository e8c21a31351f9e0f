import { randomUUID } from 'node:crypto';
import { ApplicationFailure } from '@temporalio/common';
import { DEFAULT_LIMITS, type ServerLimits } from './limits.ts';

/** Both engines run with these. Limits of bytes are the defaults; those of counts would take minutes to reach. */
export const STORY_LIMITS: ServerLimits = {
  ...DEFAULT_LIMITS,
  suggested: { ...DEFAULT_LIMITS.suggested, events: 100 },
  most: { ...DEFAULT_LIMITS.most, events: 200 },
  signals: 5,
};

/**
 * What both the simulator and a real server must do alike: the simulator is only worth what it has in common with
 * Temporal. Each story runs against both.
 */
export interface Engine {
  /** Each attempt of an activity as it begins. */
  readonly attempts: string[];
  startWorker(run: RunStep, slots?: number): Promise<EngineWorker>;
  start(workflowType: string, start: { workflowId: string; input?: unknown }): Promise<StoryRun>;
  run(workflowId: string): StoryRun;
  /** Waits for it while the engine's time passes. */
  end<T>(promise: Promise<T>): Promise<T>;
  until(isSo: () => boolean): Promise<void>;
}

export interface EngineWorker {
  /** As by kill -9: its activities say nothing more, and its cached runs are gone. */
  kill(): Promise<void>;
}

/** The worker's side of an attempt, as far as the stories need it. */
export interface StepSide {
  /** Beats until it is told to stop; rejects then. */
  hang(): Promise<never>;
  attempt: number;
  /** Leaves a word for the attempt after this one. */
  note(word: string): void;
  /** The last word of the attempt before. */
  noted: string | undefined;
}
export type RunStep = (type: string, input: unknown, side: StepSide) => Promise<unknown>;

export interface StoryRun {
  result(): Promise<unknown>;
  signal(name: string, body?: unknown): Promise<void>;
  update(name: string, body?: unknown): Promise<unknown>;
  query(name: string): Promise<unknown>;
  cancel(): Promise<void>;
  terminate(): Promise<void>;
  pause(): Promise<void>;
  unpause(): Promise<void>;
  /** Begins again before a message of this name came, or, without a name, at its first task. */
  reset(before?: string): Promise<StoryRun>;
  isOpen(): Promise<boolean>;
}

export interface Story {
  title: string;
  tell(engine: Engine): Promise<void>;
}

export const behave: RunStep = async (type, input, side) => {
  if (type === 'fail') {
    const { type: code, retryable } = input as { type: string; retryable: boolean };
    throw ApplicationFailure.create({ message: 'no', type: code, nonRetryable: !retryable });
  }
  if (type === 'fill') return 'x'.repeat(input as number);
  if (type === 'hang') {
    const ended = await side.hang().catch((error: unknown) => error);
    throw input === 'then fail' ? ApplicationFailure.create({ message: 'torn', type: 'soft' }) : ended;
  }
  return `${String(input)}!`;
};

export const begin = (engine: Engine, type: string, input?: unknown): Promise<StoryRun> =>
  engine.start(type, { workflowId: `story-${randomUUID()}`, ...(input === undefined ? {} : { input }) });
