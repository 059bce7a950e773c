import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';
import * as k8s from '../../support/manifests.js';

describe('the ConfigMap of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(
    k8s.configMap('ingress-nginx/controller', {
      'whitelist-source-range': '10.0.0.0/8',
      'global-auth-url': 'http://auth.shop.svc.cluster.local/check',
      'proxy-redirect-from': 'http://inner.test',
      'proxy-redirect-to': 'https://outer.test',
      'add-headers': 'ingress-nginx/for-clients',
      'proxy-set-headers': 'ingress-nginx/for-backends',
      'hide-headers': 'X-Powered-By',
      'limit-req-status-code': '429',
      'proxy-add-original-uri-header': 'true',
      'location-snippet': 'more_set_headers "X-Snippet: all";\n',
    }),
    k8s.configMap('ingress-nginx/for-clients', { 'X-Frame-Options': 'DENY' }),
    k8s.configMap('ingress-nginx/for-backends', { 'X-Path': '$request_uri' }),
  );
  const service = fixture.service('open', (_request, response) => {
    response.writeHead(302, { location: 'http://inner.test/a', 'x-powered-by': 'magic' });
    response.end();
  });
  const open = fixture.ingress('open', '{whitelist-source-range: 127.0.0.1, enable-global-auth: false}', {
    service,
  });
  fixture.service('auth', (_request, response) => {
    response.writeHead(401).end();
  });
  const authenticated = fixture.ingress('authenticated', 'whitelist-source-range: 127.0.0.1');
  const limited = fixture.ingress(
    'limited',
    '{whitelist-source-range: 127.0.0.1, enable-global-auth: "False", limit-rpm: 1, limit-burst-multiplier: 1}',
  );
  const usual = fixture.ingress('usual', '');

  before(() =>
    fixture.start({ isMigrated: false, ingress: { nginx_configmap: 'ingress-nginx/controller' } }),
  );
  after(() => fixture.stop());

  it('applies where an Ingress has no annotation', async () => {
    expect((await usual.sendRequest()).status).to.equal(403);
    const { status, headers } = await open.sendRequest('/b?c=d');
    expect([status, headers.location]).to.deep.equal([302, 'https://outer.test/a']);
  });

  it('requires authentication everywhere, unless an Ingress opts out', async () => {
    expect((await authenticated.sendRequest()).status).to.equal(401);
  });

  it('sets the status for rate-limited clients', async () => {
    const statuses = [];
    for (let time = 0; time < 3; time += 1) statuses.push((await limited.sendRequest()).status);
    expect(statuses).to.deep.equal([200, 200, 429]);
  });

  it('sets and hides request and response headers', async () => {
    const { headers } = await open.sendRequest('/b?c=d');
    expect(headers).to.include({ 'x-frame-options': 'DENY', 'x-snippet': 'all' });
    expect(headers).not.to.have.property('x-powered-by');
    expect(open.service.requests.at(-1)?.headers).to.include({
      'x-path': '/b?c=d',
      'x-original-uri': '/b?c=d',
    });
    expect(open.problems()).to.deep.equal([]);
  });
});

describe('block-cidrs in the ConfigMap of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  fixture.add(
    k8s.configMap('ingress-nginx/controller', {
      'block-cidrs': '127.0.0.0/8',
      'http-snippet': 'map $uri $allow { default 1; } limit_req_zone $allow zone=a:1m rate=1r/s;',
    }),
  );
  const blocked = fixture.ingress('blocked', 'whitelist-source-range: 127.0.0.1');

  before(() =>
    fixture.start({ isMigrated: false, ingress: { nginx_configmap: 'ingress-nginx/controller' } }),
  );
  after(() => fixture.stop());

  it("denies a client even if an Ingress's allow list has its address", async () => {
    expect((await blocked.sendRequest()).status).to.equal(403);
    expect(blocked.problems()).to.deep.equal([]);
  });
});
