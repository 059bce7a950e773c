import type { IncomingMessage, ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';

import { AccessFixture, type FixtureRequest, TestIssuer } from '../../support/access/access-fixture.js';
import { TestAuthority } from '../../support/certificates.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { decodeCheck, encodeVerdict, headerOf, type SeenCheck } from '../../support/engine/ext-authz.js';
import { needLoopbackRange } from '../../support/loopback.js';
import { until } from '../../support/until.js';

const NAME = 'proxy-authorization';
const KEY = 'a-key-that-is-long-enough';
const LOGIN = { name: 'login', port: 80 };
const API_KEY = { apiKey: { keysFrom: [{ name: 'keys' }], tokenFrom: ['header:Proxy-Authorization'] } };
const MIRROR = { type: 'RequestMirror', requestMirror: { backendRef: { name: 'app', port: 80 } } };
const external = (externalAuth: object) => ({ type: 'ExternalAuth', externalAuth });
const GRPC = external({ protocol: 'GRPC', backendRef: { name: 'check', port: 80 }, grpc: {} });
const LOGINS: Readonly<Record<string, { readonly policy?: object; readonly filter?: object }>> = {
  service: { policy: { authentication: { service: { backendRef: LOGIN } } } },
  'cached-decision': {
    policy: { authentication: { service: { backendRef: LOGIN, cache: { key: ['host'] } } } },
  },
  'api-key': { policy: { authentication: API_KEY } },
  subrequest: {
    policy: {
      nginx: {
        serverSnippets: [{ snippet: 'location = /check { internal; proxy_pass http://login.shop.svc; }' }],
        locationSnippet: 'auth_request /check;',
      },
    },
  },
  http: { filter: external({ protocol: 'HTTP', backendRef: LOGIN, http: { allowedHeaders: [NAME] } }) },
  grpc: { filter: GRPC },
};

describeOverProtocols('the headers, certificates and keys that authenticators get', function (protocol) {
  this.timeout(60_000);
  const fixture = new AccessFixture(protocol);
  const issuer = new TestIssuer();
  const versions = protocol === 'TCP' ? [{}, { isHttp2: true }, { isHttp10: true }] : [{}];
  const forwarded: string[] = [];
  let seen: SeenCheck['attributes'];
  let isIssuerDown = false;

  async function check(request: IncomingMessage, response: ServerResponse): Promise<void> {
    seen = decodeCheck((await buffer(request)).subarray(5)).attributes;
    const headers = [headerOf('set-cookie', 'state=1'), headerOf('set-cookie', 'nonce=2', { append: {} })];
    const message = encodeVerdict(
      seen.request.http.headers[NAME] === KEY
        ? { okResponse: {} }
        : { deniedResponse: { status: { code: 401 }, headers } },
    );
    response.setHeader('content-type', 'application/grpc');
    response.addTrailers({ 'grpc-status': '0' });
    response.end(Buffer.concat([Buffer.of(0, 0, 0, 0, message.length), message]));
  }

  before(async () => {
    fixture.service('app', ({ headers }, response) => {
      forwarded.push(JSON.stringify(headers));
      response.writeHead(200, { 'cache-control': 'max-age=60' }).end(String(forwarded.length));
    });
    fixture.service('login', ({ headers }, response) =>
      response.writeHead(headers[NAME] === KEY ? 200 : 401).end(),
    );
    fixture.service('check', (request, response) => void check(request, response));
    fixture.service('issuer', (_, response) =>
      response.writeHead(isIssuerDown ? 503 : 200).end(issuer.keys.inline),
    );
    fixture.secret('keys', { ann: KEY });
    for (const [name, { policy, filter }] of Object.entries(LOGINS)) {
      fixture.route(name, [{ filters: [filter ?? [], MIRROR].flat() }]);
      if (policy) fixture.traffic(name, policy);
      fixture.cache(name);
    }
    for (const name of ['open', 'keyed', 'snippet']) fixture.route(name);
    fixture.cache('keyed', { key: { headers: [NAME] } });
    fixture.traffic('snippet', {
      nginx: { locationSnippet: 'proxy_set_header X-Copy $http_proxy_authorization;' },
    });
    fixture.route('own-id', [{ filters: [GRPC] }]);
    fixture.traffic('own-id', {
      phase: 'Early',
      requestRewriter: ['X-Request-ID', 'X-Envoy-Retry-On'].map((name) => ['header', 'set', name, 'own']),
    });
    fixture.listenerSet('team', undefined, { filters: [GRPC] });
    fixture.traffic('team', {
      targetRefs: [{ group: 'gateway.networking.k8s.io', kind: 'ListenerSet', name: 'team' }],
      authentication: API_KEY,
    });
    for (const [name, path] of Object.entries({ busy: '/keys', idle: '/keys', other: '/other' })) {
      fixture.route(name);
      fixture.traffic(name, {
        authentication: { jwt: { keys: { backendRef: { name: 'issuer', port: 80 }, path } } },
      });
    }
    fixture.service('challenger', (_, response) =>
      response.writeHead(407, { 'proxy-authenticate': 'Basic' }).end(),
    );
    const backendRef = { name: 'challenger', port: 80 };
    fixture.route('challenging-backend', [{ backendRefs: [backendRef] }]);
    fixture.route('challenging-filter', [
      { filters: [external({ protocol: 'HTTP', backendRef, http: {} })] },
    ]);
    for (const [name, policy] of Object.entries({
      'challenging-service': { authentication: { service: { backendRef } } },
      jwt: { authentication: { jwt: { keys: issuer.keys, tokenFrom: [`header:${NAME}`] } } },
      schemes: { authentication: API_KEY },
      limited: { rateLimits: [{ keys: [`header:${NAME}`], limit: 1, window: '24h' }] },
      denying: { denyHeaders: [{ name: NAME, patterns: ['bob'] }] },
    })) {
      fixture.route(name);
      fixture.traffic(name, policy);
    }
    await fixture.start(protocol === 'TCP' ? 2 : 1);
  });

  after(() => fixture.stop());

  const send = (route: string, key?: string, rest: Partial<FixtureRequest> = {}) =>
    fixture.send({ host: `${route}.test`, headers: key === undefined ? {} : { [NAME]: key }, ...rest });

  for (const route of Object.keys(LOGINS))
    it(`${route}: Proxy-Authorization authenticates the client, and reaches no backend or mirror`, async () => {
      forwarded.length = 0;
      for (const version of versions) {
        const statuses = [];
        for (const key of [KEY, undefined, 'wrong', KEY])
          statuses.push((await send(route, key, version)).status);
        expect(statuses).to.deep.equal([200, 401, 401, 200]);
      }
      // No response is stored, so the backend and the mirror get each admitted request.
      await until(() => forwarded.length === 4 * versions.length);
      expect(forwarded.join()).not.to.include(KEY);
    });

  it('Proxy-Authorization is not forwarded on a route without authentication', async () => {
    for (const route of ['open', 'snippet'])
      for (const version of versions) expect((await send(route, KEY, version)).status).to.equal(200);
    expect(forwarded.join()).not.to.include(KEY);
  });

  it('Proxy-Authorization is accepted with the scheme Bearer for a JWT, and with Bearer or ApiKey for an API key', async () => {
    expect((await send('jwt', `Bearer ${await issuer.sign({ sub: 'ann' })}`)).status).to.equal(200);
    for (const scheme of ['Bearer', 'ApiKey'])
      expect((await send('schemes', `${scheme} ${KEY}`)).status).to.equal(200);
    const headers = { authorization: `ApiKey ${KEY}` };
    expect((await send('schemes', undefined, { headers })).status).to.equal(401);
  });

  it('rate limits and denyHeaders can read Proxy-Authorization', async () => {
    const statuses = [];
    for (const route of ['limited', 'denying'])
      for (const key of ['ann', 'ann', 'bob']) statuses.push((await send(route, key)).status);
    expect(statuses).to.deep.equal([200, 429, 200, 200, 200, 403]);
  });

  it('the client gets the Proxy-Authenticate of an authentication service, but not that of a backend', async () => {
    for (const source of ['service', 'filter', 'backend'])
      for (const version of versions) {
        const { status, headers } = await send(`challenging-${source}`, undefined, version);
        expect([status, headers['proxy-authenticate']]).to.deep.equal([
          407,
          source === 'backend' ? undefined : 'Basic',
        ]);
      }
  });

  it('each value of Proxy-Authorization has its own cache entry if key.headers lists that header', async () => {
    const { body } = await send('keyed', 'ann');
    expect((await send('keyed', 'bob')).body).not.to.equal(body);
    expect((await send('keyed', 'ann')).body).to.equal(body);
  });

  it("a gRPC service gets the gateway's values instead of forged x-envoy headers, and the client gets every header of its denial", async () => {
    const forged = {
      'x-request-id': 'a',
      'x-envoy-internal': 'true',
      'x-envoy-external-address': '10.0.0.1',
    };
    const { headers } = await send('grpc', undefined, { path: '/admin?a', headers: forged });
    const { http, time } = seen.request;
    expect(headers['set-cookie']).to.deep.equal(['state=1', 'nonce=2']);
    expect(http.headers).to.include({ ':path': '/admin?a', 'x-envoy-external-address': '127.0.0.1' });
    expect(http.headers).not.to.have.property('x-envoy-internal');
    // The peer is a trusted proxy.
    expect(http.headers['x-request-id']).to.equal('a');
    expect(http.id).to.match(/^[\da-f]{32}$/);
    expect(time.seconds).to.be.closeTo(Date.now() / 1000, 60);
  });

  it("a gRPC service and the backend get the request ID and x-envoy headers of the gateway or a policy, and not the client's", async function () {
    needLoopbackRange(this);
    for (const [route, expected] of Object.entries({ grpc: /^[\da-f]{32}$/, 'own-id': /^own$/ }))
      for (const sent of [{}, { 'x-request-id': 'forged', 'x-envoy-retry-on': 'forged' }]) {
        forwarded.length = 0;
        await send(route, undefined, { isDirect: true, headers: { [NAME]: KEY, ...sent } });
        await until(() => forwarded.length === (route === 'grpc' ? 2 : 1));
        const id = seen.request.http.headers['x-request-id'];
        expect(id).to.match(expected);
        expect(forwarded[0]?.includes('x-envoy-retry-on')).to.equal(route === 'own-id');
        expect(forwarded[0]).to.include(`"x-request-id":"${id}"`);
      }
  });

  it('a gRPC service gets the client certificate and its principal only if the certificate is verified', async () => {
    for (const [certificate, principal] of [
      [fixture.authority.client('ann'), 'CN=ann'],
      [fixture.authority.client('ann', { dnsNames: ['a.test'] }), 'a.test'],
      [fixture.authority.client('ann', { dnsNames: ['a.test'], uris: ['spiffe://a/b'] }), 'spiffe://a/b'],
      [new TestAuthority().client('ann'), ''],
    ] as const) {
      await send('grpc', undefined, { certificate });
      expect([seen.source.principal, seen.tlsSession?.sni]).to.deep.equal([principal, 'grpc.test']);
      expect(seen.source.certificate === '').to.equal(principal === '');
    }
  });

  if (protocol !== 'TCP') return;

  it("a route's gRPC service does not get the Proxy-Authorization that a ListenerSet's login reads", async () => {
    await send('team', KEY);
    expect(seen.request.http.host).to.equal('team.test');
    expect(seen.request.http.headers).not.to.have.property(NAME);
  });

  it('fetched JWT keys stay usable while the issuer is down, for every worker and policy with the same key source', async () => {
    const headers = { authorization: `Bearer ${await issuer.sign({ sub: 'ann' })}` };
    const statusOf = async (route: string) => (await send(route, undefined, { headers })).status;
    expect(await statusOf('busy')).to.equal(200);
    isIssuerDown = true;
    expect(await statusOf('other')).to.equal(503);
    for (let i = 0; i < 10; i++)
      expect([await statusOf('busy'), await statusOf('idle')]).to.deep.equal([200, 200]);
  });
});
