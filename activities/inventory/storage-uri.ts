/** What the URIs of a storage have between `//` and the path. */
interface Authority {
  pattern: RegExp;
  wanted: string;
  example: string;
  /** What only a login has there. A secret key may have a slash, and then reaches into what looks like the path. */
  login: RegExp;
}

const SERVER: Authority = {
  pattern: /./,
  wanted: 'a nameservice, or host and port of a NameNode',
  example: 'hdfs://nameservice/backups',
  login: /@/,
};
const NOTHING: Authority = { pattern: /^$/, wanted: 'no host', example: 'file:///mnt/backups', login: /@/ };
const BUCKET: Authority = {
  // Hadoop asks Java for the host, and Java finds none in another name.
  pattern: /^[a-z0-9][a-z0-9.-]*[a-z0-9]$/,
  wanted: 'a bucket whose name has only lower-case letters, digits, "-" and "."',
  example: 's3a://bucket/backups',
  login: /[:@]/,
};
const CONTAINER: Authority = {
  pattern: /^[a-z0-9$-]+@[A-Za-z0-9.:-]+$/,
  wanted: 'container@account',
  example: 'abfss://container@account.dfs.core.windows.net/backups',
  login: /^[^@]*:/,
};
/** What these take for a bucket was never looked at. */
const ANY_BUCKET: Authority = { ...BUCKET, pattern: /./, wanted: 'a bucket' };

/** `files`: a rename moves a folder at once. `objects`: it copies and deletes file by file. */
type StorageKind = 'files' | 'objects';

const SCHEMES: Readonly<Record<string, readonly [StorageKind, Authority]>> = {
  hdfs: ['files', SERVER],
  viewfs: ['files', SERVER],
  webhdfs: ['files', SERVER],
  file: ['files', NOTHING],
  s3a: ['objects', BUCKET],
  s3n: ['objects', BUCKET],
  s3: ['objects', BUCKET],
  oss: ['objects', BUCKET],
  obs: ['objects', ANY_BUCKET],
  cosn: ['objects', ANY_BUCKET],
  gs: ['objects', ANY_BUCKET],
  swift: ['objects', ANY_BUCKET],
  wasb: ['objects', CONTAINER],
  wasbs: ['objects', CONTAINER],
  abfs: ['objects', CONTAINER],
  abfss: ['objects', CONTAINER],
};

const URI = /^([a-z][a-z0-9+.-]*):\/\/([^/\s?#]*)(\/[^\s?#]*)?$/i;

/** Where the credentials of a storage belong. */
export const CREDENTIAL_PLACES =
  'core-site.xml of the gateway, or in a credential provider that it names in hadoop.security.credential.provider.path';

/** undefined for a scheme without rules of its own. */
export function getStorageKind(uri: string): StorageKind | undefined {
  return SCHEMES[toScheme(uri)]?.[0];
}

/** What is wrong with the URI of a storage root, each as the end of a sentence that begins with it. */
export function listUriProblems(uri: string): string[] {
  const [match, , authority = '', path = ''] = URI.exec(uri) ?? [];
  if (match === undefined) return ['must be a URI such as "hdfs://nameservice/backups" or "s3a://bucket/backups"'];
  const [, rule] = SCHEMES[toScheme(uri)] ?? [];
  if ((rule ?? SERVER).login.test(authority)) {
    return [`must not hold credentials; set them in ${CREDENTIAL_PLACES}`];
  }
  const example = `as in "${(rule ?? BUCKET).example}"`;
  const isKnown = rule === undefined || rule.pattern.test(authority);
  return [
    ...(toScheme(uri) === 'adl' ? ['must not be of Azure Data Lake Gen1, which has ended; use abfss://'] : []),
    ...(isKnown ? [] : [`must have ${rule.wanted} after "//", ${example}`]),
    // Whatever else is in there would be taken for a part of the root.
    ...(/^\/*$/.test(path) ? [`must name a folder, not a whole file system or bucket, ${example}`] : []),
  ];
}

/** Also true for the folder itself. */
export function isInside(uri: string, folder: string): boolean {
  return `${uri}/`.startsWith(`${folder.replace(/\/+$/, '')}/`);
}

function toScheme(uri: string): string {
  return (URI.exec(uri)?.[1] ?? '').toLowerCase();
}
