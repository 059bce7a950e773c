import { expect } from 'chai';

import { IngressFixture } from '../../support/ingress/ingress-fixture.js';

describe('redirects and cookies of backends behind ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const responding = (name: string) =>
    fixture.service(name, (_request, response) => {
      response.writeHead(302, {
        location: 'http://inner.test/app/start',
        refresh: '5; url=http://inner.test/app/later',
        'set-cookie': [
          'a=path=/app; Path=/app/x; Domain=.Inner.test; Secure',
          'b=2; path=/other; domain=sub.inner.test',
        ],
      });
      response.end();
    });
  const moved = fixture.ingress(
    'moved',
    `
proxy-redirect-from: http://inner.test/app
proxy-redirect-to: https://shop.test
proxy-cookie-domain: inner.test shop.test
proxy-cookie-path: /app/ /
`,
    { service: responding('moved') },
  );
  const kept = fixture.ingress(
    'kept',
    '{proxy-redirect-from: default, proxy-cookie-path: "off", proxy-cookie-domain: only.test}',
    { service: responding('kept') },
  );
  const matched = fixture.ingress('matched', 'proxy-cookie-domain: "~^ .$host"', {
    service: responding('matched'),
  });

  before(() => fixture.start());
  after(() => fixture.stop());

  it('are rewritten by proxy-redirect-from, proxy-cookie-domain and proxy-cookie-path', async () => {
    const { headers } = await moved.sendRequest();
    expect(headers.location).to.equal('https://shop.test/start');
    expect(headers['refresh']).to.equal('5; url=https://shop.test/later');
    expect(headers['set-cookie']).to.deep.equal([
      'a=path=/app; Path=/x; Domain=shop.test; Secure',
      'b=2; path=/other; domain=sub.inner.test',
    ]);
  });

  it('are changed by a pattern with a variable', async () => {
    const { headers } = await matched.sendRequest();
    expect(headers['set-cookie']?.map((cookie) => /domain=([^;]*)/i.exec(cookie)?.[1])).to.deep.equal([
      '.matched.test',
      '.matched.test',
    ]);
    expect(matched.problems()).to.deep.equal([]);
  });

  it('stay unchanged if the annotations are default, off or invalid', async () => {
    const { headers } = await kept.sendRequest();
    expect(headers.location).to.equal('http://inner.test/app/start');
    expect(headers['set-cookie']?.[0]).to.match(/Path=\/app\/x; Domain=.Inner.test/);
    expect(kept.problems()).to.have.length(1);
  });
});
