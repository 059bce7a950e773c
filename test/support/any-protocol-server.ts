import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createSecureServer, createServer as createHttp2Server, type Http2SecureServer } from 'node:http2';
import { createServer, type Server, type Socket } from 'node:net';

import type { IssuedCertificate } from './certificates.js';
import { once } from './until.js';

type Response = (request: IncomingMessage, response: ServerResponse) => void;

const TLS_HANDSHAKE = 0x16;
const HTTP2_PREFACE = 'PRI ';

/** One port that speaks HTTP/1.1 and HTTP/2, with TLS and without: whatever its client begins. */
export class AnyProtocolServer {
  readonly port: number;
  readonly #server: Server;
  readonly #sockets: ReadonlySet<Socket>;

  private constructor(port: number, server: Server, sockets: ReadonlySet<Socket>) {
    this.port = port;
    this.#server = server;
    this.#sockets = sockets;
  }

  static async start(
    reply: Response,
    { certificate, privateKey }: IssuedCertificate,
  ): Promise<AnyProtocolServer> {
    const handler = reply as never;
    // With the default of 5 s, idle connections would close during a test on a slow machine.
    const plain = createHttpServer({ keepAliveTimeout: 120_000 }, reply);
    const plain2 = createHttp2Server(handler);
    const secure: Http2SecureServer = createSecureServer(
      // Clients are accepted with or without a certificate.
      { cert: certificate, key: privateKey, allowHTTP1: true, requestCert: true, rejectUnauthorized: false },
      handler,
    );
    const sockets = new Set<Socket>();
    const server = createServer((socket) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      socket.on('error', () => socket.destroy());
      socket.once('data', (first) => {
        socket.pause();
        socket.unshift(first);
        const isHttp2 = first.toString('latin1', 0, HTTP2_PREFACE.length) === HTTP2_PREFACE;
        const speaker = first[0] === TLS_HANDSHAKE ? secure : isHttp2 ? plain2 : plain;
        speaker.emit('connection', socket);
        // The others read by themselves.
        if (speaker === plain) socket.resume();
      });
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    if (typeof address !== 'object' || !address) throw new Error('the server has no port');
    return new AnyProtocolServer(address.port, server, sockets);
  }

  stop(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}
