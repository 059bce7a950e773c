import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';

import { expect } from 'chai';

import { parseOptions } from '../../../src/options/parse-options.js';
import { tailCommand, type TailOptions } from '../../../src/tools/cli/tail-command.js';
import { BASIC, PASSWORD, passwordOf } from '../../support/access/access-fixture.js';
import { selfSigned } from '../../support/certificates.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest, type TestRequest } from '../../support/send-request.js';
import { type GatewayPorts, startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const TRACE = '0af7651916cd43dd8448eb211c80319c';
const FIELDS = {
  tenant: '%{X-Tenant}i',
  team: '%{namespace}x/%{route-name}x',
  tls: '%{ssl_protocol}x',
  type: '%{Content-Type}o',
  at: '%{time_iso8601}x',
};
const EXTERNAL_AUTH = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'web', port: 80 }, http: { path: '/check' } },
};

type Line = Readonly<Record<string, unknown>>;

describe('one ID follows a request', function () {
  this.timeout(60_000);
  let backend: Server;
  let fetches = 0;
  let checkedId: unknown;

  before(async () => {
    backend = createServer(({ headers, url = '' }, response) => {
      fetches++;
      const id = headers['x-request-id'];
      if (url.startsWith('/check')) checkedId = id;
      if (id !== undefined && !url.includes('silent')) response.setHeader('x-request-id', id);
      response.setHeader('content-type', 'text/plain');
      response.setHeader('etag', '"1"');
      if (url.startsWith('/cached')) response.setHeader('cache-control', 'max-age=600');
      setTimeout(() => response.end(url.startsWith('/cached') ? 'page' : id), url === '/slow' ? 1_100 : 0);
    }).listen(0, '127.0.0.1');
    await once(backend, 'listening');
  });

  after(() => backend.close());

  const site = ({ http, https }: GatewayPorts) => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.tlsSecret('shop/tls', selfSigned(['*.test'])),
    k8s.secret('shop/users', { ann: PASSWORD, bob: PASSWORD }),
    k8s.gateway('shop/gw', [
      { name: 'http', protocol: 'HTTP', port: http },
      { name: 'https', protocol: 'HTTPS', port: https, tls: { certificateRefs: [{ name: 'tls' }] } },
    ]),
    ...['web', 'staff'].map((name) =>
      k8s.manifest('HTTPRoute', `shop/${name}`, {
        parentRefs: [{ name: 'gw' }],
        hostnames: [`${name}.test`],
        rules: [k8s.ruleTo('web')],
      }),
    ),
    k8s.manifest('HTTPRoute', 'shop/checked', {
      parentRefs: [{ name: 'gw' }],
      hostnames: ['checked.test'],
      rules: [{ ...k8s.ruleTo('web'), filters: [EXTERNAL_AUTH] }],
    }),
    k8s.cachePolicy('shop/cache', 'web', { handler: 'proxycache' }),
    k8s.trafficPolicy('shop/login', 'staff', { authentication: { basic: BASIC } }),
    k8s.serviceAt('shop/web', (backend.address() as AddressInfo).port),
  ];

  describe('with the access log', () => {
    let gateway: TestGateway;
    const send = (request: TestRequest) => sendRequest(gateway.ports, { host: 'web.test', ...request });

    async function logged(requestId: unknown): Promise<Line> {
      const find = () =>
        gateway.child?.output.split('\n').find((line) => line.includes(`"requestId":"${String(requestId)}"`));
      await until(() => find()?.endsWith('}') === true);
      return JSON.parse(find() ?? '') as Line;
    }

    /** Repeats the requests until the filter has let one through. */
    async function firstTailed(
      filter: Partial<TailOptions>,
      requests: readonly TestRequest[],
    ): Promise<Line> {
      const lines: string[] = [];
      const output = { print: (line: string) => lines.push(line) < 0, warn: () => undefined };
      const tail = tailCommand({ mgmt: gateway.mgmt, output: 'json', ...filter }, output);
      await until(async () => {
        for (const request of requests) await send(request);
        return lines.length > 0;
      }, 50);
      await tail;
      return JSON.parse(lines[0] ?? '') as Line;
    }

    before(async () => {
      const config = {
        access_log: { enabled: true, fields: FIELDS },
        listeners: { default: { trusted_proxies: ['127.0.0.1'] } },
      };
      gateway = await startGateway({ objects: site, config, child: {} });
    });

    after(() => gateway.stop());

    it('gives the backend the ID that it logs', async () => {
      const { body, headers } = await send({ path: '/silent' });
      expect(body).to.match(/^[0-9a-f]{32}$/);
      expect(headers).to.not.have.property('x-request-id');
      expect(await logged(body))
        .to.have.property('backendMs')
        .that.is.above(0);
    });

    it("gives an HTTP authorization service the backend's ID", async () => {
      const { body } = await send({ host: 'checked.test' });
      expect(body).to.match(/^[0-9a-f]{32}$/);
      expect(checkedId).to.equal(body);
    });

    it("keeps a client's ID, and logs its trace, its UTF-8 and the further fields", async () => {
      const headers = {
        'x-request-id': 'own-id',
        traceparent: `00-${TRACE}-b7ad6b7169203331-01`,
        'user-agent': Buffer.from('Müller').toString('latin1'),
        'x-tenant': Buffer.from('"Zoë"').toString('latin1'),
      };
      expect((await send({ headers, isSecure: true })).body).to.equal('own-id');
      const line = await logged('own-id');
      expect(line).to.include({ traceId: TRACE, userAgent: 'Müller', tenant: '"Zoë"' });
      expect(line).to.include({ team: 'shop/web', tls: 'TLSv1.3', type: 'text/plain' });
      expect(line['at']).to.match(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\+00:00$/);
    });

    for (const [host, status] of [
      ['staff.test', 401],
      ['unknown.test', 404],
    ] as const)
      it(`puts the logged ID on its own ${status}`, async () => {
        const line = await logged((await send({ host })).headers['x-request-id']);
        expect(line).to.include({ status }).and.not.have.any.keys('backendMs', 'tenant', 'tls');
      });

    it('gives every hit and 304 its own ID, and keys nothing by it', async () => {
      const before = fetches;
      // A popular response gets a head that all clients share.
      for (let sent = 0; sent < 40; sent++) {
        const headers = { 'x-request-id': `id-${sent}`, ...(sent % 10 === 9 && { 'if-none-match': '"1"' }) };
        const response = await send({ path: '/cached', headers });
        expect(response.headers['x-request-id'] ?? (response.status === 304 && `id-${sent}`)).to.equal(
          `id-${sent}`,
        );
      }
      const { headers } = await send({ path: '/cached' });
      expect(await logged(headers['x-request-id'])).to.include({ cache: 'hit' });
      expect(fetches - before).to.equal(1);
    });

    const OTHER = { path: '/other', headers: { 'x-tenant': 'other' } };
    const asUser = (user: string) => ({ host: 'staff.test', path: `/${user}`, headers: passwordOf(user) });
    const cases: readonly (readonly [Partial<TailOptions>, wanted: TestRequest, other?: TestRequest])[] = [
      [{ path: '/api/é' }, { path: '/api/%C3%A9t%C3%A9' }],
      [{ client: '192.0.2.0/24' }, { path: '/near', headers: { 'x-forwarded-for': '192.0.2.7' } }],
      [{ user: 'bob' }, asUser('bob'), asUser('ann')],
      [{ header: ['X-Tenant: acme'] }, { path: '/acme', headers: { 'x-tenant': 'acme' } }],
      [{ id: 'wanted' }, { path: '/id', headers: { 'x-request-id': 'wanted' } }],
      [{ slowerThan: '1s', path: '/s' }, { path: '/slow' }],
      [{ status: ['429,5xx', '401'] }, { host: 'staff.test', path: '/refused' }],
    ];
    for (const [filter, wanted, other = OTHER] of cases)
      it(`tails by ${JSON.stringify(filter)}`, async () => {
        const line = await firstTailed(filter, [other, wanted]);
        expect(line['path']).to.equal(wanted.path);
        expect(await logged(line['requestId'])).to.include({ path: wanted.path });
      });
  });

  describe('without the access log', () => {
    let gateway: TestGateway;
    const send = (request: TestRequest) => sendRequest(gateway.ports, { host: 'web.test', ...request });
    before(async () => (gateway = await startGateway({ objects: site })));
    after(() => gateway.stop());

    it('assigns no ID', async () => {
      expect((await send({})).body).to.equal('');
      expect((await send({ host: 'unknown.test' })).headers).to.not.have.property('x-request-id');
    });

    it("does not show one client's echoed ID to another", async () => {
      const first = await send({ path: '/cached', headers: { 'x-request-id': 'first' } });
      const second = await send({ path: '/cached' });
      expect(first.headers['x-request-id']).to.equal('first');
      expect(second.headers['x-trickster-result']).to.include('status=hit');
      expect(second.headers).to.not.have.property('x-request-id');
    });
  });

  it('gives the span and the backend the same ID if only tracing is on', async () => {
    const config = {
      tracing: { out: { provider: 'stdout' } },
      kubernetes: { defaults: { tracing_name: 'out' } },
    };
    const gateway = await startGateway({ objects: site, config, child: {} });
    try {
      const { body } = await sendRequest(gateway.ports, { host: 'web.test' });
      expect(body).to.match(/^[0-9a-f]{32}$/);
      await until(() => gateway.child?.output.includes(`"request.id":"${body}"`) === true);
    } finally {
      await gateway.stop();
    }
  });

  it('refuses further fields with an unknown token, or with a name that is taken', () => {
    const parse = (fields: object) => () =>
      parseOptions(JSON.stringify({ access_log: { fields } }), 'config.yaml');
    expect(parse({ a: '%Z' })).to.throw(/access_log\.fields\.a: unknown access log token %Z/);
    expect(parse({ status: '%s' })).to.throw(/access_log\.fields\.status: is a member of every JSON line/);
  });

  it('refuses a tracer that cannot take the access log', () => {
    const parse = (otel: object) => () =>
      parseOptions(
        JSON.stringify({ access_log: { tracing_name: 'otel' }, tracing: { otel } }),
        'config.yaml',
      );
    expect(parse({ provider: 'otlp' })).not.to.throw();
    expect(parse({ provider: 'stdout' })).to.throw(/access_log\.tracing_name: must name .* provider: otlp/);
    expect(parse({ provider: 'otlp', endpoint: 'collector:4318/spans' })).to.throw(/ends in \/v1\/traces/);
  });
});
