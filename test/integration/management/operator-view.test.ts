import { createServer, type Server } from 'node:http';
import { connect as connectHttp2, type IncomingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';

import { expect } from 'chai';

import { cacheCommand } from '../../../src/tools/cli/cache-command.js';
import { explainCommand } from '../../../src/tools/cli/explain-command.js';
import { statusCommand } from '../../../src/tools/cli/status-command.js';
import { tailCommand, type TailOptions } from '../../../src/tools/cli/tail-command.js';
import { BASICS } from '../../support/basic-objects.js';
import { freePort } from '../../support/free-port.js';
import { sendRequest } from '../../support/send-request.js';
import { MANAGEMENT_TOKEN, startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const PORT_NAMES = ['http', 'tcp', 'origin', 'late', 'closed'] as const;
type Ports = Record<(typeof PORT_NAMES)[number], number>;

const object = (apiVersion: string, kind: string, name: string, spec: string): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}, namespace: shop}\nspec: ${spec}\n`;
const service = (name: string, ...ports: readonly number[]): string =>
  object('v1', 'Service', name, '{ports: [{name: http, port: 80}]}') +
  ports
    .map(
      (port) =>
        `---\n{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: ${name}-${port}, namespace: shop, labels: {kubernetes.io/service-name: ${name}}}, addressType: IPv4, ports: [{name: http, port: ${port}}], endpoints: [{addresses: [127.0.0.1]}]}\n`,
    )
    .join('');
const route = (name: string, backend = name, more = ''): string =>
  object(
    'gateway.networking.k8s.io/v1',
    'HTTPRoute',
    name,
    `{parentRefs: [{name: gw}], rules: [{name: main, matches: [{path: {value: /${name}}}], backendRefs: [{name: ${backend}, port: 80}]${more}}]}`,
  );
const policy = (kind: string, name: string, target: string, spec: string): string =>
  object('trickstercache.org/v1alpha1', kind, name, `{targetRefs: [${target}], ${spec}}`);

const objectsOn = ({ http, tcp, origin, late, closed }: Ports): string =>
  [
    BASICS,
    object(
      'gateway.networking.k8s.io/v1',
      'Gateway',
      'gw',
      `{gatewayClassName: trickster, listeners: [{name: http, port: ${http}, protocol: HTTP}, {name: tcp, port: ${tcp}, protocol: TCP}]}`,
    ),
    ...['web', 'late', 'half', 'empty', 'absent'].map((name) => route(name)),
    route('slow', 'slow', ', timeouts: {request: 50ms}'),
    route('guarded', 'web'),
    route('misspelled', 'web'),
    object(
      'gateway.networking.k8s.io/v1',
      'HTTPRoute',
      'secret',
      '{parentRefs: [{name: gw}], rules: [{matches: [{path: {value: /secret}, headers: [{name: x-key, value: s3cret}]}], backendRefs: [{name: web, port: 80}]}]}',
    ),
    object(
      'gateway.networking.k8s.io/v1',
      'TCPRoute',
      'db',
      '{parentRefs: [{name: gw, sectionName: tcp}], rules: [{backendRefs: [{name: db, port: 80}]}]}',
    ),
    service('web', origin) +
      service('slow', origin) +
      service('late', late) +
      service('half', origin, closed) +
      service('empty') +
      service('db', closed),
    policy(
      'TricksterCachePolicy',
      'a-pages',
      '{kind: HTTPRoute, name: web, sectionName: main}',
      'handler: proxycache',
    ),
    policy(
      'TricksterCachePolicy',
      'b-loser',
      '{kind: HTTPRoute, name: web, sectionName: main}',
      'handler: proxy',
    ),
    policy(
      'TricksterTrafficPolicy',
      'office',
      '{kind: HTTPRoute, name: guarded}',
      'ipACL: {allow: [192.0.2.0/24]}',
    ),
    policy(
      'TricksterTrafficPolicy',
      'typo',
      '{kind: HTTPRoute, name: misspelled}',
      'rateLimits: [{limit: 1, windw: 1s}]',
    ),
  ].join('');

describe('what an operator sees of a running gateway', function () {
  this.timeout(60_000);
  let ports: Ports;
  let gateway: TestGateway;
  const servers: Server[] = [];

  async function startOrigin(port: number): Promise<void> {
    const server = createServer(({ url = '' }, response) => {
      if (url.startsWith('/slow')) return;
      response
        .writeHead(url.includes('error') ? 500 : 200, {
          'cache-control': url.includes('private') ? 'private' : 'max-age=60',
        })
        .end('0123456789');
    });
    servers.push(server);
    await once(server.listen(port, '127.0.0.1'), 'listening');
  }

  const send = (port: number | string, path: string, headers = {}) =>
    sendRequest(Number(port), { path, headers });
  const request = (path: string, headers = {}) => send(ports.http, path, headers);
  const manage = (path: string, headers = {}) =>
    send(new URL(gateway.mgmt).port, `/trickster/${path}`, headers);
  const status = (kind?: string): Promise<string> => statusCommand(kind, gateway);
  const explain = (path: string): Promise<string> =>
    explainCommand([`http://127.0.0.1:${ports.http}${path}`], gateway);

  before(async () => {
    ports = { http: 0, tcp: 0, origin: 0, late: 0, closed: 0 };
    for (const name of PORT_NAMES) ports[name] = await freePort();
    await startOrigin(ports.origin);
    const caches = { default: { provider: 'redis', redis: { endpoint: `127.0.0.1:${ports.closed}` } } };
    gateway = await startGateway({ objects: objectsOn(ports), config: { engine: { workers: 2 }, caches } });
  });

  after(async () => {
    await gateway.stop();
    for (const server of servers) server.close().closeAllConnections();
  });

  describe('status and explain', () => {
    it('show a backend that refuses connections, until it responds again', async () => {
      expect(await status()).not.to.include('BAD Service shop/late');
      await request('/late');
      await until(async () => (await status()).includes('BAD Service shop/late:80'));
      expect(await status('HTTPRoute'))
        .to.include(`The only endpoint is failing. Last error from 127.0.0.1:${ports.late}: `)
        .and.include(
          'BAD HTTPRoute shop/late on Gateway gw\n      Its backend Service shop/late:80 is unhealthy.',
        );
      expect(await explain('/late')).to.match(/127\.0\.0\.1:\d+ failing \(.*refused/i);
      await startOrigin(ports.late);
      await request('/late');
      await until(async () => (await status()).includes('ok  HTTPRoute shop/late'));
    });

    it('show a failing endpoint that failover hides from clients', async () => {
      for (let i = 0; i < 6; i++) expect((await request('/half')).status).to.equal(200);
      await until(async () =>
        (await status()).includes('WARN Service shop/half:80\n      1 of 2 endpoints is failing'),
      );
    });

    it('show the failing backend of a TCPRoute', async () => {
      await new Promise((resolve) =>
        connect(ports.tcp, '127.0.0.1').on('error', resolve).on('close', resolve).resume(),
      );
      await until(async () => (await status()).includes('BAD TCPRoute shop/db'));
      expect((await manage('routes?id=TCPRoute/shop/db')).body).to.include('"state":"failing"');
    });

    it('show a Service without endpoints, a missing Service and an unreachable Redis, each with a fix', async () => {
      await until(async () => (await status()).includes('BAD Cache default, redis tier'));
      expect(await status())
        .to.match(/BAD Service shop\/empty:80\n.*no ready endpoints.\n +Fix: /)
        .and.match(/BAD HTTPRoute shop\/absent.*\n.*BackendNotFound.*\n +Fix: Create the Service/);
      expect(await cacheCommand(undefined, { mgmt: gateway.mgmt, most: '5' })).to.match(
        /default\/redis {2}DOWN: /,
      );
    });

    it('show a route that an invalid policy has closed', async () => {
      expect((await request('/misspelled')).status).to.equal(500);
      expect(await status()).to.include('BAD HTTPRoute shop/misspelled');
      expect(await explain('/misspelled')).to.include('Responds with 500');
    });

    it('name the policies in force, and no internal keys', async () => {
      const explained = await explain('/web');
      expect(explained)
        .to.include('TricksterCachePolicy shop/a-pages (on the rule)')
        .and.include('cached: true');
      expect(explained).not.to.match(/b-loser|@Gateway|tcp\//);
      expect(await explain('/guarded')).to.include('TricksterTrafficPolicy shop/office (on the route)');
      expect(await explain('/nothing')).to.include('so it gets 404');
    });

    it('never show the value of a header match', async () => {
      const pages = await Promise.all(
        ['routes', 'routes?id=HTTPRoute/shop/secret', 'overview'].map((path) => manage(path)),
      );
      expect(pages.map(({ body }) => body).join())
        .to.include('[header x-key]')
        .and.not.include('s3cret');
    });
  });

  describe('Proxy-Status', () => {
    const cases = [
      ['/nothing', 404, 'destination_not_found'],
      ['/guarded', 403, 'http_request_denied'],
      ['/absent', 500, 'proxy_configuration_error'],
      ['/empty', 503, 'destination_unavailable'],
      ['/slow', 504, 'http_response_timeout'],
      ['/%zz', 400, 'http_request_error'],
    ] as const;
    for (const [path, code, error] of cases) {
      it(`of a ${code} for ${path} is ${error}`, async () => {
        const response = await request(path);
        expect([response.status, response.headers['proxy-status']]).to.deep.equal([
          code,
          `trickster-gateway; error=${error}`,
        ]);
      });
    }

    it('is absent from the errors of a backend', async () => {
      const response = await request('/web/error');
      expect([response.status, response.headers['proxy-status']]).to.deep.equal([500, undefined]);
    });

    it('is sent over HTTP/2', async () => {
      const session = connectHttp2(`http://127.0.0.1:${ports.http}`);
      const [headers] = (await once(session.request({ ':path': '/empty' }).resume(), 'response')) as [
        IncomingHttpHeaders,
      ];
      session.destroy();
      expect(headers['proxy-status']).to.equal('trickster-gateway; error=destination_unavailable');
    });
  });

  describe('cache', () => {
    it('gives the reasons for misses in all workers, with their remedies', async () => {
      for (let i = 0; i < 6; i++) await request('/web/private?session=abc');
      expect(await cacheCommand(undefined, { mgmt: gateway.mgmt, most: '5' })).to.match(
        / 6 {2}private: The response has/,
      );
      expect(Buffer.from((await manage('cache')).body, 'latin1').toString())
        .to.include('/web/private?session=…')
        .and.not.include('abc');
    });
  });

  describe('tail', () => {
    /** Sends the requests once the stream is open, and resolves with the first line. */
    async function firstLine(
      filter: Partial<TailOptions>,
      requests: () => Promise<unknown>,
    ): Promise<string> {
      const lines: string[] = [];
      const tail = tailCommand(
        { mgmt: gateway.mgmt, ...filter },
        { print: (line) => lines.push(line) < 0, warn: () => undefined },
      );
      await until(async () => (await requests(), lines.length > 0), 50);
      await tail;
      return lines[0] ?? '';
    }

    it('shows rule, endpoint and cache result, but no credentials', async () => {
      let count = 0;
      const line = await firstLine({ route: 'shop/web' }, async () => {
        await request('/empty');
        await request(`/web/a;jsessionid=hidden?token=hidden${count++}&hidden`, {
          cookie: 'a=hidden',
          authorization: 'Bearer hidden',
        });
      });
      expect(line).to.include(
        `/web/a;jsessionid=…?token=…&…  route=HTTPRoute/shop/web rule=main backend=Service/shop/web/80 endpoint=127.0.0.1:${ports.origin}`,
      );
      expect(line)
        .to.match(/ 200 +[\d.]+m?s (kmiss|proxy-only) GET /)
        .and.not.include('hidden');
    });

    it('filters by host and status', async () => {
      const line = await firstLine({ host: 'B.test', status: ['5xx'], output: 'json' }, async () => {
        await request('/empty', { host: 'a.test' });
        await request('/web', { host: 'b.test' });
        await request('/absent', { host: 'b.test:80' });
      });
      expect(JSON.parse(line)).to.include({ status: 500, path: '/absent' });
    });

    it('rejects an invalid filter as a usage error', async () => {
      for (const filter of [
        { status: ['6xx'] },
        { path: '/a?b' },
        { client: 'x' },
        { slowerThan: '5' },
        { header: ['Cookie:a=b'] },
        { route: 'shop/' },
        { route: 'Pod/a/b' },
        { host: 'a b' },
      ]) {
        const error: unknown = await tailCommand(
          { mgmt: gateway.mgmt, ...filter },
          { print: () => false, warn: () => undefined },
        ).catch((each: unknown) => each);
        expect(error, JSON.stringify(filter)).to.have.property('code', 'ERR_USAGE');
      }
    });
  });

  describe('everything but the probes and the static files', () => {
    const callers = [
      { host: 'rebound.example' },
      { host: 'localhost.rebound.example' },
      { host: '127.0.0.1.rebound.example:8484' },
      { 'x-forwarded-for': '192.0.2.1' },
      { 'sec-fetch-site': 'cross-site', 'sec-fetch-dest': 'image' },
      { host: 'rebound.example', authorization: 'Bearer wrong' },
    ];
    before(() => request('/web/cached-page'));

    for (const headers of callers) {
      it(`is withheld from a caller with ${JSON.stringify(headers)}`, async () => {
        const paths = (await manage('unknown')).body.match(/(?<=\/trickster\/)\S+/g) ?? [];
        const reads = paths.filter((path) => !/^(purge|dashboard)/.test(path));
        expect(reads).to.include.members(['config', 'status', 'routes', 'cache', 'tail']);
        for (const path of [...reads, 'dashboard/icon.svg']) {
          const isPublic = /^(ping|ready|dashboard)/.test(path);
          expect((await manage(path, headers)).status === 401, path).to.equal(!isPublic);
        }
      });
    }

    it('is served to localhost, and elsewhere with the token', async () => {
      for (const headers of [
        { host: 'localhost:1234' },
        { host: 'gateway.example', authorization: `Bearer ${MANAGEMENT_TOKEN}` },
      ])
        expect((await manage('cache', headers)).body).to.include('/web/cached-page');
    });
  });
});
