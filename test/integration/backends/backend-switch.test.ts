import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import {
  createServer as createHttp2Server,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from 'node:http2';
import type { AddressInfo, Server } from 'node:net';

import { expect } from 'chai';

import {
  type Endpoint,
  gatewayOf,
  policyOf,
  requestSite,
  routeOf,
  serviceOf,
} from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const BACKENDS = {
  plain: {},
  h2c: { appProtocol: 'kubernetes.io/h2c' },
  balanced: { policy: { backends: { balancing: { algorithm: 'lc' } } } },
  cached: { cache: { handler: 'proxycache' } },
} as Readonly<Record<string, { appProtocol?: string; policy?: object; cache?: object }>>;
const authorization = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: {} };
const WAITS = {
  authorization: { filters: [{ type: 'ExternalAuth', externalAuth: authorization }] },
  retry: { retry: { attempts: 1, codes: [503], backoff: '1ms' } },
};
const CASES = Object.entries(WAITS).flatMap(([wait, rule]) =>
  Object.entries(BACKENDS).map(([backend, settings]) => ({ name: `${wait}-${backend}`, rule, ...settings })),
);

describe('a route changes its backend while a request waits', () => {
  const servers: Server[] = [];
  /** By path. Each sends the response that was held back. */
  const held = new Map<string, () => void>();
  let gateway: TestGateway;
  let port: number;

  /** The first call for a path gets `status` once the test releases it. */
  function holding(status: number) {
    return (
      { url = '' }: IncomingMessage | Http2ServerRequest,
      response: ServerResponse | Http2ServerResponse,
    ): void => {
      if (held.has(url)) {
        response.end('blue');
        return;
      }
      held.set(url, () => {
        response.statusCode = status;
        response.end();
      });
    };
  }

  async function listen(server: Server): Promise<Endpoint[]> {
    servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return [{ address: '127.0.0.1', port: (server.address() as AddressInfo).port }];
  }

  before(async () => {
    port = await freePort();
    const http1 = await listen(createServer(holding(503)));
    const http2 = await listen(createHttp2Server(holding(503)));
    const objects = [
      ...BASIC_OBJECTS,
      gatewayOf(port),
      ...serviceOf('auth', await listen(createServer(holding(200)))),
      ...serviceOf('green', await listen(createServer((_, response) => response.end('green')))),
      ...CASES.flatMap(({ name, rule, appProtocol, policy, cache }) => [
        ...serviceOf(name, appProtocol ? http2 : http1, appProtocol),
        routeOf(name, name, rule),
        ...(policy ? [policyOf('Service', name, policy)] : []),
        ...(cache ? [policyOf('HTTPRoute', name, cache, 'Cache')] : []),
      ]),
    ];
    gateway = await startGateway({ objects });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close();
  });

  for (const { name, rule } of CASES) {
    it(`${name}: the former backend serves it`, async () => {
      const path = `/${name}`;
      const waiting = requestSite({ port, name, path });
      await until(() => held.has(path));
      const [before, after] = [name, 'green'].map((service) => JSON.stringify(routeOf(name, service, rule)));
      await gateway.edit((objects) => objects.replace(before!, after!));
      // A request without a body would be collapsed with the waiting one.
      await until(async () => (await requestSite({ port, name, path, body: 'new' })).body === 'green');
      held.get(path)!();
      expect(await waiting).to.deep.equal({ status: 200, body: 'blue' });
    });
  }
});
