import { once } from 'node:events';
import type { Server } from 'node:http';

import { createServer } from '../shared/util/process/node-http.js';

const PODS = ['cart-a', 'cart-b', 'cart-c'];
const MAX_POINTS = 11_000;

/** A Prometheus range query response with three synthetic series, regardless of the query. */
function demoSeries(parameters: URLSearchParams): string {
  const [start, end, step] = ['start', 'end', 'step'].map((name) => Number(parameters.get(name)));
  if (start === undefined || end === undefined || step === undefined || !(step > 0) || !(end >= start))
    return response('error', { errorType: 'bad_data', error: 'start, end and step must be seconds' });
  const points = Math.min(MAX_POINTS, Math.floor((end - start) / step) + 1);
  const result = PODS.map((pod, series) => ({
    metric: { __name__: 'requests', pod },
    values: Array.from({ length: points }, (_, index) => {
      const time = start + index * step;
      return [time, (50 + 20 * Math.sin(time / 600 + series)).toFixed(2)];
    }),
  }));
  return response('success', { data: { resultType: 'matrix', result } });
}

function response(status: string, rest: object): string {
  return JSON.stringify({ status, ...rest });
}

/**
 * A small origin for trying out the gateway. It echoes the request, and responds to range queries like
 * Prometheus. Responses below `/cached` are cacheable for a minute. It starts only if the configuration
 * enables it.
 */
export class DemoOrigin {
  readonly #servers: readonly Server[];

  private constructor(servers: readonly Server[]) {
    this.#servers = servers;
  }

  static async listen(address: string, ports: readonly number[]): Promise<DemoOrigin> {
    const servers = ports.map((port, index) =>
      createDemoServer(`demo-v${String(index + 1)}`).listen(port, address),
    );
    await Promise.all(servers.map((server) => once(server, 'listening')));
    return new DemoOrigin(servers);
  }

  async close(): Promise<void> {
    await Promise.all(
      this.#servers.map((server) => {
        server.closeAllConnections();
        return new Promise((resolve) => server.close(resolve));
      }),
    );
  }
}

function createDemoServer(name: string): Server {
  let served = 0;
  return createServer({ keepAliveTimeout: 120_000 }, (request, response) => {
    served += 1;
    const path = request.url ?? '/';
    request.resume();
    response.setHeader('content-type', 'application/json');
    if (path.startsWith('/api/v1/query_range?')) {
      response.end(demoSeries(new URLSearchParams(path.split('?')[1])));
      return;
    }
    if (path.startsWith('/cached')) response.setHeader('cache-control', 'max-age=60');
    response.end(
      `${JSON.stringify({ service: name, method: request.method, path, host: request.headers.host, served })}\n`,
    );
  });
}
