import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf, TestIssuer } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';

const service = (path: string) => ({
  authentication: {
    service: { backendRef: { name: 'login', port: 80 }, path, responseHeaders: ['X-User'] },
  },
});
const REWRITE = { nginx: { locationSnippet: 'rewrite ^/old/(.*)$ /new/$1 last;' } };
const RULES = ['old', 'new'].map((name) => ({ name, matches: [{ path: { value: `/${name}` } }] }));
const snippet = (locationSnippet: string) => ({ nginx: { locationSnippet } });
const authRequest = (directives: string) => ({
  nginx: {
    serverSnippets: [
      { snippet: `location = /check { internal; ${directives} proxy_pass http://login.shop.svc/shared; }` },
    ],
    locationSnippet:
      'set $page $uri; auth_request /check; auth_request_set $user $upstream_http_x_user; proxy_set_header X-User $user;',
  },
});
/** A policy of the ListenerSet, and one of both routes. Only the first route has the rewrite. */
const CASES: Readonly<Record<string, readonly [object, object?]>> = {
  'after-snippet': [{ ...snippet('set $unused 1;'), ...service('/shared') }],
  'after-early-edit': [
    { phase: 'Early', requestRewriter: [['header', 'append', 'X-Tenant', 'shop']] },
    service('/shared'),
  ],
  'with-auth-snippet': [{ ...service('/shared'), nginx: { authSnippet: 'proxy_set_header X-Tenant shop;' } }],
  'auth-request': [authRequest('')],
  'two-logins': [service('/root'), service('/shared')],
  'path-in-auth-snippet': [
    { ...service('/shared'), nginx: { authSnippet: 'proxy_set_header X-Page $uri;' } },
  ],
  'path-in-auth-request': [authRequest('proxy_set_header X-Page $page;')],
  'cached-token': [
    {
      authentication: {
        service: {
          ...service('/exchange').authentication.service,
          responseHeaders: ['X-User', 'Authorization'],
          cache: { key: ['header:Authorization'] },
        },
      },
    },
  ],
  'added-role': [service('/shared')],
  'replaced-password': [
    { authentication: { basic: { ...BASIC, forwardCredentials: true } } },
    {
      authentication: {
        service: {
          ...service('/token').authentication.service,
          responseHeaders: ['X-User', 'Authorization'],
        },
      },
    },
  ],
};

