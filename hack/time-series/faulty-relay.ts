import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { sendRequest } from './send-request.js';

/** What becomes of the right response. */
export type Fault = (body: string, response: ServerResponse) => void;

const ERROR = '{"status":"error","errorType":"unavailable","error":"no store answers"}';

const sends =
  (status: number, type: string, change: (body: string) => string): Fault =>
  (body, response) => {
    response.writeHead(status, { 'content-type': type }).end(change(body));
  };

/** The half that came, and then no more. */
const cut =
  (headers: (body: string) => Record<string, number>): Fault =>
  (body, response) => {
    response.writeHead(200, { 'content-type': 'application/json', ...headers(body) });
    response.write(body.slice(0, body.length / 2), () => response.destroy());
  };

/** What backends have been seen to do. */
export const FAULTS: Readonly<Record<string, Fault>> = {
  'status 500': sends(500, 'text/plain', () => 'oops'),
  'status 503': sends(503, 'application/json', () => ERROR),
  'status 422': sends(422, 'application/json', () => ERROR),
  'an error with status 200': sends(200, 'application/json', () => ERROR),
  'half a response': sends(200, 'application/json', (body) => body.slice(0, body.length / 2)),
  'a page': sends(200, 'text/html', () => '<html>maintenance</html>'),
  'an empty body': sends(200, 'application/json', () => ''),
  'a part with a warning': sends(200, 'application/json', (body) =>
    body.replace(/,\{"metric".*$/s, ']},"warnings":["a store is away"]}'),
  ),
  'no response': (_body, response) => response.destroy(),
  'a cut body with its length': cut((body) => ({ 'content-length': Buffer.byteLength(body) })),
  'a cut body without its length': cut(() => ({})),
  silence: () => undefined,
};

/** Stands between the gateway and a server, and does what it is told. */
export class FaultyRelay {
  fault: Fault | undefined;
  readonly #server = createServer();

  /** @param backend port of the server. */
  static async start(backend: number): Promise<FaultyRelay> {
    const relay = new FaultyRelay();
    relay.#server.on('request', (request, response) => {
      void sendRequest(backend, { path: request.url ?? '/' }).then(({ status, contentType, body }) => {
        if (relay.fault) relay.fault(body, response);
        else response.writeHead(status, { 'content-type': contentType }).end(body);
      });
    });
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  stop(): Promise<void> {
    this.#server.closeAllConnections();
    return new Promise((resolve) =>
      this.#server.close(() => {
        resolve();
      }),
    );
  }
}
