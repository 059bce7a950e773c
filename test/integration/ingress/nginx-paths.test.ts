import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';

describe('paths and redirects of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const captured = fixture.ingress('captured', '{rewrite-target: /$2, x-forwarded-prefix: $1}', {
    paths: { '/(api)(?:/|$)(.*)': 'ImplementationSpecific', '/': 'Prefix' },
  });
  const neighbour = fixture.ingress('neighbour', '', {
    host: 'captured.test',
    paths: { '/API/with/a/long/path': 'Exact' },
  });
  const toRoot = fixture.ingress('to-root', 'rewrite-target: /', {
    paths: { '/': 'Prefix', '/old': 'Prefix' },
  });
  const regex = fixture.ingress('regex', 'use-regex: true', {
    paths: { '/[a-z]+/\\d+$': 'ImplementationSpecific' },
  });
  const away = fixture.ingress('away', 'rewrite-target: https://new.test/$1', {
    paths: { '/old/(.*)': 'ImplementationSpecific' },
  });
  const permanent = fixture.ingress('permanent', 'permanent-redirect: https://new.test/shop');
  const request = fixture.ingress(
    'request',
    '{permanent-redirect: https://new.test$request_uri, permanent-redirect-code: 308}',
  );
  const temporal = fixture.ingress(
    'temporal',
    '{temporal-redirect: "http://new.test:81", permanent-redirect: https://other.test}',
  );
  const appRoot = fixture.ingress('app-root', 'app-root: /app', { paths: { '/': 'Prefix' } });
  const written = fixture.ingress('written', '{}', { paths: { '/café au lait': 'Prefix' } });
  const office = fixture.ingress('office', '', { paths: { '/': 'Prefix' } });
  fixture.ingress('hidden', '', { host: 'office.test', paths: { '/status/metrics': 'Prefix' } });
  const forced = fixture.ingress('forced', 'force-ssl-redirect: true');
  const bad = fixture.ingress(
    'bad',
    '{rewrite-target: /$unknown, permanent-redirect: "ftp://a.test", app-root: app, temporal-redirect-code: 200}',
  );

  before(() => fixture.start({ listeners: { default: { trusted_proxies: ['127.0.0.1'] } } }));
  after(() => fixture.stop());

  it('rewrite a path with its capture groups', async () => {
    expect((await captured.sendRequest('/api/a/b?c=d')).body).to.equal('captured');
    expect((await captured.sendRequest('/api')).status).to.equal(200);
    expect((await captured.sendRequest('//api/a')).status).to.equal(200);
    const [first, second, third] = captured.service.requests;
    expect(first?.url).to.equal('/a/b?c=d');
    expect(first?.headers['x-forwarded-prefix']).to.equal('api');
    expect(second?.url).to.equal('/');
    expect(third?.url).to.equal('/a');
  });

  it('route by the decoded path, and forward the original', async () => {
    for (const path of ['/status%2Fmetrics', '/status%2f%2Fmetrics/a', '/a%2F..%2Fstatus/metrics'])
      expect((await office.sendRequest(path)).body, path).to.equal('hidden');
    const others = ['/status%252Fmetrics', '/group%2Fproject'];
    for (const path of others) await office.sendRequest(path);
    expect(office.service.requests.map(({ url }) => url)).to.deep.equal(others);
  });

  it('rewrite a path that matches only when it is decoded', async () => {
    await captured.sendRequest('/api%2Fa%20b?c=%2F');
    expect(captured.service.requests.at(-1)?.url).to.equal('/a%20b?c=%2F');
  });

  it('read all paths of a host as regular expressions when one is', async () => {
    expect((await neighbour.sendRequest('/api/with/a/long/PATH/and/more')).body).to.equal('neighbour');
  });

  it('match a path with spaces and non-ASCII characters in its percent-encoded form', async () => {
    expect((await written.sendRequest('/caf%C3%A9%20au%20lait/1')).status).to.equal(200);
    expect((await written.sendRequest('/caf')).status).to.equal(404);
  });

  it('do not rewrite requests under a path that equals rewrite-target', async () => {
    await toRoot.sendRequest('/stays');
    await toRoot.sendRequest('/old/page');
    expect(toRoot.service.requests.map(({ url }) => url)).to.deep.equal(['/stays', '/']);
  });

  it('match regular expressions without regard to case', async () => {
    expect((await regex.sendRequest('/Shop/12')).status).to.equal(200);
    expect((await regex.sendRequest('/shop/12/x')).status).to.equal(404);
  });

  it('redirect to another host', async () => {
    const locations = await Promise.all(
      [
        away.sendRequest('/old/page?a=b'),
        permanent.sendRequest('/x?y=z'),
        request.sendRequest('/x?y=z'),
        temporal.sendRequest('/x'),
      ].map(async (response) => [(await response).status, (await response).headers.location]),
    );
    expect(locations).to.deep.equal([
      [302, 'https://new.test/page?a=b'],
      [301, 'https://new.test/shop'],
      [308, 'https://new.test/x?y=z'],
      [302, 'http://new.test:81/'],
    ]);
  });

  it('redirect / to app-root', async () => {
    const root = await appRoot.sendRequest('/');
    expect([root.status, root.headers.location?.replace(/:[0-9]+/, '')]).to.deep.equal([
      302,
      'http://app-root.test/app',
    ]);
    expect((await appRoot.sendRequest('/app')).status).to.equal(200);
  });

  it('redirect to HTTPS with force-ssl-redirect, unless a proxy has terminated TLS', async () => {
    const plain = await forced.sendRequest('/a?b=c');
    expect([plain.status, plain.headers.location]).to.deep.equal([308, 'https://forced.test/a?b=c']);
    const behind = await forced.sendRequest('/', { headers: { 'x-forwarded-proto': 'https' } });
    expect(behind.status).to.equal(200);
  });

  it('report invalid annotations, and still serve the Ingress', async () => {
    expect((await bad.sendRequest('/')).status).to.equal(200);
    expect(bad.problems()).to.have.length(4);
  });
});
