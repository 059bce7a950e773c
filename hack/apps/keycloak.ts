/** Keycloak and Chromium with the manifests of the OpenID Connect and JWT guides. The gateway also serves Keycloak. */
import assert from 'node:assert/strict';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

import { decodeJwt } from 'jose';
import type { Browser, Page } from 'playwright-core';

import { merged } from '../../test/support/merged.js';
import { until } from '../../test/support/until.js';
import { checkCaching } from './cache-check/check-caching.js';
import { Gateway } from './support/gateway.js';
import { CLIENT_SECRET, KeycloakRealm, PASSWORD } from './support/keycloak-realm.js';
import { fromManual, type Manifest, parseManifests, service } from './support/manifests.js';
import type { Application, TestRun } from './support/test-run.js';
import { Visitor } from './support/visitor.js';

const MANY_GROUPS = Array.from({ length: 200 }, () => randomUUID());
const BACK_CHANNEL_PATH = '/oauth2/backchannel-logout';
const LOGIN_ROUTE = `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: login, namespace: shop }
spec:
  parentRefs: [{ name: shop }]
  hostnames: [login.example.com]
  rules: [{ backendRefs: [{ name: keycloak, port: 80 }] }]
`;
const SERVICE_WORKER = `addEventListener('activate', (event) => event.waitUntil(clients.claim()));
addEventListener('fetch', (event) => event.respondWith(fetch(event.request, { cache: 'no-store' })));`;

export const keycloak: Application = {
  name: 'keycloak',
  async test(run) {
    const site = await Site.start(run);
    await checkLogin(run, site);
    await checkSessions(run, site);
    await checkLogout(run, site);
    await checkSettings(run, site);
    await checkBearerTokens(run, site);
    await checkAccounts(run, site);
  },
};

async function checkLogin(run: TestRun, site: Site): Promise<void> {
  await run.check('a login with 200 groups returns to the original URL, with one small cookie', async () => {
    const page = await site.signIn('ann', '/orders?page=2');
    assert.equal(page.url(), `${site.shop}/orders?page=2`);
    const seen = await seenBy(page);
    assert.deepEqual([seen['x-email'], seen.cookie], ['ann@example.com', undefined]);
    const cookies = await page.context().cookies(`${site.shop}/`);
    assert.deepEqual(
      cookies.filter(({ name }) => !name.startsWith('__Host-')),
      [],
    );
    assert.equal(await page.evaluate('document.cookie'), '');
    const bytes = cookies.reduce((sum, { name, value }) => sum + name.length + value.length, 0);
    assert.ok(bytes < 2_000, `the cookies have ${bytes} bytes`);
  });
  await run.check('two users and a stranger each get their own response at once', async () => {
    const users = [await site.signIn('ann'), await site.signIn('bob')];
    const stranger = await site.signIn('eve');
    const [status, ...seen] = await Promise.all([
      statusOf(stranger),
      ...users.map((page) => fetchAll(page, 8)),
    ]);
    assert.ok(status === 401 || status === 403, `the stranger got ${status}`);
    const emails = seen.map((all) => [...new Set(all.map((headers) => headers['x-email']))]);
    assert.deepEqual(emails, [['ann@example.com'], ['bob@example.com']]);
  });
  await run.check('the 403 page names the missing claim', async () => {
    assert.match(await (await site.signIn('eve')).innerText('body'), /403[^]*the claim groups is missing/);
  });
  await run.check('a login page that expired in a second tab leads to the application', async () => {
    const old = await site.newPage();
    // This script would notice the other tab's login and leave the page at a time of its own.
    await old.route('**/authChecker.js', (route) => route.abort());
    await old.goto(`${site.shop}/old`);
    // Without its cookies, Keycloak starts a new authentication session, as it does after an expiry.
    await old.context().clearCookies({ domain: 'login.example.com' });
    await site.signIn('bob', '/', await old.context().newPage());
    const callback = old.waitForRequest(/error_description=authentication_expired/);
    await Promise.all([callback, submitLogin(old, 'bob')]);
    await old.waitForURL(`${site.shop}/old`);
  });
  await run.check('a service worker that passes options to fetch reaches the login', async () => {
    const page = await site.signIn('bob');
    await page.evaluate(
      `navigator.serviceWorker.register('/worker.js').then(() => navigator.serviceWorker.ready).then(() => {})`,
    );
    await page.waitForFunction('navigator.serviceWorker.controller !== null');
    await page.context().clearCookies();
    await site.signIn('bob', '/again', page);
    assert.equal((await seenBy(page))['x-email'], 'bob@example.com');
  });
}

