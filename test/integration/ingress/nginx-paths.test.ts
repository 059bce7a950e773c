import { expect } from 'chai';

import { IngressLab } from '../../support/ingress/ingress-lab.js';

describe('paths and redirects of ingress-nginx', function () {
  this.timeout(60_000);
  const lab = new IngressLab();
  const captured = lab.ingress('captured', '{rewrite-target: /$2, x-forwarded-prefix: $1}', {
    paths: { '/(api)(?:/|$)(.*)': 'ImplementationSpecific', '/': 'Prefix' },
  });
  const neighbour = lab.ingress('neighbour', '', {
    host: 'captured.test',
    paths: { '/API/with/a/long/path': 'Exact' },
  });
  const toRoot = lab.ingress('to-root', 'rewrite-target: /', { paths: { '/': 'Prefix', '/old': 'Prefix' } });
  const regex = lab.ingress('regex', 'use-regex: true', {
    paths: { '/[a-z]+/\\d+$': 'ImplementationSpecific' },
  });
  const away = lab.ingress('away', 'rewrite-target: https://new.test/$1', {
    paths: { '/old/(.*)': 'ImplementationSpecific' },
  });
  const permanent = lab.ingress('permanent', 'permanent-redirect: https://new.test/shop');
  const request = lab.ingress(
    'request',
    '{permanent-redirect: https://new.test$request_uri, permanent-redirect-code: 308}',
  );
  const temporal = lab.ingress(
    'temporal',
    '{temporal-redirect: "http://new.test:81", permanent-redirect: https://other.test}',
  );
  const appRoot = lab.ingress('app-root', 'app-root: /app', { paths: { '/': 'Prefix' } });
  const written = lab.ingress('written', '{}', { paths: { '/café au lait': 'Prefix' } });
  const forced = lab.ingress('forced', 'force-ssl-redirect: true');
  const bad = lab.ingress(
    'bad',
    '{rewrite-target: /$unknown, permanent-redirect: "ftp://a.test", app-root: app, temporal-redirect-code: 200}',
  );

  before(() => lab.start({ listeners: { default: { trusted_proxies: ['127.0.0.1'] } } }));
  after(() => lab.stop());

  it('rewrite paths to what groups have caught', async () => {
    expect((await captured.ask('/api/a/b?c=d')).body).to.equal('captured');
    expect((await captured.ask('/api')).status).to.equal(200);
    expect((await captured.ask('//api/a')).status).to.equal(200);
    const [first, second, third] = captured.service.asked;
    expect(first?.url).to.equal('/a/b?c=d');
    expect(first?.headers['x-forwarded-prefix']).to.equal('api');
    expect(second?.url).to.equal('/');
    expect(third?.url).to.equal('/a');
  });

  it('read all paths of a host as regular expressions when one is', async () => {
    expect((await neighbour.ask('/api/with/a/long/PATH/and/more')).body).to.equal('neighbour');
  });

  it('are those that people write, as clients send them', async () => {
    expect((await written.ask('/caf%C3%A9%20au%20lait/1')).status).to.equal(200);
    expect((await written.ask('/caf')).status).to.equal(404);
  });

  it('leave a path that is the target as it is', async () => {
    await toRoot.ask('/stays');
    await toRoot.ask('/old/page');
    expect(toRoot.service.asked.map(({ url }) => url)).to.deep.equal(['/stays', '/']);
  });

  it('match regular expressions without regard to case', async () => {
    expect((await regex.ask('/Shop/12')).status).to.equal(200);
    expect((await regex.ask('/shop/12/x')).status).to.equal(404);
  });

  it('redirect to another host', async () => {
    const locations = await Promise.all(
      [away.ask('/old/page?a=b'), permanent.ask('/x?y=z'), request.ask('/x?y=z'), temporal.ask('/x')].map(
        async (response) => [(await response).status, (await response).headers.location],
      ),
    );
    expect(locations).to.deep.equal([
      [302, 'https://new.test/page?a=b'],
      [301, 'https://new.test/shop'],
      [308, 'https://new.test/x?y=z'],
      [302, 'http://new.test:81/'],
    ]);
  });

  it('send those who ask for the root to the application', async () => {
    const root = await appRoot.ask('/');
    expect([root.status, root.headers.location?.replace(/:[0-9]+/, '')]).to.deep.equal([
      302,
      'http://app-root.test/app',
    ]);
    expect((await appRoot.ask('/app')).status).to.equal(200);
  });

  it('redirect to https also where the certificate is elsewhere', async () => {
    const plain = await forced.ask('/a?b=c');
    expect([plain.status, plain.headers.location]).to.deep.equal([308, 'https://forced.test/a?b=c']);
    const behind = await forced.ask('/', { headers: { 'x-forwarded-proto': 'https' } });
    expect(behind.status).to.equal(200);
  });

  it('say what cannot be read, and serve the rest', async () => {
    expect((await bad.ask('/')).status).to.equal(200);
    expect(bad.problems()).to.have.length(4);
  });
});
