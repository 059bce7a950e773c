import { expect } from 'chai';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import { encodeVerdict, headerOf } from '../../support/engine/ext-authz.js';

const externalAuth = (spec: object) => ({ type: 'ExternalAuth', externalAuth: spec });
const AUTH = externalAuth({
  protocol: 'HTTP',
  backendRef: { name: 'login', port: 80 },
  http: { allowedResponseHeaders: ['X-Team'] },
});
const GRPC_AUTH = externalAuth({ protocol: 'GRPC', backendRef: { name: 'grpc', port: 80 }, grpc: {} });
const STRIP = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
};
const REMOVE_USER = { type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['X-User'] } };
const API = { path: { value: '/api' } };
const script = (name: string) => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
});

const DENY = `return new Response('', { status: 403 });`;
const FILTERS = {
  admins: `if (headers.get('x-user') !== 'admin') ${DENY}`,
  listing: `if (new Map(headers).get('x-team') === 'red') ${DENY}`,
  paths: `if (url.pathname === '/api/admin' || !headers.has('x-key')) ${DENY} headers.delete('x-key');`,
  prefix: `url.pathname = '/v1' + url.pathname; url.searchParams.append('v', '1');`,
  tenant: `url.searchParams.set('tenant', headers.get('x-tenant') ?? 'ann');`,
};

describe('guards that run before a rewrite or an authentication', function () {
  this.timeout(60_000);
  const fixture = new AccessFixture();

  /** Returns the URL that the backend got, or the status of a refusal. */
  async function get(name: string, path = '/', headers = {}): Promise<string | number> {
    const { status, body } = await fixture.send({
      host: `${name}.test`,
      path,
      headers: { 'x-key': '1', ...headers },
    });
    return status === 200 ? body : status;
  }

  function addOwners(name: string, filter: keyof typeof FILTERS, snippet: string): void {
    fixture.listenerSet(name);
    const targetRefs = [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name }];
    fixture.traffic(name, { targetRefs, filters: [{ name: filter }] });
    fixture.traffic(name, { nginx: { serverSnippets: [{ snippet }] } });
  }

  before(async () => {
    fixture.service('app', ({ url }, response) => response.end(url));
    fixture.service('login', (_request, response) => response.setHeader('x-team', 'red').end());
    fixture.service('grpc', (request, response) => {
      const message = encodeVerdict({
        status: { code: 0 },
        okResponse: { headers: [headerOf('x-user', 'ann')] },
      });
      request.resume().on('end', () => {
        response.setHeader('content-type', 'application/grpc');
        response.addTrailers({ 'grpc-status': '0' });
        response.end(Buffer.concat([Buffer.from([0, 0, 0, 0, message.length]), message]));
      });
    });
    for (const [name, body] of Object.entries(FILTERS))
      fixture.filter(name, `export function onRequest({ url, headers }) { ${body} }`);
    fixture.route('grpc', [
      { matches: [API], filters: [script('admins'), GRPC_AUTH] },
      { filters: [script('paths'), GRPC_AUTH] },
    ]);
    fixture.route('listing', [{ filters: [script('listing'), AUTH] }]);
    for (const flag of ['last', 'break']) addOwners(flag, 'paths', `rewrite ^/en/(.*) /$1 ${flag};`);
    addOwners(
      'prefix',
      'prefix',
      'rewrite ^/old /new last; location /admin { deny all; } location /v1/closed { deny all; }',
    );
    fixture.route('policy', [{ matches: [API], filters: [STRIP, AUTH] }]);
    fixture.traffic('policy', { filters: [{ name: 'paths' }] });
    fixture.route('query', [
      { matches: [API], filters: [STRIP, script('tenant')] },
      { matches: [{ ...API, queryParams: [{ name: 'tenant', value: 'root' }] }], filters: [AUTH] },
      { filters: [AUTH] },
    ]);
    for (const key of ['user', 'team']) {
      fixture.route(key, [{ filters: [REMOVE_USER, AUTH] }]);
      fixture.traffic(key, {
        authentication: { basic: { ...BASIC, userHeader: 'X-User' } },
        rateLimits: [{ limit: 1, window: '24h', keys: [`header:x-${key}`] }],
      });
    }
    const removeKey = { ...REMOVE_USER, requestHeaderModifier: { remove: ['X-Key'] } };
    for (const [name, filter] of Object.entries({ modified: removeKey, filtered: script('paths') })) {
      fixture.route(name, [{ filters: [filter, GRPC_AUTH] }]);
      fixture.traffic(name, { rateLimits: [{ limit: 1, window: '24h', keys: ['header:x-key'] }] });
    }
    await fixture.start(1, { defaults: { filters: true } });
  });

  after(() => fixture.stop());

  it('decide by the header of a later gRPC service, and not by a forged one', async () => {
    expect([await get('grpc', '/api', { 'x-user': 'admin' }), await get('grpc')]).to.deep.equal([403, '/']);
  });

  it('see the identity header of a later service when they iterate over all headers', async () => {
    expect([await get('listing'), await get('listing', '/', { 'x-team': 'red' })]).to.deep.equal([403, 403]);
  });

  for (const flag of ['last', 'break'])
    it(`check the path of a route's rewrite with ${flag}`, async () => {
      expect([await get(flag, '/en/api/admin'), await get(flag, '/en/a')]).to.deep.equal([403, '/a']);
    });

  it("do not bypass the locations of a route's snippet by changing the path", async () => {
    expect([await get('prefix', '/admin'), await get('prefix', '/closed')]).to.deep.equal([403, 500]);
  });

  it('change the URL once', async () => {
    expect([await get('prefix', '/a'), await get('prefix', '/old?q')]).to.deep.equal([
      '/v1/a?v=1',
      '/v1/new?q&v=1',
    ]);
  });

  it('of a policy see the path before a URLRewrite that precedes ExternalAuth', async () => {
    expect([await get('policy', '/api/admin'), await get('policy', '/api/a')]).to.deep.equal([403, '/a']);
  });

  it('let a filter change the query after a URLRewrite, unless another rule guards that query', async () => {
    expect(await get('query', '/api/a')).to.equal('/a?tenant=ann');
    expect(await get('query', '/api/a', { 'x-tenant': 'root' })).to.equal(500);
  });

  for (const name of ['modified', 'filtered'])
    it(`count a rate limit by a header that is removed before a gRPC service: ${name}`, async () => {
      const results = [];
      for (const key of ['a', 'b', 'a']) results.push(await get(name, '/', { 'x-key': key }));
      expect(results).to.deep.equal(['/', '/', 429]);
    });

  it('count a rate limit by a verified header before a modifier removes it, or by a header of ExternalAuth after its call', async () => {
    const results = [];
    for (const name of ['user', 'team'])
      for (const user of ['ann', 'bob', 'ann'])
        results.push(await get(name, '/', { ...passwordOf(user), 'x-team': user }));
    expect(results).to.deep.equal(['/', '/', 429, '/', 429, 429]);
  });
});
