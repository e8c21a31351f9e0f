import { createHmac, hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import path from 'node:path';

/** Writes into the sandbox's bucket with one request for each file. Hadoop's client makes several, which takes most of an hour for an archive. */
export function openBucket(coreSite: Record<string, string>) {
  const { 'fs.s3a.endpoint': endpoint, 'fs.s3a.access.key': user, 'fs.s3a.secret.key': secret } = coreSite;
  const create = async (uri: string, content: string): Promise<boolean> => {
    const url = new URL(uri.replace('s3a:/', endpoint));
    const date = new Date().toISOString().replace(/[-:]|\.\d+/g, '');
    const scope = [date.slice(0, 8), coreSite['fs.s3a.endpoint.region'], 's3', 'aws4_request'];
    const headers = { host: url.host, 'x-amz-content-sha256': hash('sha256', content), 'x-amz-date': date };
    const names = Object.keys(headers).join(';');
    const lines = Object.entries(headers).map(([name, value]) => `${name}:${value}`);
    const request = ['PUT', url.pathname, '', ...lines, '', names, headers['x-amz-content-sha256']].join('\n');
    const signed = ['AWS4-HMAC-SHA256', date, scope.join('/'), hash('sha256', request)].join('\n');
    const signature = [...scope, signed]
      .reduce((key, text) => createHmac('sha256', key).update(text).digest(), Buffer.from(`AWS4${secret}`))
      .toString('hex');
    const authorization = `AWS4-HMAC-SHA256 Credential=${user}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`;
    const response = await fetch(url, { method: 'PUT', headers: { ...headers, authorization }, body: content });
    const answer = await response.text();
    if (!response.ok) throw new Error(`The store answers ${response.status} for ${uri}: ${answer}`);
    return true;
  };
  return { create };
}

export async function readCoreSite({ binDir }: { binDir: string }): Promise<Record<string, string>> {
  const xml = await readFile(path.join(binDir, '../conf/core-site.xml'), 'utf8');
  return Object.fromEntries(
    [...xml.matchAll(/<name>(.*?)<\/name>\s*<value>(.*?)<\/value>/g)].map((one) => one.slice(1)),
  );
}
