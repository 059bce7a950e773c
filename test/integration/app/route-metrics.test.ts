import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import { ingressConfig } from '../../support/ingress/ingress-config.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

describe('the metrics of routes and their backends', function () {
  this.timeout(60_000);
  const origin = createServer(({ url = '' }, response) => {
    if (url !== '/hang') response.writeHead(Number(url.slice(1)) || 200).end();
  });
  let gateway: TestGateway;

  const route = (name: string, weights: Record<string, number>, rule = {}) => {
    const backendRefs = Object.entries(weights).map(([name, weight]) => ({ name, port: 80, weight }));
    return k8s.httpRoute(`shop/${name}`, 'gw', [{ backendRefs, ...rule }], { hostnames: [`${name}.test`] });
  };
  const web = () => k8s.serviceAt('shop/web', (origin.address() as AddressInfo).port);
  const site = (port: number) => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.gateway('shop/gw', [{ name: 'http', protocol: 'HTTP', port }]),
    web(),
    k8s.service('shop/empty'),
    route('canary', { web: 4, empty: 1 }),
    route('missing', { web: 1, gone: 1 }),
    route('slow', { web: 1 }, { timeouts: { backendRequest: '50ms' } }),
    route('limited', { web: 1 }),
    k8s.trafficPolicy('shop/limit', 'limited', { rateLimits: [{ limit: 1, window: '1h' }] }),
  ];
  const ingressOf = (hosts: readonly string[]) => [
    k8s.addressPool(),
    web(),
    k8s.ingressClass(),
    k8s.ingress('shop/cart', { rules: hosts.map((host) => k8s.ingressRule(host, 'web')) }),
  ];

  before(async () => {
    await once(origin.listen(0, '127.0.0.1'), 'listening');
    gateway = await startGateway({
      objects: ({ http }) => site(http),
      config: ingressConfig({}),
    });
  });
  after(async () => {
    await gateway.stop();
    origin.close().closeAllConnections();
  });

  const send = async (host: string, paths: readonly string[]) => {
    for (const path of paths) await sendRequest(gateway.ports, { host, path });
  };
  /** A request is counted just after its response has been sent. */
  const expectCounts = async (object: string, expected: readonly string[]) => {
    const [kind, name] = object.split('/');
    const pattern = new RegExp(
      `^trickster_route_responses_total{route_namespace="shop",route_kind="${kind}",route_name="${name}",backend="(.*)",code="(.*)"} (.*)$`,
      'gm',
    );
    const read = async () => {
      const { body } = await sendRequest(gateway.ports.metrics, { path: '/metrics' });
      return Array.from(body.matchAll(pattern), (match) => match.slice(1).join(' ').trim()).sort();
    };
    await until(async () => String(await read()) === String(expected)).catch(() => undefined);
    expect(await read()).to.deep.equal(expected);
  };

  it('count the 503s of a canary without endpoints for that canary', async () => {
    await send('canary.test', Array<string>(100).fill('/'));
    await expectCounts('HTTPRoute/canary', ['Service/shop/empty/80 503 20', 'Service/shop/web/80 200 80']);
  });

  it('count the 500 of a missing Service and the 504 of a timeout for their backends', async () => {
    await send('missing.test', ['/', '/']);
    await send('slow.test', ['/hang']);
    await expectCounts('HTTPRoute/missing', ['Service/shop/gone/80 500 1', 'Service/shop/web/80 200 1']);
    await expectCounts('HTTPRoute/slow', ['Service/shop/web/80 504 1']);
  });

  it('tell a 429 of the gateway from a 404 of the backend', async () => {
    await send('limited.test', ['/404', '/']);
    await expectCounts('HTTPRoute/limited', ['429 1', 'Service/shop/web/80 404 1']);
  });

  it('name an Ingress, and keep its counts when it loses a host', async () => {
    await gateway.edit(ingressOf(['a.test', 'b.test']));
    for (const host of ['a.test', 'b.test']) await send(host, ['/']);
    await expectCounts('Ingress/cart', ['Service/shop/web/80 200 2']);
    await gateway.edit(ingressOf(['b.test']));
    await send('b.test', ['/']);
    await expectCounts('Ingress/cart', ['Service/shop/web/80 200 3']);
  });
});
