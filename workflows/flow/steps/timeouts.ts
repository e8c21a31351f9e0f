import { ActivityCancellationType, type ActivityOptions } from '@temporalio/workflow';
import type { RetryPause } from '../held-steps.ts';

/** The only place with time-outs and retry policies. */
export type TimeoutKind =
  | 'quick'
  | 'change'
  | 'attempt'
  | 'job'
  | 'turn'
  | 'wait'
  | 'watch'
  | 'idleWatch'
  | 'record'
  | 'probe'
  | 'fence'
  | 'optional'
  | 'repair'
  | 'mark'
  | 'urgent'
  | 'guard'
  | 'look'
  | 'alert'
  | 'alertOnce';

/**
 * A killed worker is noticed within this. The frame of every step beats each second whatever its cluster does, and a
 * worker with the plugin sends a beat every 1.5 s: a second worker takes over about five seconds after
 * (`npm run bench -- --only takeover`).
 */
const HEARTBEAT = '4 seconds';
/**
 * Infrastructure heals by itself, so it is tried again soon; what cannot heal is thrown non-retryable by its code. After
 * these attempts the workflow hears of it and shows it: nothing is retried out of sight.
 */
const A_MINUTE = { initialInterval: '200 milliseconds', maximumInterval: '10 seconds', maximumAttempts: 12 } as const;
const FOUR_MINUTES = { ...A_MINUTE, maximumInterval: '1 minute' } as const;
const HALF_A_MINUTE = { ...A_MINUTE, maximumInterval: '2 seconds', maximumAttempts: 20 } as const;

/**
 * A cancellation waits for the step to end: otherwise the undo of a copy would miss a job that is just being started.
 * The type is named, since an unset one is sent as TRY_CANCEL whatever the SDK's documentation says (1.24).
 */
const AWAITED = { cancellationType: ActivityCancellationType.WAIT_CANCELLATION_COMPLETED } as const;

export const KINDS = {
  /** Longer than any short call to a cluster may take. */
  quick: { startToCloseTimeout: '3 minutes', heartbeatTimeout: HEARTBEAT, retry: A_MINUTE, ...AWAITED },
  /** Admin calls that return when every region has followed. */
  change: { startToCloseTimeout: '30 minutes', heartbeatTimeout: HEARTBEAT, retry: A_MINUTE, ...AWAITED },
  /** What fails ends it, and is not held, e.g. before the fence of a cutover: a person approves the next attempt. */
  attempt: { startToCloseTimeout: '30 minutes', heartbeatTimeout: HEARTBEAT, retry: A_MINUTE, ...AWAITED },
  /** Attaches to a remote job and polls it; cancellation stops the job, so its end is awaited. */
  job: { startToCloseTimeout: '7 days', heartbeatTimeout: HEARTBEAT, retry: FOUR_MINUTES, ...AWAITED },
  /**
   * Waits for other runs, a look an attempt and for days, so attempts are not counted. The step itself counts its failures,
   * and ends by the last of them.
   */
  turn: {
    startToCloseTimeout: '30 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: { initialInterval: '200 milliseconds', maximumInterval: '10 seconds' },
    ...AWAITED,
  },
  /** It only looks: there is nothing to stop, so a cancellation needs no answer. */
  wait: {
    startToCloseTimeout: '30 days',
    heartbeatTimeout: HEARTBEAT,
    retry: FOUR_MINUTES,
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** Like `wait`, but a lasting failure is thrown to the workflow. */
  watch: {
    startToCloseTimeout: '30 days',
    heartbeatTimeout: HEARTBEAT,
    retry: FOUR_MINUTES,
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /**
   * Like `watch`, for a step that runs for months. Temporal Cloud bills each heartbeat, and this time-out lets the step send
   * one a minute. Nothing waits for its take-over, since each cutover begins with a check of its own.
   */
  idleWatch: {
    startToCloseTimeout: '30 days',
    heartbeatTimeout: '150 seconds',
    retry: FOUR_MINUTES,
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** It answers a cancellation with what it has recorded, so its end is awaited. */
  record: { startToCloseTimeout: '40 minutes', heartbeatTimeout: HEARTBEAT, retry: HALF_A_MINUTE, ...AWAITED },
  /** Each failed attempt names the time of the next one, and attempts are not counted. */
  probe: {
    startToCloseTimeout: '10 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: { initialInterval: '1 second', maximumInterval: '10 seconds' },
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /**
   * Between fence and mark the bound decides, by `withinMs` of each call. A cancelled attempt is not waited for: the mark
   * makes it harmless when it acts late (H27).
   */
  fence: {
    startToCloseTimeout: '60 seconds',
    heartbeatTimeout: HEARTBEAT,
    // The bound ends them, after an hour at the latest.
    retry: { initialInterval: '200 milliseconds', maximumInterval: '2 seconds' },
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** It only saves a later step some work, so it gets one attempt. */
  optional: {
    startToCloseTimeout: '30 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: { maximumAttempts: 1 },
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** Each attempt disturbs a cluster, so the workflow decides when the next one follows. */
  repair: { startToCloseTimeout: '2 hours', heartbeatTimeout: HEARTBEAT, retry: { maximumAttempts: 1 }, ...AWAITED },
  /** An unknown answer is asked for again without end, since the winner decides what happens next. */
  mark: {
    startToCloseTimeout: '20 seconds',
    heartbeatTimeout: HEARTBEAT,
    retry: HALF_A_MINUTE,
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** Clients wait for writes: a dead worker is noticed soon, and it is tried without end. */
  urgent: {
    startToCloseTimeout: '5 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: HALF_A_MINUTE,
    ...AWAITED,
  },
  /** Each attempt on a host that is away takes ten seconds and more, so these few are about a minute. */
  guard: {
    startToCloseTimeout: '2 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: { ...HALF_A_MINUTE, maximumAttempts: 4 },
    ...AWAITED,
  },
  /** It only looks, and reports it if no one answers: a slow connection must not end the attempt that would say so. */
  look: {
    startToCloseTimeout: '10 minutes',
    heartbeatTimeout: HEARTBEAT,
    retry: A_MINUTE,
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  /** It calls someone else's service: not for ever, since the next watch tries again. */
  alert: {
    startToCloseTimeout: '150 seconds',
    heartbeatTimeout: HEARTBEAT,
    scheduleToCloseTimeout: '6 minutes',
    retry: { initialInterval: '1 second', maximumInterval: '1 minute', maximumAttempts: 6 },
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
  alertOnce: {
    startToCloseTimeout: '150 seconds',
    heartbeatTimeout: HEARTBEAT,
    retry: { maximumAttempts: 1 },
    cancellationType: ActivityCancellationType.TRY_CANCEL,
  },
} as const satisfies Record<TimeoutKind, ActivityOptions>;

/** Kinds that are tried again round after round until they succeed; the others end by their last failure. */
export const PAUSES: Partial<Record<TimeoutKind, RetryPause>> = {
  quick: { leastMs: 10_000, mostMs: 1_800_000 },
  change: { leastMs: 10_000, mostMs: 1_800_000 },
  job: { leastMs: 30_000, mostMs: 1_800_000 },
  turn: { leastMs: 30_000, mostMs: 1_800_000 },
  wait: { leastMs: 30_000, mostMs: 1_800_000 },
  mark: { leastMs: 1_000, mostMs: 60_000 },
  urgent: { leastMs: 1_000, mostMs: 60_000 },
  guard: { leastMs: 1_000, mostMs: 60_000 },
};
