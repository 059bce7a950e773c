import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { once } from '../until.js';

/** What an origin does with a request. */
export type Mood = 'well' | 'failing' | 'hanging' | 'gone';

/** An HTTP origin that can be set to respond with its name, fail, hang, or be unreachable. */
export class MoodyOrigin {
  readonly name: string;
  port = 0;
  /** Requests of clients, without those of health checks. */
  requests = 0;
  probed = 0;
  #mood: Mood = 'well';
  #server: Server | undefined;
  readonly #held: ServerResponse[] = [];

  private constructor(name: string) {
    this.name = name;
  }

  static async start(name: string): Promise<MoodyOrigin> {
    const origin = new MoodyOrigin(name);
    await origin.#listen();
    return origin;
  }

  async become(mood: Mood): Promise<void> {
    if (mood === 'gone') await this.close();
    else if (this.#mood === 'gone') await this.#listen();
    this.#mood = mood;
  }

  /** Responds to the hanging requests. */
  release(): void {
    for (const response of this.#held.splice(0)) response.end(this.name);
  }

  async close(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (!server) return;
    server.closeAllConnections();
    server.close();
    await once(server, 'close');
  }

  async #listen(): Promise<void> {
    const server = createServer((request, response) => {
      this.#sendResponse(request, response);
    });
    this.#server = server;
    server.listen(this.port, '127.0.0.1');
    await once(server, 'listening');
    // A server that listens on TCP has an address of this type.
    this.port = (server.address() as AddressInfo).port;
  }

  #sendResponse(request: IncomingMessage, response: ServerResponse): void {
    if (request.url?.startsWith('/health') === true) this.probed++;
    else this.requests++;
    if (this.#mood === 'hanging') {
      this.#held.push(response);
      return;
    }
    response.statusCode = this.#mood === 'failing' ? 500 : 200;
    response.end(this.name);
  }
}
