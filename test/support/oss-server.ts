/**
 * As much of Alibaba's OSS as `hadoop-aliyun` asks for, in memory and without a login: no server of OSS is published. It shows
 * what that client does, and nothing about the service.
 */

import { hash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { formatFault, type HttpServer, serveHttp } from './fault-proxy.ts';

interface Stored {
  content: Buffer;
  modified: Date;
}

interface Answer {
  status?: number;
  headers?: Record<string, string | number>;
  body?: Buffer | string;
}

interface Asked {
  key: string;
  query: URLSearchParams;
  headers: IncomingMessage['headers'];
  body: Buffer;
}

export interface OssServer extends HttpServer {
  /** By key; its one bucket is called `bucket`. */
  objects: Map<string, Stored>;
}

const NOT_FOUND: Answer = { status: 404, body: formatFault({ status: 404, code: 'NoSuchKey' }) };

export function toOssSettings(port: number): Record<string, string> {
  return {
    'fs.oss.impl': 'org.apache.hadoop.fs.aliyun.oss.AliyunOSSFileSystem',
    'fs.oss.endpoint': `http://127.0.0.1:${port}`,
    'fs.oss.connection.secure.enabled': 'false',
    'fs.oss.accessKeyId': 'test',
    'fs.oss.accessKeySecret': 'test',
  };
}

export async function startOssServer(): Promise<OssServer> {
  const objects = new Map<string, Stored>();
  const server = await serveHttp(async (message, response) => {
    const { pathname, searchParams: query } = new URL(message.url, 'http://oss');
    const asked = { key: toKey(pathname), query, headers: message.headers, body: await buffer(message) };
    const { status = 200, headers, body = '' } = answer(objects, message.method, asked);
    response.writeHead(status, { 'x-oss-request-id': 'r', 'Content-Length': Buffer.byteLength(body), ...headers });
    response.end(body);
  });
  return { ...server, objects };
}

/** The older SDK leaves the bucket out of the path. */
function toKey(path: string): string {
  return decodeURIComponent(path.replace(/^\/(bucket\/?)?/, ''));
}

function answer(objects: Map<string, Stored>, method: string, asked: Asked): Answer {
  const { key, query } = asked;
  if (query.has('uploads') || query.has('uploadId'))
    return { status: 501, body: formatFault({ status: 501, code: 'NotImplemented' }) };
  if (method === 'PUT') return put(objects, asked);
  if (method === 'POST') return deleteAll(objects, asked);
  if (method === 'DELETE') return (objects.delete(key), { status: 204 });
  if (key === '') return list(objects, query);
  const stored = objects.get(key);
  return stored === undefined ? NOT_FOUND : get(stored, asked);
}

function put(objects: Map<string, Stored>, { key, headers, body }: Asked): Answer {
  const source = headers['x-oss-copy-source'] as string | undefined;
  const content = source === undefined ? body : objects.get(toKey(source))?.content;
  if (content === undefined) return NOT_FOUND;
  const stored = { content, modified: new Date() };
  objects.set(key, stored);
  const fields = { ETag: toTag(stored), LastModified: stored.modified.toISOString() };
  return { headers: { ETag: fields.ETag }, body: source === undefined ? '' : toXml('CopyObjectResult', fields) };
}

function get(stored: Stored, { headers: { range } }: Asked): Answer {
  const headers = { ETag: toTag(stored), 'Last-Modified': stored.modified.toUTCString() };
  const [, first, last] = /bytes=(\d+)-(\d+)/.exec(range ?? '') ?? [];
  if (first === undefined) return { headers, body: stored.content };
  return { status: 206, headers, body: stored.content.subarray(Number(first), Number(last) + 1) };
}

function deleteAll(objects: Map<string, Stored>, { body }: Asked): Answer {
  const keys = [...body.toString().matchAll(/<Key>([^<]*)</g)].map(([, key]) => key);
  for (const key of keys) objects.delete(key);
  const told = body.includes('<Quiet>true') ? [] : keys;
  return { body: `<DeleteResult>${told.map((Key) => toXml('Deleted', { Key })).join('')}</DeleteResult>` };
}

/** Both versions of the listing. */
function list(objects: Map<string, Stored>, query: URLSearchParams): Answer {
  const [prefix, delimiter] = [query.get('prefix') ?? '', query.get('delimiter') ?? ''];
  const after = query.get('marker') ?? query.get('continuation-token') ?? '';
  const toEntry = (key: string): string => {
    const end = delimiter === '' ? -1 : key.indexOf(delimiter, prefix.length);
    return end < 0 ? key : key.slice(0, end + 1);
  };
  const entries = new Set([...objects.keys()].filter((key) => key.startsWith(prefix)).map(toEntry));
  const later = [...entries].filter((entry) => entry > after).toSorted();
  const most = Number(query.get('max-keys') ?? 100);
  const page = later.slice(0, most);
  const lines = page.map((Key) => {
    if (delimiter !== '' && Key !== prefix && Key.endsWith(delimiter)) return toXml('CommonPrefixes', { Prefix: Key });
    const stored = objects.get(Key);
    const Owner = '<ID>0</ID><DisplayName>0</DisplayName>';
    const fields = { LastModified: stored.modified.toISOString(), ETag: toTag(stored), Size: stored.content.length };
    return toXml('Contents', { Key, ...fields, StorageClass: 'Standard', Owner });
  });
  const next = later.length > most ? { NextMarker: page.at(-1), NextContinuationToken: page.at(-1) } : {};
  const about = {
    Name: 'bucket',
    Prefix: prefix,
    MaxKeys: most,
    KeyCount: page.length,
    IsTruncated: later.length > most,
  };
  return { body: toXml('ListBucketResult', { ...about, ...next }, lines.join('')) };
}

function toTag({ content }: Stored): string {
  return `"${hash('md5', content).toUpperCase()}"`;
}

function toXml(name: string, fields: object, rest = ''): string {
  const inner = Object.entries(fields).map(([field, value]) => `<${field}>${value}</${field}>`);
  return `<${name}>${inner.join('')}${rest}</${name}>`;
}
