import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import { until } from '../../support/until.js';

const ref = (name: string) => ({ backendRef: { name, port: 80 } });
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    ...ref('login'),
    http: { allowedHeaders: ['X-Key', 'X-Role'], allowedResponseHeaders: ['X-User'] },
  },
};
const ROLE = {
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name: 'X-Role', value: 'admin' }] },
};
const PATHS = {
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'paths' },
};
const rewrite = (urlRewrite: object) => ({ type: 'URLRewrite', urlRewrite });
const passing = (header: string) => ({
  nginx: {
    serverSnippets: [
      { snippet: `location /v1 { proxy_set_header ${header}; proxy_pass http://app.shop.svc; }` },
    ],
  },
});

const SIGN = `export function onRequest(request) {
  const { url, headers } = request;
  if (!headers.has('x-key') || headers.has('x-banned')) return new Response('', { status: 403 });
  headers.delete('x-key');
  url.searchParams.delete('key');
  if (headers.has('x-named') && !request.user) return new Response('', { status: 403 });
  if (!url.pathname.startsWith('/v1')) url.pathname = '/v1' + url.pathname;
  headers.set('authorization', 'Bearer backend');
  headers.set('x-tenant', 'ann');
  headers.append('x-list', 'filter');
}`;

/** The header X-Case selects what it does. */
const CASES = `export function onRequest(request) {
  const { url, headers } = request, query = url.searchParams;
  const name = headers.get('x-case');
  const user = headers.has('x-owner') && (headers.get('x-user') ?? request.user);
  if (name === 'always' || (name === 'anonymous' && !user) || (name === 'keep' && !user)) {
    query.delete('owner');
    headers.delete('x-owner');
  }
  if (user && (name === 'always' || name === 'anonymous')) {
    query.set('owner', user);
    headers.set('x-owner', user);
  }
  if (name === 'role') headers.set('x-role', 'admin');
  if (name === 'signed' && url.search !== '?key=1&f=a') return new Response('', { status: 403 });
  if (name === 'query') query.set('q', '1');
}`;