async function checkSessions(run: TestRun, site: Site): Promise<void> {
  await site.realm.admin('PUT', '', { accessTokenLifespan: 3, revokeRefreshToken: true });
  const settings = { forwardAccessToken: true };
  await site.gateway.apply(site.setup(site.login(settings)));
  const page = await site.signIn('bob');
  /** Lets the access token expire, then expects parallel requests to carry a new one. */
  const expectRefresh = async (meanwhile?: Promise<void>): Promise<void> => {
    await Promise.all([meanwhile, sleep(3_100)]);
    const startedAt = Math.floor(Date.now() / 1000);
    for (const { authorization = '' } of await fetchAll(page, 8))
      assert.ok(
        (decodeJwt(authorization.replace('Bearer ', '')).exp ?? 0) > startedAt,
        'the token had expired',
      );
  };
  await run.check('parallel requests refresh a session with rotating refresh tokens', () => expectRefresh());
  await run.check('the backend gets no expired access token after a policy edit', () =>
    expectRefresh(site.gateway.apply(site.setup(site.login({ ...settings, leeway: '30s' })))),
  );
  await run.check('the backend gets no expired access token after a restart', () =>
    expectRefresh(site.gateway.start(site.setup(site.login(settings)))),
  );
  await run.check('an existing session gets a claim that a policy edit adds', async () => {
    await site.gateway.apply(site.setup(site.login({ claimHeaders: { jti: 'X-Token' } })));
    assert.ok((await fetchAll(page, 1))[0]?.['x-token']);
  });
  await run.check('a slow response with a refreshed session does not undo a logout', async () => {
    await sleep(3_100);
    const slow = page.evaluate(async () => (await fetch('/slow')).status);
    await until(() => site.slowResponses.length > 0, 20, 30_000);
    await (await page.context().newPage()).goto(`${site.shop}/oauth2/logout`);
    site.slowResponses.pop()?.end();
    assert.equal(await slow, 200);
    assert.equal(await statusOf(page), 401);
  });
  await site.realm.admin('PUT', '', { accessTokenLifespan: 300 });
}

async function checkLogout(run: TestRun, site: Site): Promise<void> {
  await site.gateway.apply(site.setup(site.login({ backChannelLogoutPath: BACK_CHANNEL_PATH })));
  for (const [user, groups] of [
    ['bob', 'one group'],
    ['ann', '200 groups'],
  ] as const)
    await run.check(`a logout with ${groups} ends both sessions without a confirmation`, async () => {
      const page = await site.signIn(user);
      await page.goto(`${site.shop}/oauth2/logout`, { waitUntil: 'commit' });
      await page.getByRole('heading', { name: 'You are logged out' }).waitFor();
      await page.goto(`${site.shop}/`);
      await page.waitForSelector('#username');
    });
  await run.check('back-channel logout ends the session of one user', async () => {
    const [ann, bob] = [await site.signIn('ann'), await site.signIn('bob')];
    await site.realm.admin('POST', `/users/${await site.realm.idOf('/users?username=bob')}/logout`);
    assert.deepEqual([await statusOf(ann), await statusOf(bob)], [200, 401]);
    await site.signIn('bob', '/', bob);
    assert.equal(await statusOf(bob), 200);
  });
}

async function checkSettings(run: TestRun, site: Site): Promise<void> {
  const textAfterLogin = async (user: string, settings: object): Promise<string> => {
    await site.gateway.apply(site.setup(site.login(settings)));
    return (await site.signIn(user)).innerText('body');
  };
  await run.check('a public client signs in, with a claim that only UserInfo has', async () => {
    assert.match(await textAfterLogin('bob', { clientID: 'public', clientSecret: undefined }), /bob@example/);
  });
  await run.check('client_secret_basic works', async () => {
    assert.match(await textAfterLogin('bob', { clientAuthMethod: 'client_secret_basic' }), /bob@example/);
  });
  await run.check('a rejected client names the authentication method', async () => {
    assert.match(await textAfterLogin('bob', { clientSecret: undefined }), /502[^]*method was none/);
  });
  await run.check('an unverified address does not meet an email requirement', async () => {
    const requiredClaims = [{ claim: 'email', values: ['cyd@example.com'] }];
    assert.match(await textAfterLogin('cyd', { requiredClaims }), /403[^]*email_verified is false/);
  });
  await run.check('the backend does not get an unverified address', async () => {
    assert.match(await textAfterLogin('cyd', {}), /^(?!.*cyd@example).*"host"/);
  });
}

