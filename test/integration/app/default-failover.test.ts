import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import type { Server } from 'node:net';
import type { Readable } from 'node:stream';

import { expect } from 'chai';

import {
  type Endpoint,
  gatewayOf,
  manifestsOf,
  requestSite,
  routeOf,
  serviceOf,
} from '../../support/app/endpoint-sites.js';
import { type StandaloneGateway, startStandalone } from '../../support/app/standalone-gateway.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { silentPort } from '../../support/silent-port.js';
import { until } from '../../support/until.js';

const PROTOCOLS = { http1: undefined, h2c: 'kubernetes.io/h2c' };
const SIZES = [70_000, 1_000_000];

describe('failover of a route without retries', () => {
  const servers: Server[] = [];
  let silent: Awaited<ReturnType<typeof silentPort>>;
  let gateway: StandaloneGateway;
  let port: number;

  const at = (podPort: number): Endpoint => ({ address: '127.0.0.1', port: podPort });

  async function listen(server: Server): Promise<Endpoint> {
    const endpoint = at(await freePort());
    servers.push(server);
    await once(server.listen(endpoint.port, endpoint.address), 'listening');
    return endpoint;
  }

  function countBytes(request: Readable, response: { end(text: string): unknown }): void {
    let bytes = 0;
    request
      .on('data', (chunk: Buffer) => (bytes += chunk.length))
      .on('end', () => response.end(String(bytes)));
  }

  /** One of two requests in a row begins at each of two endpoints. */
  async function sendTwice(name: string, bytes?: number): Promise<void> {
    for (let turn = 0; turn < 2; turn++) {
      const response = await requestSite({
        port,
        name,
        ...(bytes !== undefined && { body: 'x'.repeat(bytes) }),
      });
      expect(response).to.deep.equal({ status: 200, body: String(bytes ?? 0) });
    }
  }

  before(async () => {
    port = await freePort();
    silent = await silentPort();
    const good = await listen(createServer(countBytes));
    const goodHttp2 = await listen(createHttp2Server(countBytes));
    const refusing = at(await freePort());
    const site = (name: string, pods: Endpoint[], rule?: object, protocol?: string): object[] => [
      ...serviceOf(name, pods, protocol),
      routeOf(name, name, rule),
    ];
    const brief = { timeouts: { backendRequest: '2s' } };
    const objects = [
      ...BASIC_OBJECTS,
      gatewayOf(port),
      ...Object.entries(PROTOCOLS).flatMap(([name, protocol]) => {
        const pod = protocol ? goodHttp2 : good;
        return [
          ...SIZES.flatMap((bytes) => site(`${name}-${bytes}`, [refusing, pod], {}, protocol)),
          ...site(`${name}-silent`, [at(silent.port), pod], brief, protocol),
        ];
      }),
      ...site('reset', [await listen(createServer(({ socket }) => socket.resetAndDestroy())), good]),
      ...site('hang', [await listen(createServer(() => undefined)), good], brief),
    ];
    gateway = await startStandalone(manifestsOf(objects), { engine: { workers: 1 } });
  });

  after(async () => {
    await gateway.stop();
    await silent.close();
    for (const server of servers) server.close();
  });

  for (const name of Object.keys(PROTOCOLS)) {
    for (const bytes of SIZES)
      it(`takes a POST of ${bytes} bytes past a refusing ${name} endpoint`, () =>
        sendTwice(`${name}-${bytes}`, bytes));

    it(`takes a POST past an ${name} endpoint that ignores connections for longer than an attempt may take`, () =>
      sendTwice(`${name}-silent`, 1_000_000));
  }

  it('takes a GET past an endpoint that resets it', () => sendTwice('reset'));

  it('avoids a hanging endpoint although every client leaves before the deadline', async () => {
    let servedInARow = 0;
    await until(async () => {
      const { status } = await requestSite({ port, name: 'hang', patienceMs: 300 });
      servedInARow = status === 200 ? servedInARow + 1 : 0;
      return servedInARow === 4;
    });
  });
});
