import { CancellationScope, condition } from '@temporalio/workflow';
import {
  type Alarm,
  type AlarmCode,
  type AlertEvent,
  type AlertMessage,
  toAlertText,
} from '../../../contract/alerts.ts';
import { compareLevels } from '../../../contract/findings.ts';
import type { AlertedAlarms } from '../../../contract/migration/run-state.ts';
import type { MigrationStatus } from '../../../contract/migration/status.ts';
import { toCommands } from '../../../contract/migration/to-commands.ts';
import { toIso } from '../../../contract/quantities.ts';
import { isDryRun } from '../../dry-run.ts';
import { step } from '../../step-proxies.ts';
import { ignoreCancellation, isCancelled, toCause } from '../../workflow-failure.ts';
import { waitForOtherCommands } from '../../other-commands.ts';
import type { MigrationStatusTracker } from '../status/status-tracker.ts';
import type { OperatorRequests } from '../requests/operator-requests.ts';
import { kindOf } from '../run-kind.ts';
import { getNextDueMs, listAlarms, toEndAlarm } from './alarms.ts';
import { markPatch } from '../../retired-patches.ts';

/** The alert targets of a request, and the age from which a blocker is reported. */
interface AlertSettings {
  to: readonly string[];
  blockerAfterMs: number;
}

/** At its end, a run waits at most this long for each alert target. */
const LAST_TRIES_MS = 60_000;

/** The delay before an undelivered alert is retried. It doubles with each consecutive failure. */
const RETRY_PAUSE = { firstMs: 30_000, maxMs: 900_000 };

/** Reads the alert targets from the unvalidated input, so that a run can send alerts even before it has a plan. */
export function readAlertTargets(input: unknown): AlertSettings {
  const { alerts } = (input ?? {}) as { alerts?: { to?: unknown } };
  const to = Array.isArray(alerts?.to) ? alerts.to.filter((name) => typeof name === 'string') : [];
  return { to, blockerAfterMs: 600_000 };
}

/** Sends alerts for as long as the workflow runs, also during an undo and after the mark. */
export class Alerts {
  readonly #requests: OperatorRequests;
  readonly #alertedBefore: ReadonlyMap<string, Alarm[]>;
  readonly #senders = new Map<string, AlertSender>();
  readonly #timing = { blockerAfterMs: 0 };

  constructor(requests: OperatorRequests, alertedBefore: AlertedAlarms = []) {
    this.#requests = requests;
    this.#alertedBefore = new Map(alertedBefore);
  }

