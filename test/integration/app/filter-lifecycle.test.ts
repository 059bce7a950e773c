import { expect } from 'chai';
import { stringify } from 'yaml';

import { FixtureService } from '../../support/ingress/fixture-service.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

const OURS = 'trickstercache.org/v1alpha1';
const metadata = { name: 'web', namespace: 'shop' };
const targetRefs = [{ group: 'networking.k8s.io', kind: 'Ingress', name: 'web' }];

const sourceOf = (version: string): string => `export function onRequest({ url }: FilterRequest): void {
  if (url.pathname === '/fail') throw new Error('failed in ${version}');
}
export function onResponse({ headers }: FilterResponse): void {
  headers.set('x-version', '${version}' + secrets.key.length);
}`;

describe('a TricksterFilter on an Ingress', function () {
  this.timeout(120_000);
  let serial = 0;
  const service = new FixtureService('web', [
    (_request, response) => response.setHeader('cache-control', 'max-age=600').end(String(++serial)),
  ]);
  let serviceObject: object;
  let gateway: TestGateway;

  const manifests = (source: string, key: string): string => {
    const backend = { service: { name: 'web', port: { number: 80 } } };
    const secrets = { key: { name: 'web', key: 'key' } };
    return [
      serviceObject,
      {
        apiVersion: OURS,
        kind: 'AddressPool',
        metadata: { name: 'pool' },
        spec: { addresses: ['127.0.0.1'] },
      },
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'IngressClass',
        metadata: { name: 'nginx' },
        spec: { controller: 'k8s.io/ingress-nginx' },
      },
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'Ingress',
        metadata,
        spec: { ingressClassName: 'nginx', defaultBackend: backend },
      },
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'filter.ts': source } },
      { apiVersion: 'v1', kind: 'Secret', metadata, stringData: { key } },
      { apiVersion: OURS, kind: 'TricksterFilter', metadata, spec: { sourceFrom: { name: 'web' }, secrets } },
      {
        apiVersion: OURS,
        kind: 'TricksterTrafficPolicy',
        metadata,
        spec: { targetRefs, filters: [{ name: 'web' }] },
      },
      {
        apiVersion: OURS,
        kind: 'TricksterCachePolicy',
        metadata,
        spec: { targetRefs, handler: 'proxycache' },
      },
    ]
      .map((one) => stringify(one))
      .join('---\n');
  };
  const get = (path: string): Promise<Response> => fetch(`http://127.0.0.1:${gateway.ports.http}${path}`);
  const body = async (): Promise<string> => (await get('/')).text();
  const status = async (): Promise<string> => (await fetch(`${gateway.mgmt}/trickster/status`)).text();
  const change = async (version: string, key: string): Promise<void> => {
    await gateway.edit(manifests(sourceOf(version), key));
    expect((await get('/other')).headers.get('x-version')).to.equal(version + String(key.length));
  };

  before(async () => {
    serviceObject = await service.start();
    gateway = await startGateway({
      objects: manifests(sourceOf('a'), 'hunter2'),
      config: ingressConfig({ defaults: { filters: true } }),
    });
  });

  after(async () => {
    await gateway.stop();
    service.stop();
  });

  it('shows a failure with its line in the status, until the source changes', async () => {
    expect((await get('/fail')).status).to.equal(500);
    await until(async () => /line 2, column \d+: Error: failed in a/.test(await status()));
    await change('b', 'hunter2');
    await until(async () => !(await status()).includes('failed in a'));
  });

  it('gets no cached response of its earlier source or secret', async () => {
    const first = await body();
    expect(await body()).to.equal(first);
    await change('c', 'hunter2');
    const second = await body();
    await change('c', 'a longer key');
    expect(new Set([first, second, await body()]).size).to.equal(3);
  });

  it('fails closed while its source is invalid', async () => {
    await gateway.edit(manifests('export function (', 'hunter2'));
    expect((await get('/')).status).to.equal(500);
    await until(async () => (await status()).includes('filter.ts in ConfigMap shop/web: line 1, column 17'));
  });
});
