import type { IncomingHttpHeaders } from 'node:http';

import { expect } from 'chai';

import type { Explanation } from '../../../src/operations/management/api/routes.js';
import { AccessFixture } from '../../support/access/access-fixture.js';
import * as k8s from '../../support/manifests.js';
import { until } from '../../support/until.js';

const ref = (name: string) => ({ backendRef: { name, port: 80 } });
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    ...ref('login'),
    http: { path: '/auth', allowedHeaders: ['X-Role', 'X-Key'], allowedResponseHeaders: ['X-User'] },
  },
};
const script = (name: string) => ({
  type: 'ExtensionRef',
  extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
});
const TAG = {
  type: 'RequestHeaderModifier',
  requestHeaderModifier: { set: [{ name: 'X-Tag', value: '1' }] },
};
const ADMIN = { requestRewriter: [['header', 'set', 'X-Role', 'admin']] };
const PROXY_ADMIN = { nginx: { locationSnippet: 'proxy_set_header X-Role admin;' } };
const filters = (...names: string[]) => ({ filters: names.map((name) => ({ name })) });
const rewriting = (...instruction: string[]) => ({ requestRewriter: [instruction] });
const limitBy = (key: string) => ({ rateLimits: [{ limit: 100, window: '24h', keys: [key] }] });

const SOURCES = {
  empty: 'export function onRequest() {}',
  role: `export function onRequest({ headers }) { headers.set('x-role', 'admin'); }`,
  move: `export function onRequest({ url }) { url.pathname = '/admin/x'; }`,
  check: `export function onRequest({ url, headers }) {
    headers.set('x-checked', [url.pathname, headers.get('x-role'), headers.get('x-user')].join());
  }`,
  user: `export function onRequest({ headers }) { headers.set('x-checked', headers.get('x-user')); }`,
  key: `export function onRequest({ headers }) { headers.delete('x-key'); }`,
  reader: `export function onResponse({ headers }, request) { headers.set('x-kept', request.headers.get('x-key') ?? 'none'); }`,
};

function addServices(fixture: AccessFixture, got = new Map<string, IncomingHttpHeaders>()): void {
  for (const name of ['app', 'login', 'mirror'])
    fixture.service(name, ({ url, headers }, response) => {
      got.set(name, { url, ...headers });
      response
        .writeHead(name === 'login' && headers['x-role'] === 'admin' ? 403 : 200, { 'x-user': 'ann' })
        .end();
    });
  for (const [name, source] of Object.entries(SOURCES)) fixture.filter(name, source);
}