  addTargets(settings: AlertSettings | undefined): void {
    if (settings === undefined) return;
    this.#timing.blockerAfterMs = settings.blockerAfterMs;
    for (const target of settings.to) {
      if (this.#senders.has(target)) continue;
      const alerted = this.#alertedBefore.get(target) ?? [];
      const sending = {
        tracker: this.#requests.tracker,
        timing: this.#timing,
        getApprover: () => this.#requests.approval?.by,
      };
      this.#senders.set(target, new AlertSender({ target, ...sending }, alerted));
    }
  }

  /** Reports the end of the migration, unless a new run of the workflow continues it. */
  async close({ continues }: { continues: boolean }): Promise<void> {
    await Promise.all([...this.#senders.values()].map((sender) => sender.close({ reportsEnd: !continues })));
  }

  toAlerted(): AlertedAlarms {
    return [...this.#senders].map(([target, sender]) => [target, sender.alerted]);
  }
}

interface SenderSettings {
  target: string;
  tracker: MigrationStatusTracker;
  timing: Pick<AlertSettings, 'blockerAfterMs'>;
  getApprover(): string | undefined;
}

interface Change {
  event: 'raised' | 'recovered';
  alarm: Alarm;
}

/**
 * Sends each alarm and its recovery to one target, and retries until they are delivered. Each target has its own loop,
 * so that an unreachable target does not delay the others.
 */
class AlertSender {
  readonly #settings: SenderSettings;
  readonly #scope = new CancellationScope();
  readonly #sending: Promise<void>;
  readonly #alerted: Map<string, Alarm>;
  /** The changes whose delivery failed, by alarm key, in the order of their last attempt. */
  readonly #undelivered = new Map<string, Change>();
  #failuresInRow = 0;
  #hasSent = false;
  #isClosing = false;

  constructor(settings: SenderSettings, alerted: readonly Alarm[]) {
    this.#settings = settings;
    this.#alerted = new Map(alerted.map((alarm) => [alarm.key, alarm]));
    markPatch('repeats-alerts');
    this.#sending = this.#scope.run(() => this.#sendInTurn()).catch(ignoreCancellation);
  }

  /**
   * The alarms that the target has received. After continue-as-new, the next run compares them with the status, and
   * sends whatever is still undelivered.
   */
  get alerted(): Alarm[] {
    const alerted = new Map(this.#alerted);
    for (const [key, { event, alarm }] of this.#undelivered) {
      if (event === 'raised') alerted.delete(key);
      else alerted.set(key, alarm);
    }
    return [...alerted.values()];
  }

  async close({ reportsEnd }: { reportsEnd: boolean }): Promise<void> {
    const { target, tracker } = this.#settings;
    this.#isClosing = true;
    let hasEnded = false;
    const ended = this.#scope
      .run(async () => {
        await this.#sending;
        // Send no alert for a request that the planning refused. The operator who started the run sees that anyway.
        const isNews = tracker.status.runId !== undefined || this.#hasSent;
        if (reportsEnd) await this.#sendLastRecoveries();
        if (reportsEnd && isNews) await this.#send('raised', toEndAlarm(tracker.status, toIso(Date.now())));
      })
      .catch(ignoreCancellation)
      .finally(() => (hasEnded = true));
    if (!(await condition(() => hasEnded, LAST_TRIES_MS, { summary: `until ${target} has heard of the end` }))) {
      this.#scope.cancel();
      tracker.notice(`the alert target ${target} was not reached before the end`);
    }
    await ended;
  }

  /**
   * Sends one alert at a time, because services such as Slack reject bursts. A new alert never waits for the retry
   * delay of an undelivered one.
   */
  async #sendInTurn(): Promise<void> {
    let retryAtMs = 0;
    for (;;) {
      if (!isDryRun()) await waitForOtherCommands();
      if (this.#isClosing) return;
      const [undelivered] = this.#undelivered.values();
      const change = this.#findNewChange() ?? (Date.now() >= retryAtMs ? undelivered : undefined);
      if (change === undefined) await this.#waitForChange(undelivered && retryAtMs);
      else {
        await this.#deliver(change);
        const pauseMs = Math.min(RETRY_PAUSE.firstMs * 2 ** (this.#failuresInRow - 1), RETRY_PAUSE.maxMs);
        retryAtMs = this.#failuresInRow === 0 ? 0 : Date.now() + pauseMs;
      }
    }
  }

  /**
   * At the end of the run, sends the `recovered` events that are still due. They may use half of `LAST_TRIES_MS`. The
   * other half is for the alert that reports the end.
   */
  async #sendLastRecoveries(): Promise<void> {
    const untilMs = Date.now() + LAST_TRIES_MS / 2;
    for (const alarm of this.#listChanges().recovered) {
      if (this.#failuresInRow > 0 || Date.now() >= untilMs) return;
      await this.#deliver({ event: 'recovered', alarm });
    }
  }

  /** Returns the next change to send, the most severe alarm first. */
  #findNewChange(): Change | undefined {
    const { raised, recovered } = this.#listChanges();
    const [worst] = raised.toSorted(compareLevels);
    if (worst !== undefined) return { event: 'raised', alarm: worst };
    return recovered[0] && { event: 'recovered', alarm: recovered[0] };
  }

  /**
   * Sends one change. An alarm counts as sent even if its delivery fails, so it later gets a `recovered` event. An
   * alert target can have both a webhook and a command, and the webhook may have received the alarm before the command
   * failed.
   */
  async #deliver(change: Change): Promise<void> {
    const { event, alarm } = change;
    if (event === 'raised') this.#alerted.set(alarm.key, alarm);
    else this.#alerted.delete(alarm.key);
    this.#undelivered.delete(alarm.key);
    await this.#send(event, alarm, () => this.#undelivered.set(alarm.key, change));
    this.#failuresInRow = this.#undelivered.has(alarm.key) ? this.#failuresInRow + 1 : 0;
  }

  #listChanges(): { raised: Alarm[]; recovered: Alarm[] } {
    const { tracker, timing } = this.#settings;
    const alarms = listAlarms(tracker.status, { ...timing, nowMs: Date.now() });
    const keys = new Set(alarms.map(({ key }) => key));
    return {
      raised: alarms.filter(({ key }) => !this.#alerted.has(key)),
      recovered: [...this.#alerted.values()].filter(({ key }) => !keys.has(key)),
    };
  }

  /** Waits until the alarms change, the next blocker is old enough to be reported, or `retryAtMs` is reached. */
  async #waitForChange(retryAtMs?: number): Promise<void> {
    const { tracker, timing } = this.#settings;
    const getDueMs = (): number | undefined => getNextDueMs(tracker.status, { ...timing, nowMs: Date.now() });
    const dueMs = getDueMs();
    let unchanged: { status: MigrationStatus; atMs: number } | undefined;
    // Cache the result. The SDK evaluates a condition several times in each workflow task, and a large wave has
    // hundreds of blockers.
    const hasChanged = (): boolean => {
      if (this.#isClosing) return true;
      if (unchanged?.status === tracker.status && unchanged.atMs === Date.now()) return false;
      const { raised, recovered } = this.#listChanges();
      if (raised.length + recovered.length > 0 || getDueMs() !== dueMs) return true;
      unchanged = { status: tracker.status, atMs: Date.now() };
      return false;
    };
    const wakeMs = Math.min(dueMs ?? Infinity, retryAtMs ?? Infinity);
    const summary = wakeMs === dueMs ? 'until a blocker is reported' : 'until an alert is tried again';
    if (wakeMs === Infinity || hasChanged()) await condition(hasChanged);
    else await condition(hasChanged, wakeMs - Date.now(), { summary });
  }

  /** A failed delivery does not stop the run. It only adds a notice to the status. */
  async #send(event: AlertEvent, alarm: Alarm, onUndelivered?: () => void): Promise<void> {
    const { target, tracker } = this.#settings;
    this.#hasSent = true;
    const message = toMessage({ ...tracker.status, approvedBy: this.#settings.getApprover() }, { event, alarm });
    try {
      await step('sendAlert', { target, message }, { summary: `alert ${target}, ${event}: ${message.message}` });
    } catch (error) {
      if (!isCancelled(error)) {
        // Report only the first failure. The status keeps only the latest notices, and repeats would push the others
        // out.
        if (this.#failuresInRow === 0)
          tracker.notice(`the alert target ${target} was not reached: ${toCause(error).message}`);
        return onUndelivered?.();
      }
      // Record the alert as unsent, so that the next run of the workflow sends it again.
      if (event === 'raised') this.#alerted.delete(alarm.key);
      else this.#alerted.set(alarm.key, alarm);
      throw error;
    }
  }
}

function toMessage(status: MigrationStatus, { event, alarm }: { event: AlertEvent; alarm: Alarm }): AlertMessage {
  const { code, subject, since, message } = alarm;
  const { source, target, workflowId, runId = workflowId } = status;
  const level = event === 'recovered' ? 'ok' : alarm.level;
  const place = `${kindOf(status).noun} ${workflowId} (${source} → ${target})`;
  return {
    formatVersion: 1,
    id: [runId, code satisfies AlarmCode, subject ?? '', since, event].join('/'),
    event,
    at: toIso(Date.now()),
    since,
    set: '',
    cluster: source,
    root: '',
    migration: { workflowId, target },
    level,
    code,
    subject,
    message,
    text: toAlertText({ event, level, since, message: toSaid(status, { event, alarm }), place }),
  };
}

/** A person who reads an alert can paste its commands. A recovery repeats no advice, which would read as a new request. */
function toSaid(status: MigrationStatus, { event, alarm }: { event: AlertEvent; alarm: Alarm }): string {
  const { workflowId, evidenceDigest, approvedBy } = status;
  const { code, subject = '', message, problem = message } = alarm;
  if (event === 'recovered' && code === 'approval')
    return `the wait for an approval${approvedBy === undefined ? '' : `; approved by ${approvedBy}`}`;
  if (event === 'recovered') return problem;
  const said = toCommands(message, { workflowId, table: subject.split(' ')[1] });
  const isApprovable = code === 'approval' && message !== problem && evidenceDigest !== undefined;
  return isApprovable ? `${said} --digest ${evidenceDigest}` : said;
}
