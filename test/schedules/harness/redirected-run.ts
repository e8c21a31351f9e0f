/** A steered run whose clients are redirected, and what people do to the tables that those have left. */
import type { AlertMessage } from '../../../workflows/contract/alerts.ts';
import { HOLD_WARNINGS } from './scenario.ts';
import { startSteeredRun, type SteeredRun } from './steered-run.ts';
import { ALERT_TARGET } from './workers.ts';

type Steering = NonNullable<Parameters<typeof startSteeredRun>[0]> & { rollbackWindow?: string };

/** The run is approved. `alerts` gets each alert about the redirect as `<event> <subject>`. */
export async function approveRedirect({ rollbackWindow, sabotage, ...steering }: Steering = {}) {
  const alerts: string[] = [];
  const messages: AlertMessage[] = [];
  const sendAlert = (input, real) => {
    const { event, subject = '' } = input.message;
    if (/^(?:redirect|copy)-/.test(subject)) {
      alerts.push(`${event} ${subject}`);
      messages.push(input.message);
    }
    return real(input);
  };
  const run = await startSteeredRun({
    ...steering,
    sabotage: { ...sabotage, sendAlert },
    input: {
      alerts: { to: [ALERT_TARGET] },
      cutover: { fence: 'hold', redirect: true, switchClients: undefined, rollbackWindow },
    },
    adjust: ({ input, ...rest }) => ({
      ...rest,
      input: { ...input, acceptWarnings: [...input.acceptWarnings, ...HOLD_WARNINGS] },
    }),
  });
  await run.approve();
  return { ...run, alerts, messages };
}

export type RedirectedRun = Awaited<ReturnType<typeof approveRedirect>>;

export async function drop({ cluster }: SteeredRun['old'], table: string): Promise<void> {
  await cluster.disableTable(table);
  await cluster.deleteTable(table);
}

export async function createAgain(member: SteeredRun['old'], table: string): Promise<void> {
  await drop(member, table);
  await member.cluster.createTable({ table, families: [{ name: 'd' }], splitKeys: [] });
}

/** HBase keeps the whole descriptor, with READONLY and the coprocessors. */
export async function truncateCopy(member: SteeredRun['old'], table: string, splitKeys: string[] = []): Promise<void> {
  const { families, attributes, readOnly, holds } = member.state.tables.get(table)!;
  await drop(member, table);
  await member.cluster.createTable({ table, families: [...families.values()], splitKeys, attributes });
  Object.assign(member.state.tables.get(table)!, { readOnly, holds });
}
