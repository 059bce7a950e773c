import { setTimeout as sleep } from 'node:timers/promises';

import { expect } from 'chai';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';

import { AccessFixture, TestIssuer } from '../../support/access/access-fixture.js';
import { TestBrowser } from '../../support/access/test-browser.js';

const ISSUER = 'http://login.test';
const IN_A_MINUTE = (): number => Math.floor(Date.now() / 1000) + 60;

describe('a login with an unusual provider or client', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  const keys = generateKeyPair('RS256');
  const sign = async (claims: object): Promise<string> =>
    new SignJWT({ iss: ISSUER, aud: 'shop', exp: IN_A_MINUTE(), ...claims })
      .setIssuedAt()
      .setProtectedHeader({ alg: 'RS256' })
      .sign((await keys).privateKey);
  let provider = { nonce: '', subject: 'ann', userInfoSubject: 'ann', lifetime: 600, grants: 0 };
  const DOCUMENTS: Readonly<Record<string, () => object | Promise<object>>> = {
    '/.well-known/openid-configuration': () => ({
      issuer: ISSUER,
      ...Object.fromEntries(
        ['authorization', 'token', 'userinfo'].map((name) => [`${name}_endpoint`, `${ISSUER}/${name}`]),
      ),
      jwks_uri: `${ISSUER}/keys`,
    }),
    '/keys': async () => ({ keys: [await exportJWK((await keys).publicKey)] }),
    '/token': async () => ({
      token_type: 'Bearer',
      access_token: String(++provider.grants),
      refresh_token: `refresh-${provider.nonce}`,
      expires_in: provider.lifetime,
      id_token: await sign({ sub: provider.subject, nonce: provider.nonce, sid: provider.nonce }),
    }),
    '/userinfo': () => ({ sub: provider.userInfoSubject, groups: ['staff'] }),
  };
  fixture.service('login', ({ url = '' }, response) => {
    void Promise.resolve(DOCUMENTS[url]?.()).then((body) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(body)),
    );
  });
  fixture.service('app', ({ headers, url }, response) => response.end(`${url} ${String(headers['x-user'])}`));
  const oidc = {
    issuer: ISSUER,
    backendRef: { name: 'login', port: 80 },
    clientID: 'shop',
    claimHeaders: { sub: 'X-User' },
    backChannelLogoutPath: '/oauth2/notify',
  };
  const POLICIES = {
    plain: { authentication: { oidc } },
    staff: {
      authentication: { oidc: { ...oidc, requiredClaims: [{ claim: 'groups', values: ['staff'] }] } },
    },
    office: { ipACL: { allow: ['192.0.2.0/24'] }, authentication: { satisfy: 'any', oidc } },
  };
  for (const [name, policy] of Object.entries(POLICIES)) {
    fixture.route(name);
    fixture.traffic(name, policy);
  }
  before(() => fixture.start());
  after(() => fixture.stop());
  beforeEach(() => {
    provider = { nonce: '', subject: 'ann', userInfoSubject: 'ann', lifetime: 600, grants: 0 };
  });

  /** Begins a login, and returns the query of its callback. */
  async function begin(browser: TestBrowser, host: string): Promise<string> {
    const { searchParams } = new URL((await browser.open(`http://${host}/`)).headers.location ?? '');
    provider.nonce = searchParams.get('nonce') ?? '';
    return `code=1&state=${searchParams.get('state') ?? ''}`;
  }

  async function signIn(host: string, request = {}): Promise<TestBrowser> {
    const browser = new TestBrowser(fixture, 'ann');
    await browser.send(`http://${host}/oauth2/callback?${await begin(browser, host)}`, request);
    return browser;
  }

  const statusOf = async (browser: TestBrowser, host: string): Promise<number> =>
    (await browser.send(`http://${host}/`)).status;

  describe('under satisfy: any, from an allowed address', () => {
    const FROM_OFFICE = { headers: { 'x-forwarded-for': '192.0.2.1' } };

    it('completes a callback, and ends the session at a logout', async () => {
      expect((await fixture.send({ host: 'office.test', ...FROM_OFFICE })).status).to.equal(200);
      const ann = await signIn('office.test', FROM_OFFICE);
      expect(await statusOf(ann, 'office.test')).to.equal(200);
      await ann.send('http://office.test/oauth2/logout', FROM_OFFICE);
      expect(await statusOf(ann, 'office.test')).to.equal(401);
    });

    it('ends the session at a back-channel logout', async () => {
      const ann = await signIn('office.test');
      const events = { 'http://schemas.openid.net/event/backchannel-logout': {} };
      const body = `logout_token=${await sign({ sid: provider.nonce, jti: '1', events })}`;
      const headers = { ...FROM_OFFICE.headers, 'content-type': 'application/x-www-form-urlencoded' };
      expect(await statusOf(ann, 'office.test')).to.equal(200);
      await fixture.send({ host: 'office.test', path: '/oauth2/notify', method: 'POST', headers, body });
      expect(await statusOf(ann, 'office.test')).to.equal(401);
    });
  });

  for (const [mistake, change] of Object.entries({
    'lacks the state': () => 'code=1',
    'repeats the state': (query: string) => `${query}&state=other`,
    'repeats the code': (query: string) => `${query}&code=2`,
  }))
    it(`redeems no code if the callback ${mistake}`, async () => {
      const ann = new TestBrowser(fixture, 'ann');
      const query = await begin(ann, 'plain.test');
      await ann.send(`http://plain.test/oauth2/callback?${change(query)}`);
      expect([provider.grants, await statusOf(ann, 'plain.test')]).to.deep.equal([0, 401]);
      await ann.send(`http://plain.test/oauth2/callback?${query}`);
      expect(await statusOf(ann, 'plain.test')).to.equal(200);
    });

  it("accepts no bearer token in place of a session, not even the provider's", async () => {
    const headers = { authorization: `Bearer ${await sign({ sub: 'ann' })}` };
    expect((await fixture.send({ host: 'plain.test', headers })).status).to.equal(401);
  });

  it('refuses a session cookie with a wrong number of chunks', async () => {
    const [cookie = ''] = (await signIn('plain.test'))
      .cookiesFor('plain.test')
      .filter((one) => one.includes('-0=1.'));
    const statuses = [];
    for (const count of ['1', '0', '-1', '99999999999'])
      statuses.push(
        (await fixture.send({ host: 'plain.test', headers: { cookie: cookie.replace('=1.', `=${count}.`) } }))
          .status,
      );
    expect(statuses).to.deep.equal([200, 401, 401, 401]);
  });

  it('takes no claims from UserInfo that describes another user', async () => {
    expect(await statusOf(await signIn('staff.test'), 'staff.test')).to.equal(200);
    provider.userInfoSubject = 'bob';
    expect(await statusOf(await signIn('staff.test'), 'staff.test')).to.equal(401);
  });

  it('ends the session if a refresh returns another user [extended]', async () => {
    provider.lifetime = 1;
    const ann = await signIn('plain.test');
    expect(provider.grants).to.equal(1);
    provider.subject = 'bob';
    await sleep(1_200);
    expect([await statusOf(ann, 'plain.test'), provider.grants]).to.deep.equal([401, 2]);
  });
});