async function checkBearerTokens(run: TestRun, site: Site): Promise<void> {
  const certs = '/realms/shop/protocol/openid-connect/certs';
  const policy = (more: Readonly<Record<string, string>> = {}): readonly Manifest[] =>
    fromManual('guides/jwt.md', 'Use an identity provider', {
      [`url: https://login.example.com${certs}`]: `backendRef: { name: keycloak, port: 80 }, path: ${certs}`,
      'https://login.example.com': site.provider,
      ...more,
    });
  const tokensOf = (username: string, client = 'shop') =>
    site.realm.tokens('shop', { username, client_id: client, client_secret: CLIENT_SECRET });
  const send = async (token: string): Promise<string> => {
    const response = await fetch(site.gateway.url('http'), { headers: { authorization: `Bearer ${token}` } });
    return `${response.status} ${response.headers.get('www-authenticate') ?? (await response.text())}`;
  };
  await site.gateway.apply(site.setup(policy()));
  await run.check("the JWT guide's policy accepts an access token of its client and role only", async () => {
    assert.match(await send((await tokensOf('bob')).access_token), /^200 (?!.*bob@example).*x-user/);
    assert.match(await send((await tokensOf('eve')).access_token), /^403 .*realm_access\.roles/);
    assert.match(await send((await tokensOf('bob', 'public')).access_token), /^403 .*azp/);
  });
  await run.check('an ID token is no bearer token, even with the right audience', async () => {
    await site.gateway.apply(site.setup(policy({ '[account]': '[shop]' })));
    assert.match(await send((await tokensOf('bob')).id_token), /^401 .*ID token/);
  });
}

/** Keycloak itself behind a cache. */
function checkAccounts(run: TestRun, { realm }: Site): Promise<void> {
  const below = (path: string): string => `/realms/shop/${path}`;
  return checkCaching(run, {
    backendPort: realm.port,
    logIn: async (site, name) => {
      const form = {
        username: name === 'alice' ? 'eve' : name,
        client_id: 'shop',
        client_secret: CLIENT_SECRET,
      };
      const { access_token: token } = await realm.tokens('shop', form);
      return new Visitor(site, {}, [['authorization', `Bearer ${token}`]]);
    },
    work: async ({ alice, bob, stranger }) => {
      for (const path of ['.well-known/openid-configuration', 'protocol/openid-connect/certs', 'account/'])
        await stranger.visit(below(path));
      for (const user of [alice, bob]) await user.visit(below('protocol/openid-connect/userinfo'));
      await realm.admin('POST', '/client-scopes', { name: 'orders', protocol: 'openid-connect' });
    },
  });
}

