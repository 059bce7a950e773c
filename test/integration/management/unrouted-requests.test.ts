import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { expect } from 'chai';

import type { TricksterQuery } from '../../../src/control-plane/apis/infra/trickster-query.js';
import type { ReplicaHistory } from '../../../src/operations/management/api/history.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';
import * as k8s from '../../support/manifests.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { once } from '../../support/until.js';

describe("a team's history of requests that no route matches", function () {
  this.timeout(60_000);
  const pages = createServer(({ url = '' }, response) =>
    response.writeHead(url.startsWith('/auth') ? 200 : 404).end(),
  );
  let gateway: TestGateway;

  before(() => once(pages.listen(0, '127.0.0.1'), 'listening'));
  after(() => {
    pages.close().closeAllConnections();
  });
  afterEach(() => gateway.stop());

  async function historyOf(namespace: string): Promise<string> {
    const query = { metadata: { namespace }, spec: { command: 'history' } } as TricksterQuery;
    return (await gateway.responder.start(query, new AbortController().signal))!(64 * 1024)!.body;
  }

  const hostsOf = async (namespace: string) =>
    (JSON.parse(await historyOf(namespace)) as [ReplicaHistory])[0].entries.map(({ host }) => host);

  async function sendTo(...hosts: readonly string[]): Promise<void> {
    for (const host of hosts)
      expect((await sendRequest(gateway.ports.http, { host, path: '/nowhere' })).status).to.equal(404);
  }

  for (const ingress of [{}, { default_backend_service: 'infra/pages' }])
    it(`has those of its Ingress's host, with ${JSON.stringify(ingress)}`, async () => {
      gateway = await startGateway({
        config: ingressConfig({ ingress }),
        objects: () => [
          k8s.ingressClass(),
          k8s.addressPool(),
          k8s.serviceAt('infra/pages', (pages.address() as AddressInfo).port),
          ...['shop', 'blog'].flatMap((team) => [
            k8s.manifest('Namespace', team, undefined, { creationTimestamp: '2020-01-01T00:00:00Z' }),
            k8s.service(`${team}/web`),
            k8s.ingress(`${team}/web`, {
              ingressClassName: 'nginx',
              rules: [k8s.ingressRule(`${team}.test`, 'web', '/web')],
            }),
          ]),
        ],
      });
      await sendTo('shop.test', 'blog.test', 'unknown.test');
      expect([await hostsOf('shop'), await hostsOf('blog')]).to.deep.equal([['shop.test'], ['blog.test']]);
      expect(await historyOf('shop')).not.to.match(/infra|pages|blog|"endpoint"/);
    });

  const site = (port: number, creationTimestamp: string, listener: object = {}) => [
    k8s.gatewayClass(),
    k8s.addressPool(),
    k8s.manifest('Namespace', 'shop', undefined, { creationTimestamp }),
    k8s.serviceAt('infra/pages', (pages.address() as AddressInfo).port),
    k8s.gateway('infra/gw', [
      { name: 'http', protocol: 'HTTP', port, allowedRoutes: { namespaces: { from: 'All' } }, ...listener },
    ]),
    k8s.httpRoute(
      'shop/web',
      { namespace: 'infra', name: 'gw' },
      [{ matches: [{ path: { value: '/web' } }] }],
      {
        hostnames: ['a.shop.test', 'b.shop.test', '*.shop.test'],
      },
    ),
  ];

  it("has those of its hostname behind a listener's filters, and none of its wildcard", async () => {
    const login = {
      type: 'ExternalAuth',
      externalAuth: { protocol: 'HTTP', backendRef: { name: 'pages', port: 80 }, http: { path: '/auth' } },
    };
    gateway = await startGateway({
      objects: ({ http }) => site(http, '2020-01-01T00:00:00Z', { filters: { requests: [login] } }),
    });
    await sendTo('a.shop.test', 'other.shop.test', 'unknown.test');
    expect(await hostsOf('shop')).to.deep.equal(['a.shop.test']);
    expect(await historyOf('shop')).not.to.contain('infra');
  });

  it('has none of an earlier namespace with the same name', async () => {
    gateway = await startGateway({ objects: ({ http }) => site(http, '2020-01-01T00:00:00Z') });
    await sendTo('a.shop.test');
    expect(await hostsOf('shop')).to.deep.equal(['a.shop.test']);
    await gateway.edit(site(gateway.ports.http, new Date().toISOString()));
    await sendTo('b.shop.test');
    expect(await hostsOf('shop')).to.deep.equal(['b.shop.test']);
  });
});