describe('an unusual token or request', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  const [issuer, other] = [new TestIssuer(), new TestIssuer()];
  const jwt = { issuer: 'a', audiences: ['shop'], keys: issuer.keys };
  const service = (name: string) => ({
    authentication: { service: { backendRef: { name, port: 80 }, cache: { key: ['header:X-Session'] } } },
  });
  const POLICIES = {
    jwt: {
      authentication: {
        jwt: { ...jwt, additionalIssuers: [{ issuer: 'b', audiences: ['shop'], keys: other.keys }] },
      },
    },
    other: { authentication: { jwt: { ...jwt, keys: other.keys } } },
    expiring: { authentication: { jwt: { ...jwt, requiredClaims: [{ claim: 'exp' }] } } },
    allowing: service('allow'),
    denying: service('deny'),
    paged: {
      ...service('deny'),
      errorPages: [{ statuses: ['401'], backendRef: { name: 'allow', port: 80 } }],
    },
    'exact/secret': { authentication: { jwt } },
    pattern: { denyHeaders: [{ name: 'User-Agent', patterns: ['.*bot.*'] }] },
  };
  fixture.service('app', (_request, response) => response.end('app'));
  fixture.service('allow', (_request, response) => response.end('page'));
  fixture.service('deny', (_request, response) => response.writeHead(401).end());
  fixture.route('exact', [{ name: 'secret', matches: [{ path: { type: 'Exact', value: '/secret' } }] }, {}]);
  for (const [name, policy] of Object.entries(POLICIES)) {
    if (!name.includes('/')) fixture.route(name);
    fixture.traffic(name, policy);
  }
  before(() => fixture.start());
  after(() => fixture.stop());

  const statusOf = async (host: string, headers: Record<string, string>, path = '/'): Promise<number> =>
    (await fixture.send({ host: `${host}.test`, path, headers })).status;
  const bearer = async (claims: object) => ({
    authorization: `Bearer ${await issuer.sign({ iss: 'a', aud: 'shop', exp: IN_A_MINUTE(), ...claims })}`,
  });

  for (const [mistake, claims] of Object.entries({
    'a negative expiry': { exp: -1 },
    'no audience': { aud: undefined },
    'no issuer': { iss: undefined },
    'an unknown issuer': { iss: 'c' },
  }))
    it(`gets 401 for ${mistake}`, async () => {
      expect([
        await statusOf('jwt', await bearer({})),
        await statusOf('jwt', await bearer(claims)),
      ]).to.deep.equal([200, 401]);
    });

  it('without an expiry is refused only if the policy requires exp', async () => {
    const lasting = await bearer({ exp: undefined });
    expect([await statusOf('jwt', lasting), await statusOf('expiring', lasting)]).to.deep.equal([200, 403]);
    expect(await statusOf('expiring', await bearer({}))).to.equal(200);
  });

  it('does not get the cached verdict of another policy', async () => {
    const headers = { ...(await bearer({})), 'x-session': '1' };
    const statuses = [];
    for (const host of ['jwt', 'other', 'allowing', 'denying']) statuses.push(await statusOf(host, headers));
    expect(statuses).to.deep.equal([200, 401, 200, 401]);
  });

  it("is not admitted by an error page's 200", async () => {
    expect((await fixture.send({ host: 'paged.test' })).body).not.to.equal('app');
    expect((await fixture.send({ host: 'allowing.test' })).body).to.equal('app');
  });

  it('does not escape the guard of an exact path with a query', async () => {
    const statuses = [];
    for (const path of ['/open?a=1', '/secret?a=1', '/secret?'])
      statuses.push(await statusOf('exact', {}, path));
    expect(statuses).to.deep.equal([200, 401, 401]);
  });

  it('does not escape a denied pattern with invalid UTF-8', async () => {
    const statuses = [];
    for (const agent of ['a\xff', '\xffbot', 'a\xc3bot\xf0\x9f'])
      statuses.push(await statusOf('pattern', { 'user-agent': agent }));
    expect(statuses).to.deep.equal([200, 403, 403]);
  });
});
