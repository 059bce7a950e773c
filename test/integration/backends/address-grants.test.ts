import { expect } from 'chai';

import { gatewayOf, policyOf, routeOf } from '../../support/app/endpoint-sites.js';
import { BASIC_OBJECTS } from '../../support/basic-objects.js';
import * as k8s from '../../support/manifests.js';
import { Backend } from '../../support/policy-fields/backend.js';
import { sendRequest } from '../../support/send-request.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';

const X_GROUP = 'gateway.networking.x-k8s.io';

describe('a host that resolves into another namespace', function () {
  this.timeout(60_000);
  let backend: Backend;
  let gateway: TestGateway | undefined;

  const podIn = (namespace: string, port = backend.port): object[] => [
    k8s.service(`${namespace}/ledger`),
    {
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { namespace, name: 'ledger', labels: { 'kubernetes.io/service-name': 'ledger' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port }],
      endpoints: [{ addresses: ['127.0.0.1'], targetRef: { kind: 'Pod', name: 'ledger-0' } }],
    },
  ];
  const grantFrom = (group: string, kind: string, name = 'ledger'): object =>
    k8s.manifest('ReferenceGrant', `bank/${kind.toLowerCase()}`, {
      from: [{ group, kind, namespace: 'shop' }],
      to: [{ group: '', kind: 'Service', name }],
    });
  const objectsOf = (port: number, more: readonly object[]): object[] => [
    ...BASIC_OBJECTS,
    gatewayOf(port),
    k8s.serviceAt('shop/app', backend.port),
    {
      apiVersion: `${X_GROUP}/v1alpha1`,
      kind: 'XBackend',
      metadata: { namespace: 'shop', name: 'outside' },
      spec: {
        type: 'ExternalHostname',
        externalHostname: { hostname: 'localhost' },
        port: { number: backend.port },
      },
    },
    routeOf('backend', 'app', { backendRefs: [{ group: X_GROUP, kind: 'XBackend', name: 'outside' }] }),
    routeOf('policy', 'app'),
    policyOf('HTTPRoute', 'policy', {
      authentication: { service: { url: `http://127.0.0.1:${backend.port}/` } },
    }),
    ...more,
  ];
  const serve = async (more: readonly object[]): Promise<void> => {
    gateway = await startGateway({ objects: ({ http }) => objectsOf(http, more) });
  };
  const statuses = (): Promise<number[]> =>
    Promise.all(
      ['backend.test', 'policy.test'].map(
        async (host) => (await sendRequest(gateway!.ports, { host, path: '/' })).status,
      ),
    );

  before(async () => {
    backend = await Backend.start((_, response) => response.setHeader('connection', 'close').end());
  });
  afterEach(() => gateway?.stop());
  after(() => {
    backend.stop();
  });

  it('is served if the address belongs to no namespace, and no longer once it does', async () => {
    await serve([]);
    expect(await statuses()).to.deep.equal([200, 200]);
    await gateway!.edit([...objectsOf(gateway!.ports.http, podIn('bank')), routeOf('other', 'app')]);
    await until(async () => (await statuses()).every((status) => status === 503));
  });

  it('is served on a port that the endpoint does not list, as on a node with an exporter', async () => {
    await serve(podIn('bank', 9100));
    expect(await statuses()).to.deep.equal([200, 200]);
  });

  it('is served if the own namespace has the address too', async () => {
    await serve([...podIn('bank'), ...podIn('shop')]);
    expect(await statuses()).to.deep.equal([200, 200]);
  });

  it('needs a grant from its own kind to that Service', async () => {
    await serve([
      ...podIn('bank'),
      grantFrom(X_GROUP, 'XBackend'),
      grantFrom('trickstercache.org', 'TricksterTrafficPolicy', 'other'),
    ]);
    expect(await statuses()).to.deep.equal([200, 503]);
    await gateway!.edit([
      ...objectsOf(gateway!.ports.http, [
        ...podIn('bank'),
        grantFrom('trickstercache.org', 'TricksterTrafficPolicy'),
      ]),
      routeOf('other', 'app'),
    ]);
    await until(async () => (await statuses()).join() === '503,200');
  });
});
