/** Temporal stores a client's identity with each of its requests. That of the command line names its user, for `audit`. */
import { hostname } from 'node:os';

const SUFFIX = ' (temporal-hbase)';

export function toIdentity(env: NodeJS.ProcessEnv): string {
  return `${env['USER'] ?? env['USERNAME'] ?? ''}@${hostname()}${SUFFIX}`;
}

/** Returns undefined for another client, whose identity may begin with a process ID. */
export function parseUser(identity: string): string | undefined {
  return (identity.endsWith(SUFFIX) && identity.slice(0, identity.lastIndexOf('@'))) || undefined;
}