describe('a rule that combines authentication with TricksterFilters, rewrites or limits', function () {
  this.timeout(120_000);
  const fixture = new AccessFixture();
  const got = new Map<string, IncomingHttpHeaders>();

  const explained = new Map<string, readonly string[] | undefined>();

  function send(name: string, path = '/') {
    got.clear();
    const headers = { 'x-role': 'guest', 'x-user': 'forged', 'x-key': 'secret' };
    return fixture.send({ host: `${name}.test`, path, headers });
  }

  async function stepsOf(name: string) {
    const query = new URLSearchParams({ url: `http://${name}.test:${fixture.httpPort}/` });
    const response = await fetch(
      `http://127.0.0.1:${fixture.managementPort}/trickster/explain?${query.toString()}`,
    );
    return ((await response.json()) as Explanation).answers?.[0]?.rule?.steps;
  }

  function add(name: string, rule: object, ...policies: object[]): void {
    fixture.route(name, [rule]);
    for (const policy of policies) fixture.traffic(name, policy);
  }

  before(async () => {
    addServices(fixture, got);
    const nginx = {
      httpSnippet: 'map $http_x_user $group { default other; ann staff; }',
      locationSnippet: 'proxy_set_header X-Group $group;',
    };
    add('map', { filters: [AUTH] }, { nginx, phase: 'Late' });
    const requestRewriter = [
      ['path', 'replace', '/a', '/a/a'],
      ['header', 'append', 'X-Tag', 'editor'],
    ];
    add('once', { filters: [AUTH] }, { requestRewriter, phase: 'Late', ...filters('check') });

    const returning = (allowedHeaders: string[], name: string) => ({
      filters: [
        {
          ...AUTH,
          externalAuth: {
            protocol: 'HTTP',
            ...ref('issuer'),
            http: { allowedHeaders, allowedResponseHeaders: [name] },
          },
        },
      ],
    });
    fixture.service('issuer', ({ headers }, response) =>
      response
        .writeHead(headers['x-role'] === 'admin' ? 403 : 200, {
          'x-role': 'guest',
          ...(headers.cookie === undefined && { 'x-api-key': 'inner' }),
        })
        .end(),
    );
    add('both-lists', returning(['X-Role'], 'X-Role'), { ...ADMIN, phase: 'Early' });
    add('api-key', returning(['Cookie'], 'X-API-Key'), { authentication: { service: ref('login') } });

    add('twice', { filters: [script('role'), AUTH] }, { phase: 'Early', ...filters('role') });
    add('twice-other', { filters: [script('empty'), AUTH] }, { phase: 'Late', ...filters('empty', 'user') });

    const backendRefs = [{ name: 'app', port: 80, filters: [AUTH] }];
    add('ref-filter', { backendRefs }, filters('check'));
    add('ref-limit', { backendRefs }, limitBy('header:X-User'));
    add('ref-other', { backendRefs }, { ...limitBy('header:X-Role'), ...filters('empty') });
    const bot = { ...TAG, requestHeaderModifier: { set: [{ name: 'X-User', value: 'bot' }] } };
    add('ref-mirror', {
      backendRefs,
      filters: [bot, { type: 'RequestMirror', requestMirror: ref('mirror') }],
    });

    const denial = { ipACL: { allow: ['192.0.2.0/24'] } };
    add('keep', {}, denial, filters('reader'));
    add('keep-snippet', {}, denial, {
      nginx: { locationSnippet: 'more_set_headers "X-Kept: $http_x_key";' },
    });
    fixture.listenerSet('set', { requests: [AUTH] });
    fixture.traffic('set', filters('check'));
    fixture.object(
      k8s.httpRoute('shop/by-key', { kind: 'ListenerSet', name: 'set' }, [
        {
          matches: [{ path: { value: '/key' }, headers: [{ name: 'X-Key', value: 'secret' }] }],
          backendRefs: [{ name: 'mirror', port: 80 }],
        },
      ]),
    );
    fixture.gatewayTraffic({ phase: 'Early', ...filters('key') });
    await fixture.start(1, { defaults: { filters: true } });
    for (const name of ['set', 'ref-other']) explained.set(name, await stepsOf(name));
    // Mutation tests need the engine in their own thread.
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  it('ExternalAuth checks a header that it both receives and returns, if an Early rewrite sets it', async () => {
    expect((await send('both-lists')).status).to.equal(403);
  });

  it("the client's X-API-Key reaches an earlier service, but not the backend, if ExternalAuth may set it", async () => {
    for (const [extra, key] of [
      [{}, 'inner'],
      [{ cookie: 'a=b' }, undefined],
    ] as const) {
      const { status } = await fixture.send({
        host: 'api-key.test',
        path: '/',
        headers: { 'x-api-key': 'ann', ...extra },
      });
      expect([status, got.get('login')?.['x-api-key'], got.get('app')?.['x-api-key']]).to.deep.equal([
        200,
        'ann',
        key,
      ]);
    }
  });

  it('a Late rewrite runs once, with the verified identity', async () => {
    await send('once', '/a');
    expect(got.get('app')).to.include({ url: '/a/a', 'x-tag': 'editor', 'x-checked': '/a,guest,ann' });
    await send('map');
    expect(got.get('app')).to.include({ 'x-group': 'staff' });
  });

  it('ExternalAuth checks the edits of an Early filter that is attached twice', async () => {
    expect((await send('twice')).status).to.equal(403);
  });

  it("if a filter is both in a policy and listed before ExternalAuth, the policy's other filters still see the verified identity", async () => {
    expect((await send('twice-other')).status).to.equal(200);
    expect(got.get('app')).to.include({ 'x-checked': 'ann' });
  });

  it('a filter or rate limit that reads an identity header before the ExternalAuth of a backendRef fails closed with 500', async () => {
    for (const name of ['ref-filter', 'ref-limit']) expect((await send(name)).status, name).to.equal(500);
    expect((await send('ref-other')).status).to.equal(200);
  });

  it("a mirror gets the identity header from the rule's modifier, and the backend gets the one from its backendRef's ExternalAuth", async () => {
    await send('ref-mirror');
    await until(() => got.has('mirror'));
    expect(got.get('mirror')).to.include({ 'x-user': 'bot' });
    expect(got.get('app')).to.include({ 'x-user': 'ann' });
  });

  it("a route cannot read a header that the Gateway's filter deletes by denying the request and reading it in a response step", async () => {
    const { status, headers } = await send('keep');
    expect([status, headers['x-kept']]).to.deep.equal([403, 'none']);
    const denied = await send('keep-snippet');
    expect(denied.status).to.equal(403);
    expect(JSON.stringify(denied.headers)).not.to.contain('secret');
  });

  it("routes behind a listener filter can match on a header that the Gateway's filter deletes", async () => {
    expect((await send('set', '/key')).status).to.equal(200);
    expect(got.get('mirror')).to.include({ url: '/key' }).and.not.have.property('x-key');
  });

  it('explain lists the ExternalAuth of listeners and backendRefs', () => {
    expect(explained.get('set')?.[0]).to.equal('ExternalAuth (ListenerSet shop/set, listener http)');
    expect(explained.get('ref-other')?.at(-1)).to.equal('ExternalAuth (backendRef Service/shop/app/80)');
  });
});

describe('a request whose escaped or rewritten path matches another rule with edits before ExternalAuth', function () {
  this.timeout(120_000);
  const fixture = new AccessFixture();
  const send = (name: string, path: string) =>
    fixture.send({ host: `${name}.test`, path, headers: { 'x-role': 'guest' } });

  before(async () => {
    addServices(fixture);
    const admin = { name: 'admin', matches: [{ path: { value: '/admin' } }], filters: [AUTH] };
    const moving = { matches: [{ path: { value: '/move' } }], filters: [AUTH, script('move')] };
    for (const [name, policy] of Object.entries({ escaped: ADMIN, 'escaped-snippet': PROXY_ADMIN })) {
      fixture.route(name, [admin, moving, {}]);
      fixture.traffic(`${name}/admin`, { ...policy, phase: 'Early' });
    }
    const strip = {
      type: 'URLRewrite',
      urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
    };
    fixture.route('tagged', [{ ...admin, filters: [TAG, AUTH] }, moving, {}]);
    fixture.route('stripped', [{ ...admin, filters: [strip, AUTH] }, {}]);
    fixture.route('tagged-policy', [admin, {}]);
    fixture.traffic('tagged-policy/admin', rewriting('header', 'set', 'X-Tag', '1'));
    fixture.route('stripped-filter', [{ ...admin, filters: [strip, script('empty')] }, {}]);
    fixture.route('stripped-policy', [admin, {}]);
    fixture.traffic('stripped-policy/admin', {
      ...rewriting('path', 'replace', '/admin', '/internal'),
      phase: 'Early',
    });
    fixture.route('escaped-shared', [admin, {}]);
    fixture.traffic('escaped-shared', { ...ADMIN, phase: 'Early' });
    fixture.route('escaped-rewriter', [admin, { name: 'open' }]);
    fixture.traffic('escaped-rewriter/open', ADMIN);
    fixture.route('escaped-filter', [admin, { name: 'open' }]);
    fixture.traffic('escaped-filter/open', filters('role'));
    fixture.route('escaped-cache', [admin, { name: 'open' }]);
    fixture.cache('escaped-cache/open', { requestHeaders: { 'X-Role': 'admin' } });
    fixture.route('escaped-reader', [admin, { name: 'open' }]);
    fixture.traffic('escaped-reader/open', filters('reader'));

    await fixture.start(1, { defaults: { filters: true } });
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  it('neither an escaped path nor a changed URL avoids a rewrite or filter in front of ExternalAuth', async () => {
    for (const name of [
      'escaped',
      'escaped-snippet',
      'escaped-filter',
      'escaped-cache',
      'escaped-rewriter',
      'stripped',
      'stripped-filter',
      'stripped-policy',
    ])
      for (const path of ['/admin%2Fx', '/admin;a/x'])
        expect((await send(name, path)).status, name).to.equal(400);
    for (const name of ['escaped', 'escaped-snippet'])
      expect((await send(name, '/move')).status, name).to.equal(500);
    expect((await send('escaped-shared', '/admin%2Fx')).status).to.equal(403);
  });

  it('is allowed or denied by that ExternalAuth if the edits do not change what the service receives', async () => {
    for (const [name, path] of [
      ['tagged', '/move'],
      ['tagged', '/admin%2Fx'],
      ['escaped-reader', '/admin%2Fx'],
      ['tagged-policy', '/admin;jsessionid=1'],
    ] as const) {
      const denied = await fixture.send({ host: `${name}.test`, path, headers: { 'x-role': 'admin' } });
      expect([(await send(name, path)).status, denied.status], path).to.deep.equal([200, 403]);
    }
  });
});

describe('an API key that ExternalAuth checks', function () {
  this.timeout(120_000);
  const fixture = new AccessFixture();
  let calls = 0;

  /** Returns the user and the key that the backend got, or the status of a refusal. */
  async function send(name: string, headers: Record<string, string> = { 'x-key': 'ann' }) {
    calls = 0;
    const { status, body } = await fixture.send({ host: `${name}.test`, path: '/', headers });
    return status === 200 ? body : status;
  }

  before(async () => {
    fixture.service('app', ({ headers }, response) =>
      response.end([headers['x-user'], headers['x-key']].join()),
    );
    fixture.service('login', ({ headers: { 'x-key': key } }, response) => {
      calls++;
      response.writeHead(key ? 200 : 401, { 'x-user': key ?? '' }).end();
    });
    fixture.filter('key', SOURCES.key);
    fixture.filter('swap', `export function onRequest({ headers }) { headers.set('x-key', 'backend'); }`);
    fixture.filter(
      'greet',
      `export function onRequest({ headers }) { return new Response(headers.get('x-user') ?? ''); }`,
    );
    for (const [name, policy] of Object.entries({
      'filter-sets': filters('swap'),
      'filter-removes': filters('key'),
      'rewrite-sets': rewriting('header', 'set', 'X-Key', 'backend'),
      'rewrite-removes': rewriting('header', 'delete', 'X-Key'),
      'no-user': rewriting('header', 'delete', 'X-User'),
      personal: filters('greet'),
    })) {
      fixture.route(name, [{ filters: [TAG, AUTH] }]);
      fixture.traffic(name, { phase: 'Late', ...policy });
    }
    await fixture.start(1, { defaults: { filters: true } });
    await fixture.moveToThisThread();
  });

  after(() => fixture.stop());

  it('identifies the user in one call, even if a Late policy replaces or removes it', async () => {
    for (const editor of ['filter', 'rewrite']) {
      expect([await send(`${editor}-sets`), calls], editor).to.deep.equal(['ann,backend', 1]);
      expect([await send(`${editor}-removes`), calls], editor).to.deep.equal(['ann,', 1]);
      expect(await send(`${editor}-sets`, {}), editor).to.equal(401);
    }
  });

  it('is required before a Late filter may respond', async () => {
    expect([await send('personal', {}), await send('personal')]).to.deep.equal([401, 'ann']);
  });

  it('reaches the backend without the identity header if a Late rewrite deletes that header', async () => {
    expect(await send('no-user')).to.equal(',ann');
  });
});
