import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { connect, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';

import {
  type Endpoint,
  gatewayOf,
  policyOf,
  requestSite,
  routeOf,
  serviceOf,
  type SiteRequest,
} from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { silentPort } from '../../support/silent-port.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const ROUTES = Array.from({ length: 10 }, (_, index) => `budget-${index}`);

describe('verdicts on endpoints, with two workers', () => {
  const servers: Server[] = [];
  const seen = { failed: 0, probes: 0, sick: 0, swallowed: 0, hosts: new Set<string | undefined>() };
  /** The relayed connections to the HTTP/2 backend. */
  const links: Socket[] = [];
  let silent: Awaited<ReturnType<typeof silentPort>>;
  let gateway: TestGateway;
  let port: number;

  async function listen(server: Server, address = '127.0.0.1'): Promise<Endpoint> {
    const endpoint = { address, port: await freePort(address) };
    servers.push(server);
    await once(server.listen(endpoint.port, address), 'listening');
    return endpoint;
  }

  const pod = (respond: (request: IncomingMessage, response: ServerResponse) => unknown, address?: string) =>
    listen(
      createServer((request, response) => void respond(request, response)),
      address,
    );
  const send = (name: string, options: Partial<SiteRequest> = {}) =>
    requestSite({ port, name, ...options, headers: { connection: 'close' } });

  async function isOut(name: string): Promise<boolean> {
    const metrics = await (await fetch(`${gateway.metrics}/metrics`)).text();
    return new RegExp(`^trickster_alb_member_available\\{backend="Service/shop/${name}/.* 0$`, 'm').test(
      metrics,
    );
  }

  async function healthObjects(): Promise<object[]> {
    const healthy = await pod((request, response) => {
      if (request.url === '/health') seen.hosts.add(request.headers.host);
      response.end(request.headers['x-edited'] ?? '');
    }, '::1');
    // Its first check fails, and the later ones hang, so only the first can have taken it out.
    const sick = await pod((request, response) => {
      if (request.url !== '/health') response.end(String(++seen.sick));
      else if (seen.probes++ === 0) response.writeHead(500).end();
    }, '::1');
    const healthCheck = { http: { path: '/health' }, interval: '60s', timeout: '50s' };
    const filters = [
      {
        type: 'RequestHeaderModifier',
        requestHeaderModifier: { set: [{ name: 'x-edited', value: 'before' }] },
      },
    ];
    return [
      ...serviceOf('checked', [healthy, sick]),
      routeOf('checked', 'checked', { filters }),
      policyOf('Service', 'checked', { backends: { healthCheck, connectTimeout: '7s' } }),
    ];
  }

  async function budgetObjects(): Promise<object[]> {
    const failing = await pod((_request, response) => response.writeHead(503).end(String(++seen.failed)));
    const retryConstraint = {
      budget: { percent: 20, interval: '1h' },
      minRetryRate: { count: 5, interval: '1h' },
    };
    return [
      ...serviceOf('budget', [failing]),
      ...ROUTES.map((name) =>
        routeOf(name, 'budget', { retry: { attempts: 3, codes: [503], backoff: '1ms' } }),
      ),
      k8s.manifest('XBackendTrafficPolicy gateway.networking.x-k8s.io/v1alpha1', 'shop/budget', {
        targetRefs: [{ group: '', kind: 'Service', name: 'budget' }],
        retryConstraint,
      }),
    ];
  }

  async function http2Objects(): Promise<object[]> {
    const backend = await listen(createHttp2Server((_request, response) => response.end('ok')));
    const relay = createTcpServer((client) => {
      const upstream = connect(backend.port, backend.address);
      links.push(client, upstream);
      client
        .on('error', () => undefined)
        .pipe(upstream.on('error', () => undefined))
        .pipe(client);
    });
    return [...serviceOf('http2', [await listen(relay)], 'kubernetes.io/h2c'), routeOf('http2')];
  }

  async function invalidResponseObjects(): Promise<object[]> {
    const pods = ['a', 'b', 'c', 'd'].map((name) =>
      pod((request, response) => {
        if (request.method === 'POST') response.end(name);
        else request.socket.end('HTTP/1.1 200 OK\r\nBad Header: 1\r\n\r\n');
      }),
    );
    return [...serviceOf('invalid', await Promise.all(pods)), routeOf('invalid')];
  }

  before(async () => {
    port = await freePort();
    silent = await silentPort();
    const good = await pod((request, response) => response.end(request.headers['x-backend'] ?? ''));
    const hanging = await pod(() => undefined);
    const ejecting = (name: string, ejection: object, rule: object = {}): object[] => [
      ...serviceOf(name, [good, hanging]),
      routeOf(name, name, rule),
      policyOf('Service', name, { backends: { ejection: { consecutiveErrors: 2, ...ejection } } }),
    ];
    const backendRefs = [70, 30].map((weight) => ({
      name: 'twice',
      port: 80,
      weight,
      filters: [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { set: [{ name: 'x-backend', value: String(weight) }] },
        },
      ],
    }));
    const objects = [
      ...BASIC_OBJECTS,
      gatewayOf(port),
      ...ejecting('slow', { slowerThan: '50ms' }),
      ...ejecting('left', { slowerThan: '2s' }),
      ...ejecting('timeout', {}, { timeouts: { backendRequest: '2s' } }),
      ...serviceOf('vanished', [good, { address: '127.0.0.1', port: silent.port }]),
      routeOf('vanished', 'vanished', { timeouts: { request: '4s' } }),
      ...serviceOf('orders', [good, await pod(() => seen.swallowed++)]),
      routeOf('orders'),
      ...serviceOf('twice', [good]),
      routeOf('twice', 'twice', { backendRefs }),
      policyOf('HTTPRoute', 'twice', { backends: { balancing: { algorithm: 'hrw', key: 'uri' } } }),
      ...(await healthObjects()),
      ...(await budgetObjects()),
      ...(await http2Objects()),
      ...(await invalidResponseObjects()),
    ];
    gateway = await startGateway({ objects, config: { engine: { workers: 2 } } });
  });

  after(async () => {
    await gateway.stop();
    await silent.close();
    for (const link of links) link.destroy();
    for (const server of servers) server.close();
  });

  it('ejects a hanging endpoint when its deadline passes, whether the clients leave after or before it', async () => {
    const ejections = ['slow', 'left', 'timeout'].map((name) =>
      until(async () => {
        await send(name, { patienceMs: 300 });
        return isOut(name);
      }, 100),
    );
    await Promise.all(ejections);
  });

  it('serves POSTs beside an endpoint that ignores connections, within a timeout shorter than that to connect', async () => {
    const responses = await Promise.all(
      Array.from({ length: 6 }, () => send('vanished', { body: 'an order' })),
    );
    expect(responses.map(({ status }) => status)).to.deep.equal(Array(6).fill(200));
  });

  it('keeps POSTs spread although one URL gets an invalid response from every pod', async () => {
    for (let sent = 0; sent < 12; sent++) expect((await send('invalid')).status).to.equal(502);
    await sleep(150);
    const pods = new Set();
    for (let sent = 0; sent < 16; sent++) pods.add((await send('invalid', { body: 'an order' })).body);
    expect([...pods]).to.have.members(['a', 'b', 'c', 'd']);
  });

  it('loses two POSTs per worker to a hanging endpoint, although no timeout has passed', async () => {
    const startedAt = performance.now();
    let served = 0;
    for (let sent = 1; sent <= 16; sent++) {
      void send('orders', { body: 'an order' }).then(({ status }) => status === 200 && served++);
      const { swallowed } = seen;
      await until(() => served + seen.swallowed === sent);
      if (seen.swallowed > swallowed) await sleep(100);
    }
    const trials = 2 * Math.floor((performance.now() - startedAt) / 1_000);
    expect(seen.swallowed).to.be.within(2, 4 + trials);
  });

  it('replaces an HTTP/2 connection that has gone silent, although its clients leave early', async () => {
    // Connections are spread over the workers at random.
    await until(async () => (await send('http2')).status === 200 && links.length >= 4);
    for (const link of links) link.unpipe().pause();
    expect((await send('http2', { patienceMs: 300 })).status).to.equal(0);
    await until(async () => (await send('http2', { patienceMs: 300 })).status === 200, 5, 30_000);
  });

  it('shares a retry budget among all routes to a Service', async () => {
    for (let round = 0; round < 5; round++) await Promise.all(ROUTES.map((name) => send(name)));
    expect(seen.failed).to.be.within(50 + 5, 50 + 10);
  });

  it('keeps an unhealthy endpoint out through an edit of its policy, and probes IPv6 with a valid Host', async () => {
    await until(async () => seen.hosts.size > 0 && (await isOut('checked')));
    expect([...seen.hosts].join()).to.match(/^\[::1\]:\d+$/);
    await gateway.edit((objects) => objects.replace('"7s"', '"8s"').replace('"before"', '"after"'));
    await until(async () => (await send('checked')).body === 'after');
    await Promise.all(Array.from({ length: 10 }, () => send('checked')));
    expect(seen.sick).to.equal(0);
  });

  it('keeps the weights of a Service that is listed twice under consistent hashing', async () => {
    const responses = await Promise.all(
      Array.from({ length: 100 }, (_, key) => send('twice', { path: `/${key}` })),
    );
    expect(responses.filter(({ body }) => body === '30').length).to.be.within(15, 45);
  });
});
