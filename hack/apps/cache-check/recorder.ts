/** A proxy between the users and the application. It sees the requests of every kind of client. */
import { request as send } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { serveHttp } from '../support/http-server.js';
import type { TestRun } from '../support/test-run.js';
import type { Header } from '../support/visitor.js';
import { Sample } from './sample.js';

export interface RecordedRequest {
  readonly target: string;
  readonly headers: readonly Header[];
}

/**
 * Returns the port of the proxy. The response to a GET waits for `onGet`, which therefore finds the application in the
 * state that the user has found, with the user's session still valid. Event streams pass unrecorded.
 */
export function startRecorder(
  run: TestRun,
  backendPort: number,
  onGet: (request: RecordedRequest, response: Sample) => Promise<void>,
): Promise<number> {
  return serveHttp(run, (request, response) => {
    const { method, url: target = '/', rawHeaders, socket } = request;
    // Applications tell anonymous users apart by their addresses.
    const connection = {
      host: '127.0.0.1',
      port: backendPort,
      localAddress: socket.remoteAddress,
      agent: false,
    };
    // Node.js would send an empty chunked body, which WebDAV refuses.
    const isFramed =
      method === 'GET' || 'content-length' in request.headers || 'transfer-encoding' in request.headers;
    const lines = isFramed ? rawHeaders : [...rawHeaders, 'content-length', '0'];
    const forwarded = send({ ...connection, method, path: target, headers: lines }, (received) => {
      response.writeHead(received.statusCode ?? 502, received.rawHeaders);
      if (method !== 'GET' || received.headers['content-type']?.startsWith('text/event-stream')) {
        received.on('error', () => response.destroy()).pipe(response);
        return;
      }
      const headers = Object.entries(request.headers).map(([name, value]): Header => [name, String(value)]);
      buffer(received)
        .then(async (body) => {
          await onGet({ target, headers }, new Sample(received, body));
          response.end(body);
        })
        .catch(() => response.destroy());
    });
    response.once('close', () => forwarded.destroy());
    request.pipe(forwarded.on('error', () => response.destroy()));
  });
}
