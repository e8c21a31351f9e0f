import { hostname } from 'node:os';

/** A realm, and the one host that it has. Kerberos tells by the name of a host in which realm its servers are. */
export interface RealmHost {
  name: string;
  host: string;
  address: string;
}

export const FIRST_REALM: RealmHost = { name: 'SANDBOX.TEST', host: 'localhost', address: '127.0.0.1' };
export const SECOND_REALM: RealmHost = { name: 'NEW.SANDBOX.TEST', host: 'new.sandbox.test', address: '127.0.0.2' };

/** Every run outlives its tickets here, as one of days does on a real cluster. */
export const TICKET_SECONDS = 180;

/** One server has all realms. */
export interface RealmFiles {
  folder: string;
  port: number;
  realms: readonly RealmHost[];
}

/** MIT's clients read it, and Java's too. No name is looked up in DNS. */
export function formatKrb5Config({ port, realms }: RealmFiles): string {
  return `[libdefaults]
  default_realm = ${FIRST_REALM.name}
  dns_lookup_realm = false
  dns_lookup_kdc = false
  dns_canonicalize_hostname = false
  rdns = false
  udp_preference_limit = 1
  ticket_lifetime = ${TICKET_SECONDS}s
[realms]
${realms.map(({ name }) => `  ${name} = {\n    kdc = 127.0.0.1:${port}\n  }`).join('\n')}
[domain_realm]
${realms.map(({ name, host }) => `  ${host} = ${name}`).join('\n')}
`;
}

export function formatKdcConfig({ folder, port, realms }: RealmFiles): string {
  return `[logging]
  kdc = FILE:${folder}/kdc.log
[kdcdefaults]
  kdc_listen = 127.0.0.1:${port}
  kdc_tcp_listen = 127.0.0.1:${port}
[realms]
${realms.map(({ name }) => formatDatabase(name, folder)).join('')}`;
}

/** No ticket can be renewed: who wants another one has to log in again. */
function formatDatabase(realm: string, folder: string): string {
  return `  ${realm} = {
    database_name = ${folder}/${realm}
    key_stash_file = ${folder}/${realm}.stash
    max_life = ${TICKET_SECONDS}s
    max_renewable_life = 0
    supported_enctypes = aes256-cts-hmac-sha1-96:normal aes128-cts-hmac-sha1-96:normal
  }
`;
}

/** For Java on the host of one realm, instead of DNS and `/etc/hosts`: there the name of this machine means that host. */
export function formatHosts(realms: readonly RealmHost[], own: RealmHost): string {
  return [...realms, { ...own, host: hostname() }].map(({ address, host }) => `${address} ${host}\n`).join('');
}
