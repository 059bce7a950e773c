import {
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http';

import { once } from '../until.js';

interface ReceivedRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
}

/** One endpoint of a Service. */
export class Backend {
  readonly requests: ReceivedRequest[] = [];
  readonly port: number;
  readonly #server: Server;

  private constructor(server: Server, port: number) {
    this.#server = server;
    this.port = port;
  }

  static async start(reply: (request: IncomingMessage, response: ServerResponse) => void): Promise<Backend> {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    if (typeof address !== 'object' || !address) throw new Error('the backend has no port');
    const backend = new Backend(server, address.port);
    server.on('request', (request, response) => {
      const { method = '', url = '', headers } = request;
      backend.requests.push({ method, url, headers });
      reply(request, response);
    });
    return backend;
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
