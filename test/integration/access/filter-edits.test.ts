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
  phase: 'Late',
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

describe("the request edits of a TricksterFilter in a Gateway's Late policy", function () {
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
    fixture.gatewayTraffic({ phase: 'Late', filters: [{ name: 'sign' }] });
    for (const [name, key] of Object.entries({ header: 'header:X-Key', query: 'query:key' }))
      add(name, [], {
        rateLimits: [{ limit: 1, window: '24h', keys: [key] }],
        nginx: { locationSnippet: 'add_header X-A b;' },
      });
    add('external', [AUTH]);
    add('modifier', [ROLE, AUTH]);
    add('listed', [AUTH, PATHS]);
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
    add('password', [], {
      authentication: { basic: BASIC },
    });
    add('mirror', [], { ...passing('X-Secret s'), mirror: ref('other') });
    add('identity', [AUTH], passing('X-User $http_x_user'));
    await fixture.start(1, { defaults: { filters: true } });
    // Mutation tests need the engine in their own thread.
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  for (const name of ['external', 'modifier', 'listed', 'service'])
    it(`reach the backend, while the authentication checks the client's request: ${name}`, async () => {
      await send(name, '/a?key=1&b=2', { authorization: 'Bearer ann' });
      expect(got.get('login')).to.include({
        authorization: 'Bearer ann',
        ...(name !== 'service' && { url: '/a?key=1&b=2' }),
      });
      expect(got.has('login again')).to.equal(false);
      expect(got.get('app')).to.include({
        url: '/v1/a?b=2',
        authorization: 'Bearer backend',
        'x-list': 'filter',
      });
    });

  for (const name of ['header', 'query'])
    it(`do not affect a route's rate limit, which still counts by the value that the filter deletes: ${name}`, async () => {
      const statuses = [];
      for (const key of ['a', 'b', 'a']) statuses.push(await send(name, `/a?key=${key}`, { 'x-key': key }));
      expect(statuses).to.deep.equal([200, 200, 429]);
    });

  it("apply to the result of a route's snippet", async () => {
    for (const path of ['/a', '/en/a']) {
      await send('snippet', path, { 'x-list': 'client' });
      expect(got.get('app')).to.include({ url: '/v1/a', 'x-tenant': 'ann', 'x-list': 'filter' });
    }
    expect(await send('snippet', '/a?ban=1')).to.equal(403);
  });

  it("are visible to a filter in the rule's `filters`, before a policy's requestRewriter has the last word", async () => {
    expect([await send('listed', '/admin'), await send('rewriter', '/admin')]).to.deep.equal([403, 403]);
    await send('rewriter');
    expect(got.get('app')).to.include({ url: '/v2/a', host: 'b.test' }).and.not.have.property('x-role');
  });

  it("follow a route's login, whose user the filter sees", async () => {
    expect(await send('password', '/a', { ...passwordOf('ann'), 'x-named': '1' })).to.equal(200);
  });

  it('do not reach a mirror, and neither do the headers that a snippet sets for proxy_pass', async () => {
    await send('mirror', '/v1');
    await until(() => got.has('other'));
    expect(got.get('app')).to.include({ 'x-secret': 's' });
    expect(got.get('other')).to.include({ url: '/v1' }).and.not.have.any.keys('x-tenant', 'x-secret');
  });

  it("reach the backend of a snippet's proxy_pass, together with the verified identity", async () => {
    await send('identity', '/v1', { 'x-user': 'admin' });
    expect(got.get('app')).to.include({ 'x-tenant': 'ann', 'x-user': 'ann' });
  });
});
