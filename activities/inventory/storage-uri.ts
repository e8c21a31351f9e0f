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
  return findScheme(uri)?.[0];
}

/** What makes the URI of a storage root unsafe to use, each as the end of a sentence that begins with it. */
export function listUriProblems(uri: string): string[] {
  const [match, , authority = ''] = URI.exec(uri) ?? [];
  if (match === undefined) return ['must be a URI such as "hdfs://nameservice/backups" or "s3a://bucket/backups"'];
  const [kind, rule] = findScheme(uri) ?? [];
  if (uri.includes('@') && (rule ?? SERVER).login.test(authority)) {
    return [`must not hold credentials; set them in ${CREDENTIAL_PLACES}`];
  }
  // A bucket may be there for backups alone. The top of a file system has HBase's root and the homes of users.
  const isShared = isWholeStorage(uri) && (kind === 'files' || authority === '');
  return isShared ? [`must name a folder, not a whole file system, as in "${(rule ?? BUCKET).example}"`] : [];
}

/**
 * Why Hadoop may be unable to open a URI, as a sentence. It is said when the root does not answer, and does not keep a worker
 * from starting: the other roots and the clusters of its file still work.
 */
export function explainUnusableUri(uri: string): string | undefined {
  if (toScheme(uri) === 'adl') return 'Azure Data Lake Gen1 has ended; use abfss://.';
  const [, rule] = findScheme(uri) ?? [];
  if (rule === undefined || rule.pattern.test(URI.exec(uri)?.[2] ?? '')) return undefined;
  return `The URI should have ${rule.wanted} after "//", as in "${rule.example}".`;
}

/** True for `s3a://bucket`, which names no folder. */
export function isWholeStorage(uri: string): boolean {
  return /^[^/]*\/\/[^/]*\/*$/.test(uri);
}

/** Also true for the folder itself. */
export function isInside(uri: string, folder: string): boolean {
  return `${uri}/`.startsWith(`${folder.replace(/\/+$/, '')}/`);
}

function findScheme(uri: string): (typeof SCHEMES)[string] | undefined {
  return Object.hasOwn(SCHEMES, toScheme(uri)) ? SCHEMES[toScheme(uri)] : undefined;
}

function toScheme(uri: string): string {
  return (URI.exec(uri)?.[1] ?? '').toLowerCase();
}
