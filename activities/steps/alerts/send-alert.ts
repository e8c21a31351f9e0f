import { type AlertMessage, toUiLink } from '../../../workflows/contract/alerts.ts';
import { METRICS } from '../../../workflows/contract/metrics.ts';
import { defineActivity } from '../../step/define-step.ts';
import { Failure } from '../../../workflows/contract/failure.ts';
import { deliverAlert } from '../../alerts/deliver-alert.ts';
import { formatKnownNames } from '../../inventory/known-names.ts';

/**
 * Only the clusters file defines alert targets (H32). An input names one, and never supplies a URL or a command line.
 */
export const sendAlert = defineActivity({
  name: 'sendAlert',
  plan: ({ message }) => ({
    cluster: message.cluster,
    command: 'POST to the webhook of the clusters file, or run its command on this host',
    undo: 'none: it was sent',
    doneWhen: 'the webhook has answered with 2xx, and the command with 0',
  }),
  run: async ({ target: name, message: given }, { deps, ctx }) => {
    const message = withLink(given, { uiUrl: process.env['TEMPORAL_UI_URL'], namespace: ctx.namespace });
    const { alerts, file } = deps.inventory;
    const target = alerts.get(name);
    if (target === undefined) {
      const known = formatKnownNames(deps.inventory, 'alerts');
      throw new Failure('request.invalid', `${file} has no alert target "${name}"; known targets: ${known}`);
    }
    const count = (outcome: string): void => deps.metrics?.record(METRICS.alerts, 1, { target: name, outcome });
    await deliverAlert({ target, message, environment: process.env, signal: ctx.signal }).catch((error: unknown) => {
      count('failed');
      throw error;
    });
    count('delivered');
    return { changed: true };
  },
});

function withLink(
  message: AlertMessage,
  { uiUrl, namespace }: Record<'uiUrl' | 'namespace', string | undefined>,
): AlertMessage {
  if (message.migration === undefined || !uiUrl || namespace === undefined) return message;
  const link = toUiLink({ uiUrl: uiUrl.replace(/\/$/, ''), namespace }, message.migration.workflowId);
  return { ...message, link, text: `${message.text} ${link}` };
}
