/** One server that stands in for every Service. Each Service has a loopback address of its own. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';

import { BACKEND_PORT, type Manifest, type Probe } from './scenario.js';

/** Only the presence of these headers is compared. */
const RANDOM_HEADERS = new Set(['x-request-id', 'traceparent', 'cdn-loop']);
const ETAG = '"1"';

export class Backends {
  /** The request in progress. */
  probe: Probe | undefined;
  readonly #services = new Map<string | undefined, string>();
  readonly #server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
    let bytes = 0;
    request.on('data', (chunk: Buffer) => (bytes += chunk.length));
    request.on('end', () => {
      const service = this.#services.get(request.socket.localAddress) ?? 'url';
      if (service === 'login') authorize(request, response);
      else if (service === 'prometheus') sendSeries(request, response);
      else
        this.#echo(
          `${service} ${request.method ?? ''} ${request.url ?? ''} ${bytes} bytes`,
          request,
          response,
        );
    });
  });

  async listen(): Promise<void> {
    await once(this.#server.listen(BACKEND_PORT, '0.0.0.0'), 'listening');
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  /** Returns the objects with this server as the only endpoint of each Service. */
  standInFor(objects: readonly Manifest[]): readonly Manifest[] {
    return objects.flatMap((object) => {
      if (object.kind !== 'Service') return object.kind === 'EndpointSlice' ? [] : object;
      const { size } = this.#services;
      const address = `127.1.${size >> 7}.${1 + (size & 127)}`;
      this.#services.set(address, object.metadata.name);
      const endpoint = { 'trickstercache.org/endpoint': `${address}:${BACKEND_PORT}` };
      const annotations = { ...object.metadata.annotations, ...endpoint };
      return { ...object, metadata: { ...object.metadata, annotations } };
    });
  }

  /** The body describes the request, so a cached response also shows whose request fetched it. */
  #echo(backend: string, request: IncomingMessage, response: ServerResponse): void {
    const { status = 200, headers = { 'cache-control': 'max-age=600' } } = this.probe?.backend ?? {};
    const { connection: _hopByHop, ...received } = request.headers;
    const seen = Object.entries(received).map(([name, value]) => [
      `backend.${name}`,
      RANDOM_HEADERS.has(name) ? 'present' : String(value),
    ]);
    const isUnchanged = status === 200 && request.headers['if-none-match'] === ETAG;
    response.writeHead(isUnchanged ? 304 : status, { etag: ETAG, 'cache-tag': 'page', ...headers });
    response.end(JSON.stringify({ backend, 'fetched-for': this.probe?.name, ...Object.fromEntries(seen) }));
  }
}

/** Requires credentials below /admin, so the result depends on the path and headers that earlier steps leave. */
function authorize({ url = '', headers }: IncomingMessage, response: ServerResponse): void {
  const [, caller = ''] = url.split(/[/?]/);
  if (headers['x-deny'] === caller) response.writeHead(403);
  else if (headers.authorization) response.writeHead(200, { 'x-user': 'ann', [`by-${caller}`]: 'yes' });
  else response.writeHead(url.includes('/admin') ? 401 : 200);
  response.end();
}

function sendSeries({ url = '' }: IncomingMessage, response: ServerResponse): void {
  const query = new URLSearchParams(url.split('?')[1]);
  const [start = 0, end = 0, step = 0] = ['start', 'end', 'step'].map((name) => Number(query.get(name)));
  const values = Array.from({ length: (end - start) / step + 1 }, (_, index) => [start + index * step, '1']);
  const data = { resultType: 'matrix', result: [{ metric: {}, values }] };
  response.setHeader('content-type', 'application/json').end(JSON.stringify({ status: 'success', data }));
}
