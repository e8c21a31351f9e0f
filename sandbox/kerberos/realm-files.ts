export const REALM = 'SANDBOX.TEST';

/** Every run outlives its tickets here, as one of days does on a real cluster. */
export const TICKET_SECONDS = 180;

export interface RealmFiles {
  folder: string;
  port: number;
}

/** MIT's clients read it, and Java's too. No name is looked up in DNS. */
export function formatKrb5Config({ port }: RealmFiles): string {
  return `[libdefaults]
  default_realm = ${REALM}
  dns_lookup_realm = false
  dns_lookup_kdc = false
  dns_canonicalize_hostname = false
  rdns = false
  udp_preference_limit = 1
  ticket_lifetime = ${TICKET_SECONDS}s
[realms]
  ${REALM} = {
    kdc = 127.0.0.1:${port}
  }
[domain_realm]
  localhost = ${REALM}
`;
}

/** No ticket can be renewed: who wants another one has to log in again. */
export function formatKdcConfig({ folder, port }: RealmFiles): string {
  return `[logging]
  kdc = FILE:${folder}/kdc.log
[kdcdefaults]
  kdc_listen = 127.0.0.1:${port}
  kdc_tcp_listen = 127.0.0.1:${port}
[realms]
  ${REALM} = {
    database_name = ${folder}/principal
    key_stash_file = ${folder}/stash
    max_life = ${TICKET_SECONDS}s
    max_renewable_life = 0
    supported_enctypes = aes256-cts-hmac-sha1-96:normal aes128-cts-hmac-sha1-96:normal
  }
`;
}
