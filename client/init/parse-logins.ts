import type { Problem } from '../../workflows/contract/failures.ts';

export interface Login {
  name: string;
  user: string;
  /** With its port, if one was given. */
  host: string;
}

/** A user of a domain has an `@` too, so the last one begins the host. */
const LOGIN = /^([^=]*)=(\S+)@([\w.-]+|\[[\da-fA-F:.]+\])(?::(\d+))?$/;
const NAME = /^[a-z0-9][a-z0-9_.-]{0,62}$/;

export function parseLogins(words: readonly string[]): { logins: Login[]; problems: Problem[] } {
  const logins: Login[] = [];
  const problems: Problem[] = [];
  for (const word of words) {
    const refuse = (message: string): void => void problems.push({ field: JSON.stringify(word), message });
    const [, name, user, host, port] = LOGIN.exec(word) ?? [];
    if (name === undefined || user === undefined || host === undefined) {
      refuse('must be name=user@host or name=user@host:port, such as old=ops@gw1.example.org');
      continue;
    }
    if (!NAME.test(name)) refuse('must begin with a name of lower-case letters, digits, "_", "." and "-", at most 63');
    if (logins.some((other) => other.name === name)) refuse(`repeats the name ${name}`);
    if (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)) refuse('must have a port from 1 to 65535');
    logins.push({ name, user, host: port === undefined ? host : `${host}:${port}` });
  }
  return { logins, problems };
}
