export const DEADLINE_EXCEEDED = 4;

/**
 * The status as the server sent it. The client wraps it in a `ServiceError`, except in the few calls that are made without
 * its help. That class is known by its name, since `--help` loads this file and must not load the SDK.
 */
export function toStatus(error: unknown): { code?: unknown; message: string } {
  const status = error instanceof Error && error.name === 'ServiceError' ? error.cause : error;
  if (!(status instanceof Error)) return { message: '' };
  return { message: status.message, ...('code' in status ? { code: status.code } : {}) };
}