describe("the request edits of a TricksterFilter in a Gateway's policy", function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();
  const got = new Map<string, object>();

  async function send(name: string, path = '/a', headers = {}): Promise<number> {
    got.clear();
    return (await fixture.send({ host: `${name}.test`, path, headers: { 'x-key': 'secret', ...headers } }))
      .status;
  }

  function add(name: string, filters: readonly object[], policy?: object): void {
    fixture.route(name, [{ filters }]);
    if (policy) fixture.traffic(name, policy);
  }

  before(async () => {
    for (const name of ['app', 'login', 'other'])
      fixture.service(name, ({ url, headers }, response) => {
        got.set(got.has(name) ? `${name} again` : name, { url, ...headers });
        response.setHeader('x-user', 'ann').end();
      });
    fixture.filter('sign', SIGN);
    fixture.filter(
      'paths',
      `export function onRequest({ url }) { if (url.pathname === '/v1/admin') return new Response('', { status: 403 }); }`,
    );
    fixture.filter('cases', CASES);
    fixture.filter(
      'defaults',
      `export function onRequest({ url, headers }) { url.searchParams.set('n', '10'); headers.set('x-role', 'admin'); }`,
    );
    fixture.gatewayTraffic({ filters: [{ name: 'cases' }, { name: 'sign' }] });
    add('defaults', [{ ...PATHS, extensionRef: { ...PATHS.extensionRef, name: 'defaults' } }, AUTH]);
    for (const [name, key] of Object.entries({ header: 'header:X-Key', query: 'query:key' }))
      add(name, [], {
        rateLimits: [{ limit: 1, window: '24h', keys: [key] }],
        nginx: { locationSnippet: 'add_header X-A b;' },
      });
    add('external', [AUTH]);
    add('modifier', [ROLE, AUTH]);
    add('listed', [PATHS, AUTH]);
    add('twice', [rewrite({ path: { type: 'ReplaceFullPath', replaceFullPath: '/b' } }), AUTH]);
    add('service', [], { authentication: { service: ref('login') } });
    add('snippet', [], {
      nginx: {
        locationSnippet:
          'more_set_input_headers "X-Tenant: bob" "X-Banned: $arg_ban"; more_clear_input_headers X-List; rewrite ^/en(.*) $1 break;',
      },
    });
    add('rewriter', [ROLE, rewrite({ hostname: 'b.test' }), PATHS], {
      requestRewriter: [
        ['path', 'replace', '/v1', '/v2'],
        ['header', 'delete', 'X-Role'],
      ],
    });
    add('pages', [], {
      authentication: { basic: BASIC },
      errorPages: [{ statuses: ['401'], ...ref('other') }],
    });
    add('mirror', [{ type: 'RequestMirror', requestMirror: ref('other') }], passing('X-Secret s'));
    add('identity', [AUTH], passing('X-User $http_x_user'));
    await fixture.start(1, { defaults: { filters: true } });
    // Mutation tests need the engine in their own thread.
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  for (const name of ['external', 'modifier', 'listed', 'service'])
    it(`reach the backend, while the authentication checks the client's request: ${name}`, async () => {
      await send(name);
      expect(JSON.stringify(got.get('login'))).not.to.match(/Bearer|secret|\/v1/);
      await send(name, '/a?key=1&b=2', { authorization: 'Bearer ann' });
      expect(got.get('login')).to.include({
        authorization: 'Bearer ann',
        ...(name !== 'service' && { url: '/a?b=2' }),
      });
      if (name !== 'service')
        expect(got.get('login again')).to.include({ url: '/v1/a?b=2', authorization: 'Bearer ann' });
      expect(got.get('app')).to.include({
        url: '/v1/a?b=2',
        authorization: 'Bearer backend',
        'x-list': 'filter',
      });
    });

  for (const [route, name] of [
    ['external', 'always'],
    ['external', 'anonymous'],
    ['pages', 'keep'],
  ] as const)
    it(`may keep or set a value that the filter's precheck had removed, once the user is authenticated: ${name}`, async () => {
      await send(route, '/a?owner=ann', { ...passwordOf('ann'), 'x-case': name, 'x-owner': 'ann' });
      expect(got.get('app')).to.include({ url: '/v1/a?owner=ann', 'x-owner': 'ann' });
    });

  it('cause a 500 if the filter keeps a value that its precheck had hidden from ExternalAuth', async () => {
    expect(await send('external', '/a?owner=bob', { 'x-case': 'keep', 'x-owner': 'bob' })).to.equal(500);
  });

  for (const name of ['modifier', 'defaults'])
    it(`do not hide a header from ExternalAuth if one of the rule's filters sets the same value: ${name}`, async () => {
      await send(name, '/a', { 'x-case': 'role', 'x-role': 'guest' });
      expect(got.get('login')).to.include({ 'x-role': 'admin' });
    });

  it('are made on the query in its original order, although the precheck had removed a parameter', async () => {
    expect(await send('snippet', '/en/a?key=1&f=a', { 'x-case': 'signed' })).to.equal(200);
  });

  for (const name of ['header', 'query'])
    it(`do not affect a route's rate limit, which still counts by the value that the filter deletes: ${name}`, async () => {
      const statuses = [];
      for (const key of ['a', 'b', 'a']) statuses.push(await send(name, `/a?key=${key}`, { 'x-key': key }));
      expect(statuses).to.deep.equal([200, 200, 429]);
    });

  it('may delete a parameter while another filter adds one before ExternalAuth', async () => {
    await send('defaults', '/a?key=1');
    expect(got.get('login')).to.include({ url: '/a?n=10' });
    expect(got.get('app')).to.include({ url: '/v1/a?n=10' });
    await send('modifier', '/a?key=1', { 'x-case': 'query' });
    expect(got.get('login')).to.include({ url: '/a' });
    expect(got.get('app')).to.include({ url: '/v1/a?q=1' });
  });

  it('are overridden by a URLRewrite before ExternalAuth', async () => {
    await send('twice');
    for (const name of ['login', 'app']) expect(got.get(name)).to.include({ url: '/b' });
  });

  it("apply to the result of a route's snippet", async () => {
    for (const path of ['/a', '/en/a']) {
      await send('snippet', path, { 'x-list': 'client' });
      expect(got.get('app')).to.include({ url: '/v1/a', 'x-tenant': 'ann', 'x-list': 'filter' });
    }
    expect(await send('snippet', '/a?ban=1')).to.equal(403);
  });

  it("are visible to a filter in the rule's `filters`, before a policy's requestRewriter changes the path again", async () => {
    expect([await send('listed', '/admin'), await send('rewriter', '/admin')]).to.deep.equal([403, 403]);
    await send('rewriter');
    expect(got.get('app')).to.include({ url: '/v2/a', host: 'b.test', 'x-role': 'admin' });
  });

  it("hide a deleted header from the error page of a route's login, and the filter still sees the authenticated user", async () => {
    await send('pages');
    expect(got.get('other')).not.to.have.property('x-key');
    expect(await send('pages', '/a', { ...passwordOf('ann'), 'x-named': '1' })).to.equal(200);
  });

  it('reach a mirror, which does not get the headers that a snippet sets for proxy_pass', async () => {
    await send('mirror', '/v1');
    await until(() => got.has('other'));
    expect(got.get('app')).to.include({ 'x-secret': 's' });
    expect(got.get('other')).to.include({ 'x-tenant': 'ann' }).and.not.have.property('x-secret');
  });

  it("reach the backend of a snippet's proxy_pass, together with the verified identity", async () => {
    await send('identity', '/v1', { 'x-user': 'admin' });
    expect(got.get('app')).to.include({ 'x-tenant': 'ann', 'x-user': 'ann' });
  });
});
