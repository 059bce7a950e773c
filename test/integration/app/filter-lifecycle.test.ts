import { expect } from 'chai';

import { FixtureService } from '../../support/ingress/fixture-service.js';
import * as k8s from '../../support/manifests.js';
import { startGateway, type TestGateway } from '../../support/start-gateway.js';
import { until } from '../../support/until.js';
import { ingressConfig } from '../../support/ingress/ingress-config.js';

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
    return k8s.yamlOf([
      serviceObject,
      k8s.addressPool('pool'),
      k8s.ingressClass(),
      k8s.ingress('shop/web', { defaultBackend: backend }),
      k8s.configMap('shop/web', { 'filter.ts': source }),
      k8s.secret('shop/web', { key }),
      k8s.manifest('TricksterFilter', 'shop/web', { sourceFrom: { name: 'web' }, secrets }),
      k8s.manifest('TricksterTrafficPolicy', 'shop/web', { targetRefs, filters: [{ name: 'web' }] }),
      k8s.manifest('TricksterCachePolicy', 'shop/web', { targetRefs, handler: 'proxycache' }),
    ]);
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
