import { expect } from 'chai';

import { IngressFixture, type FixtureIngress } from '../../support/ingress/ingress-fixture.js';
import type { Response } from '../../support/ingress/fixture-service.js';

const three = ['a', 'b', 'c'].map(
  (name): Response =>
    (_request, response) =>
      void response.end(name),
);

describe('sessions of ingress-nginx', function () {
  this.timeout(60_000);
  const fixture = new IngressFixture();
  const served = (name: string, annotations: string) =>
    fixture.ingress(name, annotations, {
      service: fixture.service(name, ...three),
      paths: { '/': 'Prefix', '/cart': 'Prefix' },
    });
  const plain = served('plain', 'affinity: cookie');
  const all = served(
    'all',
    `{affinity: cookie, session-cookie-name: SHOP, session-cookie-path: /, session-cookie-max-age: 600,
      session-cookie-domain: all.test, session-cookie-samesite: lax, session-cookie-secure: true}`,
  );

  const odd = served(
    'odd',
    '{affinity: cookie, session-cookie-path: "/; Domain=test", session-cookie-name: "a b"}',
  );

  // Which endpoint is first depends on nothing that both forms have in common.
  before(() => fixture.start({ isMigrated: false }));
  after(() => fixture.stop());

  const cookieOf = async (ingress: FixtureIngress) =>
    (await ingress.sendRequest()).headers['set-cookie']?.[0] ?? '';

  it('have the cookie that they request', async () => {
    expect((await cookieOf(plain)).replace(/=[^;]*/, '')).to.equal('INGRESSCOOKIE; Path=/; HttpOnly');
    expect((await cookieOf(all)).replace(/=[^;]*/, '')).to.equal(
      'SHOP; Path=/; Max-Age=600; Domain=all.test; HttpOnly; SameSite=Lax; Secure',
    );
  });

  it('get nothing into their cookie that does not belong there', async () => {
    expect((await cookieOf(odd)).replace(/=[^;]*/, '')).to.equal('INGRESSCOOKIE; Path=/; HttpOnly');
    expect(odd.problems()).to.have.length(2);
  });

  it('stay at one endpoint on all paths', async () => {
    const [cookie = ''] = (await cookieOf(all)).split(';', 1);
    const responses = [];
    for (const path of ['/', '/cart', '/', '/cart', '/', '/cart'])
      responses.push(await all.sendRequest(path, { headers: { cookie } }));
    expect(new Set(responses.map(({ body }) => body)).size).to.equal(1);
    expect(responses.flatMap(({ headers }) => headers['set-cookie'] ?? [])).to.deep.equal([]);
  });
});