/** The gateway with Keycloak and an application that echoes request headers, and a browser. */
class Site {
  /** Requests for `/slow` wait here. */
  readonly slowResponses: ServerResponse[] = [];
  readonly shop: string;
  readonly provider: string;
  readonly #keyFile: string;
  readonly #backend = createServer(({ url, headers }, response) => {
    if (url === '/slow') this.slowResponses.push(response);
    else if (url === '/worker.js')
      response.writeHead(200, { 'content-type': 'text/javascript' }).end(SERVICE_WORKER);
    else response.writeHead(200, { 'content-type': 'text/plain' }).end(JSON.stringify(headers));
  });

  private constructor(
    run: TestRun,
    readonly gateway: Gateway,
    readonly realm: KeycloakRealm,
    readonly browser: Browser,
  ) {
    this.shop = gateway.url('https', 'shop.example.com');
    this.provider = gateway.url('https', 'login.example.com');
    this.#keyFile = run.directory.write('session-key', randomBytes(32).toString('hex'));
    run.onClose(() => {
      this.#backend.close().closeAllConnections();
    });
  }

  static async start(run: TestRun): Promise<Site> {
    const gateway = await Gateway.create(run);
    const realm = await KeycloakRealm.start(run, gateway.url('https', 'login.example.com'), {
      roles: { realm: [{ name: 'staff' }] },
      groups: [{ name: 'staff', realmRoles: ['staff'] }, ...MANY_GROUPS.map((name) => ({ name }))],
    });
    for (const client of clientsOf(gateway)) await realm.admin('POST', '/clients', client);
    await realm.addUser('ann', { groups: ['staff', ...MANY_GROUPS], emailVerified: true });
    await realm.addUser('bob', { groups: ['staff'], emailVerified: true });
    await realm.addUser('cyd', { groups: ['staff'], emailVerified: false });
    await realm.addUser('eve');
    const site = new Site(run, gateway, realm, await gateway.launchChromium());
    await once(site.#backend.listen(0, '127.0.0.1'), 'listening');
    await gateway.start(site.setup(site.login()));
    return site;
  }

  /** The objects of the guide, with further fields for `oidc`. */
  login(oidc: object = {}): readonly Manifest[] {
    const objects = fromManual('guides/oidc.md', 'Create the policy', {
      'https://login.example.com': this.provider,
    });
    const backendRef = { name: 'keycloak', port: 80 };
    const change = {
      spec: { authentication: { oidc: { backendRef, claimHeaders: { email: 'X-Email' }, ...oidc } } },
    };
    return objects.map((object) =>
      object.kind === 'Secret' ? object : (merged(object, change) as Manifest),
    );
  }

  setup(objects: readonly Manifest[]): Parameters<Gateway['start']>[0] {
    return {
      backendPort: (this.#backend.address() as AddressInfo).port,
      objects: [service('keycloak', this.realm.port), ...parseManifests(LOGIN_ROUTE), ...objects],
      configuration: { kubernetes: { defaults: { sticky_secret_file: this.#keyFile } } },
    };
  }

  /** A page with cookies of its own. */
  async newPage(): Promise<Page> {
    const context = await this.browser.newContext();
    context.setDefaultTimeout(60_000);
    return context.newPage();
  }

  async signIn(user: string, path = '/', given?: Page): Promise<Page> {
    const page = given ?? (await this.newPage());
    await page.goto(this.shop + path);
    await submitLogin(page, user);
    await page.waitForURL(({ origin }) => origin === this.shop);
    return page;
  }
}

/** The client of the guide, and a public one whose groups are in UserInfo only. */
function clientsOf(gateway: Gateway): readonly object[] {
  const client = (inIdToken: boolean): object => ({
    redirectUris: [`${gateway.url('https', 'shop.example.com')}/oauth2/callback`],
    directAccessGrantsEnabled: true,
    protocolMappers: [
      {
        name: 'groups',
        protocol: 'openid-connect',
        protocolMapper: 'oidc-group-membership-mapper',
        // The admin console turns all of these on.
        config: {
          'claim.name': 'groups',
          'full.path': 'true',
          'id.token.claim': String(inIdToken),
          'access.token.claim': 'true',
          'userinfo.token.claim': 'true',
        },
      },
    ],
  });
  const attributes = { 'backchannel.logout.url': gateway.url('http') + BACK_CHANNEL_PATH };
  return [
    { ...client(true), clientId: 'shop', secret: CLIENT_SECRET, attributes },
    { ...client(false), clientId: 'public', publicClient: true },
  ];
}

async function submitLogin(page: Page, user: string): Promise<void> {
  await page.fill('#username', user);
  await page.fill('#password', PASSWORD);
  await page.click('#kc-login');
}

async function seenBy(page: Page): Promise<IncomingHttpHeaders> {
  return JSON.parse(await page.innerText('body')) as IncomingHttpHeaders;
}

/** The headers that the backend got in parallel requests of a script. */
function fetchAll(page: Page, count: number): Promise<readonly IncomingHttpHeaders[]> {
  return page.evaluate(
    (length) =>
      Promise.all(
        Array.from(
          { length },
          async (_, index) => (await (await fetch(`/${index}`)).json()) as IncomingHttpHeaders,
        ),
      ),
    count,
  );
}

function statusOf(page: Page): Promise<number> {
  return page.evaluate(async () => (await fetch('/status')).status);
}
