import { toUiLink } from '../../workflows/contract/alerts.ts';
import type { Client } from '@temporalio/client';
import type { loadClientConnectConfig } from '@temporalio/envconfig';

/**
 * Address of Temporal. Flags win over `TEMPORAL_*` variables, and these over the profile in the user's `temporal.toml`.
 */
export interface ConnectionFlags {
  address?: string;
  namespace?: string;
  profile?: string;
  taskQueue?: string;
}

export interface TemporalTarget {
  connectionOptions: ReturnType<typeof loadClientConnectConfig>['connectionOptions'];
  address: string;
  namespace: string;
  taskQueue: string;
  /** Base of the Web UI (TEMPORAL_UI_URL), no trailing slash. */
  uiUrl: string;
  /** Set if the payloads of workers are encrypted: by TEMPORAL_CODEC_ENDPOINT and TEMPORAL_CODEC_AUTH. */
  codec?: {
    /** Base URL. `{namespace}` in it is replaced, as Temporal's own command line does. */
    endpoint: string;
    /** Value of the `Authorization` header. */
    auth?: string | undefined;
  };
}

export interface ConnectedClient extends AsyncDisposable {
  readonly client: Client;
  readonly target: TemporalTarget;
}

export function toScheduleLink({ uiUrl, namespace }: TemporalTarget, scheduleId: string): string {
  return `${uiUrl}/namespaces/${encodeURIComponent(namespace)}/schedules/${encodeURIComponent(scheduleId)}`;
}

/**
 * Links to the Web UI tab _User Metadata_, which shows the state of a run. The tab belongs to one run, so `runId` must
 * be the current one.
 */
export function toDetailsLink(
  target: TemporalTarget,
  { workflowId, runId }: { workflowId: string; runId: string },
): string {
  return `${toUiLink(target, workflowId)}/${encodeURIComponent(runId)}/user-metadata`;
}

/**
 * Links to the Web UI's form that starts a workflow. A link cannot fill in the workflow's input. Pass a new workflow
 * ID, or the form copies the input of an earlier run with that ID.
 */
export function toStartLink(target: TemporalTarget, start: { workflowId: string; workflowType: string }): string {
  const query = new URLSearchParams({ ...start, taskQueue: target.taskQueue });
  return `${toUiLink(target, 'start-workflow')}?${query.toString()}`;
}
