import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { createServer as createTcpServer } from 'node:net';

import type { Ports } from './manifests.js';

/** Hexadecimal text compresses to half, so the compressed form is large too. */
const LARGE = Buffer.from(randomBytes(4_000_000).toString('hex'));
const SERIES_BYTES = 55_000_000;
export const SERIES_RANGE = { start: 1_700_000_040, step: 60, points: 1_000 };

/** The backends of the hostile team. They live as long as the process. */
export async function startHostileBackends(ports: Ports): Promise<void> {
  const matrix = prometheusMatrix();
  const app = createServer({ maxHeaderSize: 100_000 }, (request, response) => {
    const { url = '' } = request;
    request.resume();
    if (url.startsWith('/api/v1/query_range')) respond(response, 'application/json', matrix);
    else if (url.startsWith('/large')) respond(response, 'text/plain', LARGE);
    else respond(response.setHeader('vary', 'Accept-Encoding'), 'text/plain', LARGE.subarray(0, 100));
  });
  const silent = createTcpServer({ pauseOnConnect: true }, (socket) => socket.on('error', () => undefined));
  await Promise.all([
    once(app.listen(ports.hostile, '127.0.0.1'), 'listening'),
    once(silent.listen({ port: ports.silent, host: '127.0.0.1', backlog: 4096 }), 'listening'),
  ]);
}

function respond(response: ServerResponse, type: string, body: Buffer): void {
  response
    .writeHead(200, { 'content-type': type, 'content-length': body.length, 'cache-control': 'max-age=600' })
    .end(body);
}

function prometheusMatrix(): Buffer {
  const { start, step, points } = SERIES_RANGE;
  const values = JSON.stringify(Array.from({ length: points }, (_, i) => [start + i * step, '0.123456789']));
  const series = Array.from(
    { length: Math.floor(SERIES_BYTES / values.length) },
    (_, i) => `{"metric":{"instance":"${i}"},"values":${values}}`,
  );
  return Buffer.from(`{"status":"success","data":{"resultType":"matrix","result":[${series.join()}]}}`);
}
