import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';
import { generateKeyPair } from 'jose';

import { TestIssuer } from '../../support/access/access-fixture.js';
import { OidcFixture } from '../../support/access/oidc-fixture.js';
import { TestBrowser } from '../../support/access/test-browser.js';
import type { TestResponse } from '../../support/send-request.js';
import { until } from '../../support/until.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

const seenIn = ({ body }: TestResponse): Readonly<Record<string, string | undefined>> =>
  JSON.parse(body) as Record<string, string>;

describeOverProtocols('single sign-on with OpenID Connect', function (protocol) {
  this.timeout(90_000);
  const fixture = new OidcFixture(protocol);
  const [first, second] = fixture.replicas;
  const issuer = new TestIssuer();
  const browser = (user = 'ann'): TestBrowser => new TestBrowser(first, user);
  const signedIn = async (address: string, user = 'ann'): Promise<TestBrowser> => {
    const one = browser(user);
    expect(seenIn(await one.visit(address))['x-user']).to.equal(user);
    return one;
  };

  fixture.application('app', { claimHeaders: { sub: 'X-User', groups: 'X-Groups' } });
  fixture.application('other', {}, { hosts: ['other.test', 'sibling.test'] });
  fixture.application('spa', {
    clientID: 'public',
    clientSecret: undefined,
    authorizationParameters: { ui_locales: 'de' },
    logoutURL: 'https://login.test/bye?client_id=public',
  });
  fixture.application('basic', {
    clientAuthMethod: 'client_secret_basic',
    clientSecret: { name: 'client', key: 'wrong' },
  });
  fixture.application('notified', { backChannelLogoutPath: '/oauth2/notify' });
  const stricter = {
    requiredClaims: [{ claim: 'groups', values: ['staff'] }],
    claimHeaders: { sub: 'X-Staff' },
  };
  fixture.application('both');
  fixture.application('both/admin', stricter);
  fixture.application('staff', { requiredClaims: [{ claim: 'groups', values: ['staff'] }] });
  fixture.application('short', { clientID: 'short', forwardAccessToken: true });
  fixture.application(
    'api',
    {},
    {
      authentication: { satisfy: 'any', jwt: { keys: issuer.keys } },
      policy: { rateLimits: [{ keys: ['user'], limit: 2, window: '24h' }] },
    },
  );
  fixture.application(
    'corp',
    { cookieDomain: 'corp.test', redirectURL: 'http://a.corp.test/oauth2/callback' },
    { hosts: ['a.corp.test', 'b.corp.test'] },
  );
  const locationSnippet = 'more_set_headers "X-Copy: [$sent_http_location]";';
  fixture.application('copying', {}, { policy: { nginx: { locationSnippet } } });
  fixture.application('wrong-secret', { clientSecret: { name: 'client', key: 'wrong' } });
  fixture.application('wrong-issuer', { issuer: 'http://elsewhere.test' });
  fixture.application('no-secret', { clientSecret: { name: 'missing' } });
  for (const replica of fixture.replicas) replica.cache('app', { key: { authenticated: 'PerUser' } });
  before(() => fixture.start());
  after(() => fixture.stop());

  it('returns a user with 200 groups to the original URL, on any replica, and hides the cookies from the backend', async () => {
    const ann = browser();
    expect(seenIn(await ann.visit('http://app.test/orders?page=2&q=a%26b')))
      .to.include({ url: '/orders?page=2&q=a%26b', 'x-user': 'ann' })
      .and.not.have.property('cookie');
    expect(ann.cookiesFor('app.test').join().length).to.be.above(4096);
    const cookie = [...ann.cookiesFor('app.test'), 'theme=dark'].join('; ');
    expect(
      seenIn(await ann.send('http://app.test/', { headers: { cookie }, isHttp2: true }, second)),
    ).to.include({ 'x-user': 'ann', cookie: 'theme=dark' });
    expect(
      seenIn(await ann.send('http://app.test/public', { headers: { 'x-user': 'root' } })),
    ).to.not.have.any.keys('cookie', 'x-user');
  });

  it('does not redirect to another site after the login, whatever the original URL contains', async () => {
    expect(seenIn(await browser().visit('http://app.test//evil.test/?rd=http://evil.test'))).to.include({
      host: 'app.test',
    });
  });

  it('uses https and secure cookies behind a load balancer that terminates TLS', async () => {
    const { headers } = await browser().open('https://app.test/');
    expect(new URL(headers.location ?? '').searchParams.get('redirect_uri')).to.equal(
      'https://app.test/oauth2/callback',
    );
    expect(headers['set-cookie']?.[0]).to.match(/^__Host-.*; HttpOnly; SameSite=Lax; Secure$/);
    expect(seenIn(await browser().visit('https://app.test/')))
      .to.include({ 'x-user': 'ann' })
      .and.not.have.property('cookie');
  });

  it('responds 401 to scripts, forms and WebSockets without a session', async () => {
    const upgrade = { accept: 'text/html', connection: 'upgrade', upgrade: 'websocket' };
    for (const request of [
      {},
      { headers: { accept: 'text/html', 'sec-fetch-mode': 'cors' } },
      { method: 'POST', headers: { accept: 'text/html' } },
      { headers: upgrade },
    ])
      expect((await browser().send('http://app.test/', request)).status).to.equal(401);
    const ann = await signedIn('http://app.test/');
    expect(seenIn(await ann.send('http://app.test/', { headers: upgrade }))).to.include({
      upgrade: 'websocket',
      'x-user': 'ann',
    });
  });

  it('completes parallel logins in several tabs, and limits the number of cookies for unfinished logins', async () => {
    const ann = browser();
    const tabs = await Promise.all([1, 2, 3].map((tab) => ann.open(`http://app.test/${tab}`)));
    for (let attempt = 0; attempt < 30; attempt++) await ann.open('http://app.test/');
    expect(ann.cookiesFor('app.test')).to.have.length(3);
    const urls = [];
    for (const { headers } of tabs) urls.push(seenIn(await ann.visit(headers.location ?? ''))['url']);
    expect(urls).to.deep.equal(['/1', '/2', '/3']);
  });

  it('does not complete a login that another browser started', async () => {
    const { headers } = await browser().open('http://app.test/');
    const { status, body } = await browser('bob').visit(headers.location ?? '');
    expect([status, body.includes('its cookie is missing')]).to.deep.equal([400, true]);
  });

  it('rejects a session cookie of another policy, and a tampered one', async () => {
    const cookie = (await signedIn('http://app.test/', 'bob')).cookiesFor('app.test').join('; ');
    const prefixOf = (text: string): string => /trickster-oidc-\w+-/.exec(text)?.[0] ?? '';
    const otherPrefix = prefixOf(String((await browser().open('http://other.test/')).headers['set-cookie']));
    const moved = await first.send({
      host: 'other.test',
      headers: { cookie: cookie.replaceAll(prefixOf(cookie), otherPrefix) },
    });
    const changed = await first.send({
      host: 'app.test',
      headers: { cookie: cookie.replace(/(-0=1\..{50})/, '$1AAAA') },
    });
    expect([moved.status, changed.status]).to.deep.equal([401, 401]);
  });

  it('accepts an ID token that expired 30 s ago, but not one that expired 100 s ago', async () => {
    const { now } = Date;
    const statuses = [];
    // Only the provider runs in this thread. Its ID tokens last for 600 s.
    for (const behindMs of [630_000, 700_000]) {
      Date.now = () => now() - behindMs;
      try {
        statuses.push((await browser('bob').visit('http://app.test/')).status);
      } finally {
        Date.now = now;
      }
    }
    expect(statuses).to.deep.equal([200, 502]);
  });

  it('responds with 403 to a user who lacks the group in requiredClaims', async () => {
    await signedIn('http://staff.test/');
    const { status, body } = await browser('bob').visit('http://staff.test/');
    expect([status, body.includes('the claim groups has none of the required values')]).to.deep.equal([
      403,
      true,
    ]);
  });

  it('rejects a session on another host of its policy', async () => {
    const cookie = (await signedIn('http://other.test/')).cookiesFor('other.test').join('; ');
    expect((await first.send({ host: 'sibling.test', headers: { cookie } })).status).to.equal(401);
  });

  it('signs in a public client, with its own authorization parameters and logout URL', async () => {
    expect((await browser().open('http://spa.test/')).headers.location).to.include('ui_locales=de');
    const { headers } = await (await signedIn('http://spa.test/')).open('http://spa.test/oauth2/logout');
    expect(headers.location).to.equal('https://login.test/bye?client_id=public');
  });

  it('completes the logins of two policies with one callback, and ends both with one logout', async () => {
    const ann = browser();
    expect(seenIn(await ann.visit('http://both.test/admin'))).to.include({
      'x-user': 'ann',
      'x-staff': 'ann',
    });
    expect((await browser('bob').visit('http://both.test/admin')).status).to.equal(403);
    await ann.open('http://both.test/oauth2/logout');
    expect(ann.cookiesFor('both.test').filter((pair) => !pair.includes('-logout='))).to.deep.equal([]);
  });

  it('redirects a failed login to the original URL if another tab has signed in, or if the login page had expired', async () => {
    const ann = browser();
    const state = new URL((await ann.open('http://app.test/old')).headers.location ?? '').searchParams.get(
      'state',
    );
    const callback = `http://app.test/oauth2/callback?state=${state}&iss=http://login.test&error=temporarily_unavailable`;
    expect((await ann.open(callback)).status).to.equal(502);
    const restarted = await ann.open(`${callback}&error_description=authentication_expired`);
    await ann.visit('http://app.test/');
    const locations = [restarted, await ann.open(callback)].map(({ headers }) => headers.location);
    expect(locations).to.deep.equal(['http://app.test/old', 'http://app.test/old']);
  });

  it("redirects a service worker's navigation to the login, with the trusted proxy's X-Forwarded-Port in redirect_uri", async () => {
    for (const [port, origin] of [
      ['8443', 'https://app.test:8443'],
      ['80', 'https://app.test'],
    ] as const) {
      const headers = { accept: 'text/html', 'sec-fetch-mode': 'same-origin', 'x-forwarded-port': port };
      const { location = '' } = (await browser().send('https://app.test/', { headers })).headers;
      expect(new URL(location).searchParams.get('redirect_uri')).to.equal(`${origin}/oauth2/callback`);
    }
  });

  it('ends a session only for a valid back-channel logout token, and on another replica once the browser has visited the first', async () => {
    const [ann, eve] = [
      await signedIn('http://notified.test/'),
      await signedIn('http://notified.test/', 'eve'),
    ];
    const notify = async (token: string): Promise<number> =>
      (
        await first.send({
          host: 'notified.test',
          path: '/oauth2/notify',
          method: 'POST',
          body: `logout_token=${token}`,
        })
      ).status;
    const wrongClaims = [
      { aud: 'short' },
      { iss: 'http://else.test' },
      { nonce: '1' },
      { events: {} },
      { iat: 1 },
    ];
    const invalid = await Promise.all([
      ...wrongClaims.map((claims) => fixture.logoutToken({ sub: 'ann', ...claims })),
      fixture.logoutToken({}),
      fixture.logoutToken({ sub: 'ann' }, (await generateKeyPair('RS256')).privateKey),
    ]);
    for (const token of [...invalid, 'text', 'x'.repeat(20_000)]) expect(await notify(token)).to.equal(400);
    expect(await notify(await fixture.logoutToken({ sub: 'eve' }))).to.equal(200);
    const statuses = [];
    for (const [user, replica] of [
      [ann, first],
      [eve, first],
      [eve, second],
    ] as const)
      statuses.push((await user.send('http://notified.test/', {}, replica)).status);
    expect(statuses).to.deep.equal([200, 401, 401]);
  });

  it('covers several subdomains with one login', async () => {
    const ann = browser();
    expect(seenIn(await ann.visit('http://b.corp.test/x'))).to.include({ host: 'b.corp.test', url: '/x' });
    expect((await ann.send('http://a.corp.test/')).status).to.equal(200);
  });

  it('accepts a session or a bearer token with satisfy: any, and applies the rate limit to each user', async () => {
    const headers = { authorization: `Bearer ${await issuer.sign({ sub: 'robot' })}` };
    const ann = await signedIn('http://api.test/');
    const statuses = [];
    for (const request of [{}, {}, { headers }])
      statuses.push((await ann.send('http://api.test/', request)).status);
    expect(statuses).to.deep.equal([200, 429, 200]);
  });

  it('keeps cached responses private to the user', async () => {
    const [ann, bob] = [
      await signedIn('http://app.test/cacheable'),
      await signedIn('http://app.test/cacheable', 'bob'),
    ];
    const responses = [
      await ann.send('http://app.test/cacheable'),
      await bob.send('http://app.test/cacheable'),
    ];
    expect(responses.map((one) => seenIn(one)['x-user'])).to.deep.equal(['ann', 'bob']);
    expect(responses[1]?.headers['x-trickster-result']).to.include('status=hit');
  });

  // These wait for tokens to expire, which is the same for every protocol.
  const overTcp = protocol === 'TCP' ? it : () => undefined;

  overTcp(
    'refreshes once for parallel requests to all workers and replicas, and hands over to another replica [extended]',
    async () => {
      const bob = await signedIn('http://short.test/', 'bob');
      const tokenAt = async (replica: typeof first) =>
        seenIn(await bob.send('http://short.test/', {}, replica))['authorization'];
      const token = await tokenAt(second);
      await sleep(1_100);
      Object.assign(fixture.counts, { refreshes: 0, rejections: 0 });
      const tokens = await Promise.all(
        Array.from({ length: 24 }, (_, index) => tokenAt(index % 2 === 0 ? first : second)),
      );
      expect(fixture.counts).to.deep.equal({ refreshes: 1, rejections: 0 });
      expect(tokens[0])
        .to.match(/^Bearer /)
        .and.not.equal(token);
      const refreshed = await tokenAt(second);
      await until(async () => (await tokenAt(second)) !== refreshed, 100, 30_000);
      expect(fixture.counts).to.deep.equal({ refreshes: 2, rejections: 0 });
    },
  );

  it("logs out through the provider's end-session endpoint", async () => {
    const bob = await signedIn('http://app.test/', 'bob');
    const location = new URL((await bob.open('http://app.test/oauth2/logout')).headers.location ?? '');
    expect([location.pathname, location.searchParams.has('id_token_hint')]).to.deep.equal([
      '/session/end',
      true,
    ]);
    expect(bob.cookiesFor('app.test', '/oauth2/logout').join()).to.match(/^trickster-oidc-\w+-logout=\d+$/);
    expect((await bob.send(location.href)).status).to.equal(200);
  });

  it('hides the ID token of the logout redirect from snippets', async () => {
    const ann = await signedIn('http://copying.test/');
    const { headers } = await ann.open('http://copying.test/oauth2/logout');
    expect(headers.location).to.contain('id_token_hint=');
    expect(headers['x-copy']).to.equal('[]');
  });

  for (const [name, status, advice] of [
    ['wrong-secret', 502, 'Check the client ID and the client secret'],
    ['basic', 502, 'The client authentication method was client_secret_basic'],
    ['wrong-issuer', 503, 'Set the issuer to'],
    ['no-secret', 500, ''],
  ] as const)
    it(`fails closed for ${name}, and reports what to do`, async () => {
      const response = await browser().visit(`http://${name}.test/`);
      expect(response.status).to.equal(status);
      expect(response.body).to.include(advice);
    });

  it("shows the provider's error as plain text, so that HTML in it is not rendered", async () => {
    const ann = browser();
    const state =
      new URL((await ann.open('http://app.test/')).headers.location ?? '').searchParams.get('state') ?? '';
    const query = new URLSearchParams({
      state,
      iss: 'http://login.test',
      error: 'access_denied',
      error_description: '<script>',
    });
    const { status, headers, body } = await ann.open(`http://app.test/oauth2/callback?${query.toString()}`);
    expect([status, headers['content-type'], body.includes('(<script>)')]).to.deep.equal([
      403,
      'text/plain; charset=utf-8',
      true,
    ]);
  });

  overTcp('continues sessions while the provider is down, and responds 503 to new logins', async () => {
    const bob = await signedIn('http://short.test/', 'bob');
    fixture.isProviderDown = true;
    try {
      await sleep(1_100);
      expect((await bob.send('http://short.test/')).status).to.equal(200);
      await until(
        async () =>
          (await browser().open('http://short.test/')).body.includes('identity provider is unavailable'),
        200,
        30_000,
      );
      expect((await bob.send('http://short.test/')).status).to.equal(200);
    } finally {
      fixture.isProviderDown = false;
    }
  });

  it('still rejects a logged-out session after its route is deleted and created again', async () => {
    const address = 'http://notified.test/';
    const [kim, lee] = [await signedIn(address, 'kim'), await signedIn(address, 'lee')];
    const body = `logout_token=${await fixture.logoutToken({ sub: 'lee' })}`;
    await first.send({ host: 'notified.test', path: '/oauth2/notify', method: 'POST', body });
    await first.serveWithout(['HTTPRoute']);
    expect((await kim.send(address)).status).to.equal(404);
    await first.serveWithout([]);
    expect((await kim.send(address)).status).to.equal(200);
    expect((await lee.send(address)).status).to.equal(401);
  });
});
