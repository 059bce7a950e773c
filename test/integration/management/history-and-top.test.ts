import { hash } from 'node:crypto';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';

import { expect } from 'chai';

import type { TailEntry } from '../../../src/shared/ir/tail.js';
import { tailCommand, type TailOptions } from '../../../src/tools/cli/tail-command.js';
import { topCommand } from '../../../src/tools/cli/top-command.js';
import { freePort } from '../../support/free-port.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest, type TestRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once, until } from '../../support/until.js';

const PARENT = { namespace: 'infra', name: 'gw' };
const ANN = { authorization: `Basic ${btoa('ann:wonderland')}` };

describe('tail --since and top', function () {
  this.timeout(60_000);
  let canaryRequests = 0;
  const origin = createServer(({ url = '', headers }, response) => {
    const isFailed = headers['x-canary'] !== undefined && ++canaryRequests % 25 === 0;
    response.writeHead(isFailed ? 500 : url.includes('missing') ? 404 : 200, {
      'cache-control': 'max-age=60',
    });
    setTimeout(() => response.end('x'.repeat(1000)), url.includes('slow') ? 1_050 : 0);
  });
  let gateway: TestGateway;
  const tcp = { working: 0, failing: 0 };

  const send = (host: string, path: string, request?: TestRequest) =>
    sendRequest(gateway.ports.http, { host, path, ...request });

  async function tail(options: Partial<TailOptions>) {
    const [lines, notes]: [string[], string[]] = [[], []];
    await tailCommand(
      { mgmt: gateway.mgmt, since: '1h', ...options },
      { print: (line) => lines.push(line) > 0, warn: (line) => notes.push(line) },
    );
    return { lines, notes: notes.join('\n') };
  }

  const entries = async (options: Partial<TailOptions>) =>
    (await tail({ ...options, output: 'json' })).lines.map((line) => JSON.parse(line) as TailEntry);

  before(async () => {
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    const { port } = origin.address() as AddressInfo;
    Object.assign(tcp, { working: await freePort(), failing: await freePort() });
    const allowedRoutes = { namespaces: { from: 'All' } };
    const route = (id: string, host: string, path: string, rule: object) =>
      k8s.httpRoute(id, PARENT, [{ matches: [{ path: { value: path } }], ...rule }], { hostnames: [host] });
    const marked = {
      type: 'RequestHeaderModifier',
      requestHeaderModifier: { set: [{ name: 'x-canary', value: '1' }] },
    };
    gateway = await startGateway({
      config: {
        access_log: { fields: { tenant: '%{X-Tenant}i' } },
        kubernetes: { defaults: { cross_namespace_paths: true } },
      },
      objects: ({ http }) => [
        k8s.gatewayClass(),
        k8s.addressPool(),
        k8s.gateway('infra/gw', [
          { name: 'http', protocol: 'HTTP', port: http, allowedRoutes },
          ...Object.entries(tcp).map(([name, number]) => ({
            name,
            protocol: 'TCP',
            port: number,
            allowedRoutes,
          })),
        ]),
        ...['shop/web', 'shop/canary', 'blog/web'].map((id) => k8s.serviceAt(id, port)),
        k8s.service('shop/reports'),
        route('shop/web', 'shop.test', '/web', k8s.ruleTo('web')),
        route('shop/orders', 'shop.test', '/orders', k8s.ruleTo('reports')),
        route('shop/shared', 'shared.test', '/shop', k8s.ruleTo('web')),
        route('blog/shared', 'shared.test', '/blog', k8s.ruleTo('web')),
        k8s.httpRoute('blog/everywhere', PARENT, [
          { matches: [{ path: { value: '/feed' } }], ...k8s.ruleTo('web') },
        ]),
        route('shop/split', 'split.test', '/', {
          backendRefs: [
            { name: 'web', port: 80, weight: 3 },
            { name: 'canary', port: 80, weight: 1, filters: [marked] },
          ],
        }),
        route('blog/cached', 'blog.test', '/', k8s.ruleTo('web')),
        k8s.cachePolicy('blog/cached', 'cached', { handler: 'proxycache' }),
        k8s.secret('shop/users', { auth: `ann:{SHA}${hash('sha1', 'wonderland', 'base64')}` }),
        k8s.trafficPolicy('shop/login', 'orders', {
          authentication: { basic: { usersFrom: { name: 'users' } } },
        }),
        ...Object.entries({ working: 'web', failing: 'reports' }).map(([name, service]) =>
          k8s.manifest('TCPRoute', `shop/${name}`, {
            parentRefs: [{ ...PARENT, sectionName: name }],
            rules: [k8s.ruleTo(service)],
          }),
        ),
      ],
    });
  });

  after(async () => {
    await gateway.stop();
    origin.close().closeAllConnections();
  });

  it("finds a user's error at once, masked, with its backend and cause", async () => {
    await send('shop.test', '/orders?token=secret', { headers: { ...ANN, 'x-tenant': 'acme' } });
    await send('shop.test', '/orders');
    const { lines, notes } = await tail({ user: 'ann', status: ['5xx'] });
    expect(lines).to.have.length(1);
    expect(lines[0]).to.match(
      /^\d{4}-\S+Z 503 .* GET shop\.test\/orders\?token=… {2}user=ann route=HTTPRoute\/shop\/orders .*backend=Service\/shop\/reports\/80 .*cause=no-endpoint/,
    );
    expect(notes)
      .to.contain('Fix for no-endpoint')
      .and.to.match(/since \S+, when the gateway started/);
    expect(await entries({ header: ['X-Tenant:acme'] })).to.have.length(1);
    expect(await entries({ header: ['X-Tenant:other'] })).to.have.length(0);
    expect(JSON.stringify(await entries({ route: 'shop/orders' }))).not.to.match(
      /secret|acme|wonderland|YW5u/,
    );
  });

  it('keeps slow requests, and no fast and successful one', async () => {
    for (const path of ['/web/fast', '/web/slow']) await send('shop.test', path);
    expect((await entries({ route: 'shop/web' })).map(({ path }) => path)).to.deep.equal(['/web/slow']);
    expect(await entries({ route: 'shop/web', until: '30m' })).to.deep.equal([]);
  });

  it('gives a 404 without a route to the only namespace that serves its hostname', async () => {
    for (const host of ['shop.test', 'shared.test', 'unknown.test']) await send(host, '/nowhere');
    await send('unknown.test', '/feed/missing');
    expect(
      (await entries({ status: ['404'] })).map(({ host, path, namespace }) => [host + path, namespace]),
    ).to.have.deep.members([
      ['shop.test/nowhere', 'shop'],
      ['shared.test/nowhere', undefined],
      ['unknown.test/nowhere', undefined],
      ['unknown.test/feed/missing', 'blog'],
    ]);
  });

  it('refuses a time that it cannot read', async () => {
    for (const since of ['12', 'yesterday', '2027-01-09T10:40', '2026-13-01T10:40Z', '2999-01-01T00:00Z'])
      expect(await tail({ since }).catch((error: unknown) => error)).to.include({ code: 'ERR_USAGE' });
  });

  it('shows every connection live, and keeps those that failed', async () => {
    const lines: string[] = [];
    const notes: string[] = [];
    const following = tailCommand(
      { mgmt: gateway.mgmt, route: 'TCPRoute/shop/working' },
      { print: (line) => lines.push(line) < 0, warn: (line) => notes.push(line) },
    );
    await until(() => notes.length > 0);
    // The workers have the filter once they have responded to a later query.
    await tail({});
    const request = 'GET / HTTP/1.0\r\n\r\n';
    for (const port of Object.values(tcp)) {
      const socket = connect(port, '127.0.0.1')
        .on('error', () => undefined)
        .resume();
      socket.write(request);
      await until(() => socket.closed);
    }
    await following;
    expect(lines[0]).to.match(
      new RegExp(
        ` TCP - .*backend=Service/shop/web/80 .*received=${request.length} sent=1\\d{3} client=127.0.0.1`,
      ),
    );
    expect(await entries({ route: 'shop/working' })).to.deep.equal([]);
    expect(await entries({ route: 'shop/failing', status: ['5xx'] }))
      .to.have.length(1)
      .and.to.have.nested.property('0.cause', 'tcp-no-backend');
  });

  it('shows a canary with 4 % errors beside its stable version, and the hit ratio', async () => {
    for (let index = 0; index < 400; index++) await send('split.test', '/');
    for (let index = 0; index < 10; index++) await send('blog.test', '/');
    const text = await topCommand({ mgmt: gateway.mgmt, by: 'route', output: 'text' });
    const cells = text.split('\n').map((line) => line.trim().split(/ {2,}/));
    const at = cells.findIndex((row) => row.at(-1) === 'HTTPRoute shop/split');
    const share = (errors: number, requests: number) => `${Number(((100 * errors) / requests).toFixed(1))}%`;
    const errors = Math.floor(canaryRequests / 25);
    expect(cells.slice(at, at + 3).map((row) => [row[2], row.at(-1)])).to.deep.equal([
      [share(errors, 400), 'HTTPRoute shop/split'],
      [share(errors, canaryRequests), 'Service shop/canary:80'],
      ['0%', 'Service shop/web:80'],
    ]);
    const { seconds, rows } = JSON.parse(
      await topCommand({ mgmt: gateway.mgmt, by: 'backend', output: 'json' }),
    ) as {
      seconds: number;
      rows: { id: string; hitRatio: number; sentBytesPerSecond: number }[];
    };
    const blog = rows.find(({ id }) => id === 'Service/blog/web/80')!;
    expect(blog.hitRatio).to.be.closeTo(0.9, 1e-9);
    expect(blog.sentBytesPerSecond * seconds).to.be.within(9_999, 11_001);
  });
});
