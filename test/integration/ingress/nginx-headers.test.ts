import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';

describe('header annotations of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(k8s.configMap('shop/headers', { 'X-Frame-Options': 'DENY', 'X-Price': '$5' }));
  const open = fixture.ingress('open', 'enable-cors: true');
  const some = fixture.ingress(
    'some',
    '{enable-cors: true, cors-allow-origin: "https://a.test, https://*.b.test:8443, b a d", cors-allow-methods: "GET, PUT", cors-expose-headers: X-Total, cors-max-age: 60}',
  );
  const custom = fixture.ingress('custom', '{custom-headers: shop/headers, proxy-buffer-size: 8k}');
  const lost = fixture.ingress('lost', 'custom-headers: other/headers');
  const tenant = fixture.ingress('tenant', '{upstream-vhost: $arg_t.$host, app-root: /$arg_t/start}', {
    paths: { '/page': 'Prefix' },
  });
  const literal = fixture.ingress('literal', 'app-root: /odata/$metadata');
  const mesh = fixture.ingress('mesh', 'upstream-vhost: $service_name.$namespace.svc.cluster.local');

  before(() => fixture.start());
  after(() => fixture.stop());

  const preflight = (origin: string) => ({
    method: 'OPTIONS',
    headers: { origin, 'access-control-request-method': 'PUT', 'access-control-request-headers': 'range' },
  });

  it('allow every origin with `*`, never by echoing it', async () => {
    const { headers } = await open.sendRequest('/', { headers: { origin: 'https://any.test' } });
    expect(headers['access-control-allow-origin']).to.equal('*');
    const response = await open.sendRequest('/', preflight('https://any.test'));
    expect([response.status, response.headers['access-control-max-age']]).to.deep.equal([204, '1728000']);
    expect(response.headers['access-control-allow-headers']).to.match(/Range,Authorization$/);
  });

  it('allow requests with credentials from some origins', async () => {
    const { headers } = await some.sendRequest('/', { headers: { origin: 'https://x.b.test:8443' } });
    expect(headers['access-control-allow-origin']).to.equal('https://x.b.test:8443');
    expect(headers['access-control-allow-credentials']).to.equal('true');
    expect(headers['access-control-expose-headers']).to.equal('X-Total');
    const response = await some.sendRequest('/', preflight('https://a.test'));
    expect(response.headers['access-control-allow-methods']).to.equal('GET, PUT');
    const other = await some.sendRequest('/', preflight('https://c.test'));
    expect(other.headers).not.to.have.property('access-control-allow-origin');
    expect(some.problems()).to.match(/"b a d"/);
  });

  it('add the response headers of a ConfigMap, and fail closed if it is missing', async () => {
    const { headers } = await custom.sendRequest();
    expect([headers['x-frame-options'], headers['x-price']]).to.deep.equal(['DENY', '$5']);
    expect((await lost.sendRequest()).status).to.equal(503);
    expect(custom.problems()).to.deep.equal([]);
  });

  it('set the Host header for the backend with upstream-vhost', async () => {
    await mesh.sendRequest();
    const [requests] = mesh.service.requests;
    expect(requests?.headers.host).to.equal('mesh.shop.svc.cluster.local');
    expect(requests?.headers['x-forwarded-host']).to.equal('mesh.test');
  });

  it('evaluate the variables of a request in upstream-vhost and app-root', async () => {
    expect((await literal.sendRequest()).headers.location).to.match(/\/odata\/\$metadata$/);
    await tenant.sendRequest('/page?t=blue');
    expect(tenant.service.requests.at(-1)?.headers.host).to.equal('blue.tenant.test');
    expect((await tenant.sendRequest('/?t=blue')).headers.location).to.equal('http://tenant.test/blue/start');
  });

  it('send backends the client address, whatever the client claims', async () => {
    await open.sendRequest('/', {
      headers: { 'x-real-ip': '192.0.2.1', 'x-scheme': 'https', 'x-request-id': 'given' },
    });
    const headers = open.service.requests.at(-1)?.headers ?? {};
    expect(headers['x-real-ip']).to.equal('127.0.0.1');
    expect(headers['x-scheme']).to.equal('http');
    expect(headers['x-forwarded-scheme']).to.equal('http');
    expect(headers['x-request-id']).to.equal('given');
    expect(headers['x-forwarded-port']).to.match(/^[0-9]+$/);
  });
});
