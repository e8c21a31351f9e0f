/**
 * The texts that say when the clients may be switched, shared by `status`, the responses to operators and the Web UI.
 * Clients that are switched too early lose writes, and clients that are not switched yet cannot write.
 */
import type { MigrationStatus } from './status.ts';

export const NOT_YET = 'do not switch yet';

const NAME_A_COMMAND = 'send changeCutover with {"switchClients": "NAME"}';
const BY_PERSON = 'a person switches the clients';

type Switch = Pick<MigrationStatus, 'target' | 'switchClients' | 'willRedirect'>;

/**
 * Returns the status's advice on when to switch the clients, from the wait for approval until the target accepts
 * writes. After that, the message of the blocker `clients` gives the advice.
 */
export function describeSwitch(status: MigrationStatus): string | undefined {
  const { phase, approvedBy, canCutOver, cutovers } = status;
  if (phase === 'failing-over') {
    const isOpen = status.tables.some((table) => table.phase === 'cut-over');
    return isOpen ? undefined : describeNotYet(toFailoverSwitch(status));
  }
  if (cutovers.at(-1)?.steps.some(({ name }) => name === 'switch')) return undefined;
  if (phase === 'cutting-over' && cutovers.at(-1)?.isRehearsal) return `${NOT_YET}: this is a rehearsal`;
  if (approvedBy !== undefined || phase === 'cutting-over') return describeNotYet(status);
  const warning = canCutOver ? warnOfOutage(status) : undefined;
  return warning && `${warning} → to name a command, ${NAME_A_COMMAND}`;
}

/**
 * Warns an approver that writes will fail until a person switches the clients. Returns undefined if a command or a
 * redirect switches them.
 */
export function warnOfOutage({ target, switchClients, willRedirect }: Switch): string | undefined {
  if (typeof switchClients === 'string' || willRedirect) return undefined;
  return `warning: there is no switch command, so writes will fail until a person has moved the clients to ${target}`;
}

export function describeNotYet({ target, switchClients, willRedirect }: Switch): string {
  if (willRedirect) return `${NOT_YET}: the clients are redirected when ${target} is open`;
  if (typeof switchClients === 'string') return `${NOT_YET}: ${switchClients} moves the clients when ${target} is open`;
  const unless = switchClients === null ? '' : ', or until the switch command has run';
  return `${NOT_YET}: wait until the status says "switch now"${unless}. Then move the clients to ${target}; their writes fail until you have`;
}

export function toFailoverSwitch({ target, failover }: MigrationStatus): Switch {
  return { target, switchClients: failover?.switchClients ?? null };
}

/**
 * Returns the message of the blocker `clients`. It mentions the failing writes first, because the memo and the Web UI
 * truncate long messages.
 */
export function describeOpenTarget(
  { source, target, cutovers, failover }: MigrationStatus,
  { command, isHeldByApplication }: OpenTarget,
): string {
  const open = `the target ${target} is open; ${command === undefined ? BY_PERSON : `${command} switches the clients`}`;
  const now = command === undefined ? 'switch now: ' : '';
  if (failover?.confirmed !== undefined)
    return `${now}writes to ${source} fail or may be lost since the failover at ${failover.confirmed.at}; ${open}`;
  // `pausedAt` is missing if the workflow was reset after its cutover, since the reset discards that part of the
  // status.
  const since = cutovers.at(-1)?.pausedAt ?? 'the fence';
  const outage = isHeldByApplication === true ? 'the application holds its writes back' : `${source} refuses writes`;
  return `${now}${outage} since ${since}; ${open}`;
}

interface OpenTarget {
  command: string | undefined;
  /** True if the application itself is fenced, so that HBase refuses no writes. */
  isHeldByApplication?: boolean | undefined;
}

/** True while the target is open, and no command switches the clients. */
export function isSwitchedByPerson({ blockers }: MigrationStatus): boolean {
  return blockers.some(({ code, message }) => code === 'clients' && message.endsWith(BY_PERSON));
}
