import { hash } from 'node:crypto';

import { expect } from 'chai';

import { BASIC, passwordOf } from '../../support/access/access-fixture.js';
import { OidcFixture } from '../../support/access/oidc-fixture.js';
import { TestBrowser } from '../../support/access/test-browser.js';
import { until } from '../../support/until.js';

const MEMBERS = `export function onRequest({ url, headers, user }) {
  if (headers.get('host') === 'login.test') return;
  headers.delete('x-key');
  if (url.pathname === '/page') return new Response('page');
  if (!user) return new Response('', { status: 418 });
}`;
const SNIPPET = { nginx: { locationSnippet: 'if ($arg_bot) { return 410; }' } };
const md5 = (...parts: string[]): string => hash('md5', parts.join(':'));

describe("a Gateway's filter with a precheck before a route's snippet [extended]", function () {
  this.timeout(90_000);
  const fixture = new OidcFixture();
  const [gateway] = fixture.replicas;

  before(async () => {
    fixture.application('sso', { clientID: 'short', forwardAccessToken: true }, { policy: SNIPPET });
    gateway.filter('members', MEMBERS);
    gateway.gatewayTraffic({ filters: [{ name: 'members' }] });
    gateway.secret('digests', { auth: `ann:lab:${md5('ann', 'lab', 'secret')}` });
    for (const [name, policy] of Object.entries({
      digest: { authentication: { digest: { usersFrom: { name: 'digests' }, realm: 'lab' } } },
      limited: {
        authentication: { basic: BASIC },
        rateLimits: [{ limit: 3, window: '24h', keys: ['client_ip'] }],
      },
      office: {
        ipACL: { allow: ['192.0.2.0/24'] },
        errorPages: [{ statuses: ['403'], backendRef: { name: 'app', port: 80 } }],
      },
    })) {
      gateway.route(name);
      for (const spec of [SNIPPET, policy]) gateway.traffic(name, spec);
    }
    await fixture.start({ filters: true });
  });

  after(() => fixture.stop());

  it('sees the user of single sign-on, and each rotating refresh token is used only once', async () => {
    const browser = new TestBrowser(gateway, 'bob');
    expect((await gateway.send({ host: 'sso.test', path: '/page' })).status).to.be.oneOf([302, 401]);
    await until(async () => {
      expect((await browser.visit('http://sso.test/a')).body).to.contain('"x-user":"bob"');
      return fixture.counts.refreshes >= 2;
    }, 200);
    expect(fixture.counts.rejections).to.equal(0);
    expect((await browser.visit('http://sso.test/page')).body).to.equal('page');
    expect((await browser.visit('http://sso.test/a?bot=1')).status).to.equal(410);
  });

  it('sees the user of digest authentication, and a replayed request is still refused', async () => {
    const send = (headers = {}) => gateway.send({ host: 'digest.test', path: '/a', headers });
    const [, nonce = ''] = /nonce="([^"]+)"/.exec(String((await send()).headers['www-authenticate'])) ?? [];
    const response = md5(md5('ann', 'lab', 'secret'), nonce, '00000001', 'c', 'auth', md5('GET', '/a'));
    const authorization = `Digest username="ann", realm="lab", nonce="${nonce}", uri="/a", cnonce="c", nc=00000001, qop=auth, response="${response}"`;
    for (const status of [200, 401]) expect((await send({ authorization })).status).to.equal(status);
  });

  it('leaves a rate limit counting each request once, before the password is checked', async () => {
    const statuses = [];
    for (const user of ['ann', 'ann', 'eve', 'eve'])
      statuses.push((await gateway.send({ host: 'limited.test', headers: passwordOf(user) })).status);
    expect(statuses).to.deep.equal([200, 200, 401, 429]);
  });

  it('responds only after the IP ACL, whose error page gets nothing that the filter deletes', async () => {
    const from = (address: string) =>
      gateway.send({
        host: 'office.test',
        path: '/page',
        headers: { 'x-forwarded-for': address, 'x-key': 'hidden', 'x-note': 'shown' },
      });
    expect((await from('192.0.2.1')).body).to.equal('page');
    const { body } = await from('198.51.100.1');
    expect(body).to.contain('"x-code":"403"');
    expect(body).to.contain('shown').and.not.contain('hidden');
  });
});