describe("a login of a request that a snippet's rewrite sends to another rule", function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  const issuer = new TestIssuer();
  let calls: string[] = [];

  async function send(name: string, headers = {}): Promise<string[]> {
    calls = [];
    const { status, body } = await fixture.send({ host: `${name}.test`, path: '/old/x', headers });
    return [...calls, status === 200 ? body : String(status)];
  }

  before(async () => {
    fixture.service('app', ({ url, headers }, response) =>
      response.end(`${url} ${String(headers['x-user'])}`),
    );
    fixture.service('login', ({ url = '', headers }, response) => {
      calls.push(url);
      const isDenied = headers['x-role'] === 'admin' || headers['x-page'] === '/new/x';
      response
        .writeHead(isDenied ? 403 : 200, {
          'x-user': { '/root': 'root', '/exchange': headers.authorization }[url] ?? 'ann',
          'x-role': 'admin',
          authorization: 'Bearer a',
        })
        .end();
    });
    fixture.listenerSet('replaced', undefined, RULES[0]);
    const above = { kind: 'ListenerSet', name: 'replaced' };
    fixture.object(k8s.httpRoute('shop/target', above, [{ backendRefs: [{ name: 'app', port: 80 }] }]));
    fixture.traffic('replaced', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', ...above }],
      ...service('/shared'),
    });
    fixture.traffic('replaced', service('/root'));
    fixture.traffic('replaced', REWRITE);
    fixture.filter(
      'role',
      `export function onRequest({ url, headers }) { if (url.pathname.startsWith('/new')) headers.set('x-role', 'admin'); }`,
    );
    for (const name of ['shared', 'two', 'auth-snippet', 'new-user']) {
      fixture.route(name, RULES);
      fixture.traffic(name, REWRITE);
    }
    fixture.traffic('shared', service('/shared'));
    fixture.traffic('new-user', service('/shared'));
    fixture.traffic('new-user/new', { authentication: { basic: { ...BASIC, userHeader: 'X-User' } } });
    for (const rule of ['old', 'new']) fixture.traffic(`two/${rule}`, service(`/${rule}`));
    fixture.traffic('auth-snippet', {
      ...service('/shared'),
      nginx: { authSnippet: 'if ($uri ~ ^/new) { return 403; }' },
    });
    for (const [name, [above, own]] of Object.entries(CASES)) {
      const target = { kind: 'ListenerSet', name };
      fixture.listenerSet(name, undefined, RULES[0]);
      fixture.object(
        k8s.httpRoute(`shop/${name}-new`, target, [{ backendRefs: [{ name: 'app', port: 80 }] }]),
      );
      fixture.traffic(name, { targetRefs: [{ group: 'gateway.networking.k8s.io', ...target }], ...above });
      fixture.traffic(name, REWRITE);
      const targetRefs = [name, `${name}-new`].map((route) => ({
        group: 'gateway.networking.k8s.io',
        kind: 'HTTPRoute',
        name: route,
      }));
      if (own) fixture.traffic(name, { targetRefs, ...own });
    }
    fixture.traffic('added-role', {
      authentication: {
        service: { ...service('/role').authentication.service, responseHeaders: ['X-Role'] },
      },
    });
    fixture.listenerSet('tokens', undefined, RULES[0]);
    const tokens = { kind: 'ListenerSet', name: 'tokens' };
    fixture.object(k8s.httpRoute('shop/tokens-new', tokens, [{ backendRefs: [{ name: 'app', port: 80 }] }]));
    fixture.traffic('tokens', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', ...tokens }],
      authentication: {
        jwt: { keys: issuer.keys, tokenFrom: ['header:X-Token', 'query:token'] },
      },
    });
    fixture.traffic('tokens', snippet('rewrite ^/old/(.*)$ /new/$1?token=forged last;'));
    fixture.listenerSet('early', undefined, RULES[0]);
    const parent = { kind: 'ListenerSet', name: 'early' };
    fixture.object(k8s.httpRoute('shop/new', parent, [{ backendRefs: [{ name: 'app', port: 80 }] }]));
    const group = 'gateway.networking.k8s.io';
    fixture.traffic('early', {
      targetRefs: [{ group, ...parent }],
      phase: 'Early',
      filters: [{ name: 'role' }],
    });
    fixture.traffic('early', REWRITE);
    fixture.traffic('early', {
      targetRefs: ['early', 'new'].map((name) => ({ group, kind: 'HTTPRoute', name })),
      ...service('/shared'),
    });
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('is called once if both rules have it, and the backend gets its identity', async () => {
    expect(await send('shared', { 'x-user': 'root' })).to.deep.equal(['/shared', '/new/x ann']);
  });

  for (const name of ['after-snippet', 'after-early-edit', 'with-auth-snippet', 'auth-request'])
    it(`is called once if the service would get the same request: ${name}`, async () => {
      expect(await send(name)).to.deep.equal(['/shared', '/new/x ann']);
    });

  it('is called once, although a later login has replaced its identity', async () => {
    expect(await send('two-logins')).to.deep.equal(['/root', '/shared', '/new/x ann']);
  });

  it('caches no decision under the token that it has returned', async () => {
    const as = (user: string) => send('cached-token', { authorization: user });
    expect(await as('ann')).to.deep.equal(['/exchange', '/new/x ann']);
    expect(await as('bob')).to.deep.equal(['/exchange', '/new/x bob']);
    expect(await as('ann')).to.deep.equal(['/new/x ann']);
  });

  it('is called again if a login that only the first rule has added a header', async () => {
    expect(await send('added-role')).to.deep.equal(['/shared', '/role', '/shared', '403']);
  });

  it('does not verify the password again, which a later login has replaced', async () => {
    expect(await send('replaced-password', passwordOf('ann'))).to.deep.equal(['/token', '/new/x ann']);
  });

  for (const name of ['path-in-auth-snippet', 'path-in-auth-request'])
    it(`is called again if the service gets the new path: ${name}`, async () => {
      expect(await send(name)).to.deep.equal(['/shared', '/shared', '403']);
    });

  it('removes an unverified token again, which the rewrite has put back', async () => {
    const headers = { 'x-token': await issuer.sign({ sub: 'ann', exp: 4_000_000_000 }) };
    const { body } = await fixture.send({ host: 'tokens.test', path: '/old/x?token=forged', headers });
    expect(body).to.equal('/new/x undefined');
  });

  it('replaces the identity that a later login of the first rule has set', async () => {
    expect(await send('replaced')).to.deep.equal(['/shared', '/root', '/new/x ann']);
  });

  it('does not replace the login of the other rule', async () => {
    expect(await send('two')).to.deep.equal(['/old', '/new', '/new/x ann']);
  });

  it('is called again if a login of the other rule has verified a user for it', async () => {
    expect(await send('new-user', passwordOf('ann'))).to.deep.equal(['/shared', '/shared', '/new/x ann']);
  });

  it('decides again if its auth-snippet can read the new path', async () => {
    expect(await send('auth-snippet')).to.deep.equal(['/shared', '403']);
  });

  it('is called again if an Early filter edits the request by the new path', async () => {
    expect(await send('early')).to.deep.equal(['/shared', '/shared', '403']);
  });
});
