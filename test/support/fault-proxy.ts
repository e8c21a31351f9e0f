import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface HttpServer extends Disposable {
  port: number;
}

export async function serveHttp(
  listener: (asked: IncomingMessage, answer: ServerResponse) => unknown,
): Promise<HttpServer> {
  const server = createServer((asked, answer) => void listener(asked, answer)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.dispose]: () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

/** An error as S3, OSS and Azure answer it. */
export interface Fault {
  status: number;
  code: string;
  message?: string;
}

export function formatFault({ code, message = code }: Fault): string {
  return `<?xml version="1.0" encoding="UTF-8"?><Error><Code>${code}</Code><Message>${message}</Message></Error>`;
}

export interface FaultProxy extends HttpServer {
  /** Is asked before each request is passed on. */
  decide(asked: IncomingMessage): Fault | undefined | Promise<Fault | undefined>;
  /** Changes the objects of a listing of S3, each of which is an element `Contents`. */
  relist?: ((objects: string[]) => string[]) | undefined;
}

/** Stands in front of a storage server of this machine. It passes the header `Host` on, since S3's clients sign it. */
export async function startFaultProxy(port: number): Promise<FaultProxy> {
  const proxy: FaultProxy = {
    decide: () => undefined,
    ...(await serveHttp(async (asked, answer) => {
      const fault = await proxy.decide(asked);
      if (fault !== undefined) {
        await once(asked.resume(), 'end');
        answer.writeHead(fault.status, { 'content-type': 'application/xml', 'x-ms-error-code': fault.code });
        answer.end(formatFault(fault));
        return;
      }
      const { method, url: path, headers } = asked;
      const passed = request({ host: '127.0.0.1', port, method, path, headers }, (told) => {
        if (proxy.relist && path.includes('prefix=')) void passListing(told, answer, proxy.relist);
        else told.pipe(answer.writeHead(told.statusCode, told.rawHeaders));
      });
      asked.pipe(passed.on('error', () => answer.destroy()));
    })),
  };
  return proxy;
}

async function passListing(listing: IncomingMessage, answer: ServerResponse, relist: FaultProxy['relist']) {
  const changed = (await text(listing)).replace(/<Contents>.*<\/Contents>/s, (all) =>
    relist(all.split(/(?=<Contents>)/)).join(''),
  );
  answer.writeHead(listing.statusCode, { 'content-type': 'application/xml' }).end(changed);
}
