import { createHash } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ListenerSettings } from '../../../src/shared/ir/listener.js';
import type { ProxyConfiguration } from '../../../src/shared/ir/proxy-configuration.js';
import type { ServerTls } from '../../../src/shared/ir/tls.js';
import { selfSigned } from '../certificates.js';
import { simpleConfiguration } from './simple-configuration.js';
import { toCertificate } from './stream-fixture.js';
import { once } from '../until.js';

export const digestOf = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');

/** The same bytes each time, without a short period. */
export function patterned(length: number): Buffer {
  return createHash('shake128', { outputLength: length }).digest();
}

/** `/bytes/N`, `/c` (cacheable), `/sum` (trailers), `/trailers` (after 103), `/broken`, `/held` (the test responds); everything else describes the request. */
export class Http3Origin {
  readonly held: { readonly request: IncomingMessage; readonly response: ServerResponse }[] = [];
  readonly #server = createServer((request, response) => {
    const [, kind, size] = (request.url ?? '').split('/');
    if (kind === 'held') this.held.push({ request, response });
    else if (kind === 'bytes') response.end(patterned(Number(size)));
    else if (kind === 'broken') response.write('half', () => response.destroy());
    else if (kind === 'c') response.setHeader('cache-control', 'max-age=60').end('cached');
    else if (kind === 'trailers' || kind === 'sum') {
      if (kind === 'trailers') response.writeEarlyHints({ link: '</a.css>; rel=preload' });
      response.write('body');
      response.addTrailers({ 'x-sum': '42' });
      response.end();
    } else {
      const hash = createHash('sha256');
      request.on('data', (chunk: Buffer) => hash.update(chunk));
      request.on('end', () => {
        const { method, headers, trailers } = request;
        response.end(JSON.stringify({ method, headers, trailers, digest: hash.digest('hex') }));
      });
    }
  }).on('upgrade', (request, socket) => {
    const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
    const accept = createHash('sha1').update(key).digest('base64');
    socket.write(
      `HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\nsec-websocket-accept: ${accept}\r\n\r\n`,
    );
    socket.on('error', () => socket.destroy()).pipe(socket);
  });

  async listen(): Promise<number> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

const CERTIFICATES = ['a.test', 'b.test', 'c.test'].map((name) => toCertificate(name, selfSigned([name])));

/** One HTTPS listener. By default a server has HTTP/3 and the certificate for its hostname. */
export function http3Configuration(
  port: number,
  originPort: number,
  servers: Readonly<Record<string, Partial<ServerTls> | 'tcp only'>> = { 'a.test': {} },
  settings: Partial<ListenerSettings> = {},
): ProxyConfiguration {
  const plain = simpleConfiguration({ port, origins: [{ address: '127.0.0.1', port: originPort }] });
  const listeners = plain.listeners.map((listener) => ({
    ...listener,
    protocol: 'tls' as const,
    settings: { ...listener.settings, ...settings },
    servers: Object.entries(servers).flatMap(([hostname, tls]) =>
      listener.servers.map((server) => ({
        ...server,
        hostname,
        tls: { certificates: [hostname], ...(tls !== 'tcp only' && { http3: true as const, ...tls }) },
      })),
    ),
  }));
  return { ...plain, listeners, certificates: CERTIFICATES };
}
