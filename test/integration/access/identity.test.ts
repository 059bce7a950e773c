import { expect } from 'chai';

import {
  AccessFixture,
  BASIC,
  type FixtureRequest,
  passwordOf,
  TestIssuer,
} from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';
import { needLoopbackRange } from '../../support/loopback.js';

const ORIGIN = 'https://app.test';

describeOverProtocols('authentication and gateway-generated responses', function (protocol) {
  this.timeout(60_000);
  const fixture = new AccessFixture(protocol);
  const [issuer, partner] = [new TestIssuer(), new TestIssuer()];
  const { keys } = issuer;
  const auth = { name: 'auth', port: 80 };
  const bearer = async (claims: object | string, by = issuer) => ({
    authorization: `Bearer ${await by.sign(claims)}`,
  });
  const guarded = (name: string, policy: object, rules?: readonly object[]): void => {
    fixture.route(name, rules);
    fixture.traffic(name, policy);
  };
  const statusesOf = async (
    host: string,
    all: readonly NonNullable<FixtureRequest['headers']>[],
  ): Promise<string> => {
    const statuses = [];
    for (const headers of all) statuses.push((await fixture.send({ host, headers })).status);
    return statuses.join(' ');
  };
  const forwarded = async (request: FixtureRequest): Promise<unknown> =>
    JSON.parse((await fixture.send(request)).body);

  fixture.service('app', ({ headers }, response) => response.end(JSON.stringify(headers)));
  fixture.service('silent', () => undefined);
  fixture.service('auth', ({ headers }, response) => {
    const user = headers.authorization ?? (headers['x-real-ip'] === '192.0.2.10' ? 'office' : undefined);
    response
      .writeHead(user === undefined ? 401 : 200, {
        'x-user': user ?? '',
        'set-cookie': `session=${user ?? ''}`,
      })
      .end();
  });
  fixture.service('by-address', ({ headers }, response) =>
    response.writeHead(headers['x-real-ip'] === '192.0.2.10' ? 200 : 401).end(),
  );
  before(() => fixture.start());
  after(() => fixture.stop());

  guarded('remembered', {
    authentication: {
      service: { backendRef: { name: 'by-address', port: 80 }, cache: { key: ['client_ip'] } },
    },
  });
  it('an auth decision that is cached by client_ip does not allow another client behind the same proxy', async () => {
    const clients = ['192.0.2.10', '203.0.113.7', '::ffff:c000:20a'].map((address) => ({
      'x-forwarded-for': address,
    }));
    expect(await statusesOf('remembered.test', clients)).to.equal('200 401 200');
  });

  guarded('office', { authentication: { service: { backendRef: auth, cache: { key: ['client_ip'] } } } });
  it('concurrent clients at one address do not share a decision that sets a cookie', async () => {
    const users = ['ann', 'bob', 'eve', 'joe'];
    const responses = await Promise.all(
      users.map((authorization) => fixture.send({ host: 'office.test', headers: { authorization } })),
    );
    expect(responses.map(({ headers }) => headers['set-cookie']?.[0])).to.deep.equal(
      users.map((user) => `session=${user}`),
    );
  });

  fixture.route('moved', [
    {
      backendRefs: [],
      filters: [
        {
          type: 'RequestRedirect',
          requestRedirect: { path: { type: 'ReplaceFullPath', replaceFullPath: '/new' } },
        },
      ],
    },
  ]);
  it('a redirect keeps the origin that a trusted proxy reports', async function () {
    needLoopbackRange(this);
    const headers = { 'x-forwarded-proto': 'https', 'x-forwarded-host': 'www.test' };
    expect((await fixture.send({ host: 'moved.test', headers })).headers.location).to.equal(
      'https://www.test/new',
    );
    const direct = await fixture.send({ host: 'moved.test', headers, isDirect: true });
    const scheme = protocol === 'TCP' ? 'http' : 'https';
    expect(direct.headers.location?.replace(/:\d+/, '')).to.equal(`${scheme}://moved.test/new`);
  });

  const externalAuth = { protocol: 'HTTP', backendRef: auth, http: { allowedResponseHeaders: ['X-User'] } };
  const authorized = [{ filters: [{ type: 'ExternalAuth', externalAuth }] }];
  guarded(
    'excepted',
    { authentication: { basic: { ...BASIC, userHeader: 'X-User' }, exceptPaths: ['/public'] } },
    [{ matches: [{ path: { value: '/public' } }] }, {}],
  );
  fixture.route('filtered', authorized);
  fixture.route('modified', [
    { filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['X-User'] } }] },
  ]);
  guarded('rewritten', { requestRewriter: [['header', 'set', 'X-User', 'nobody']] });
  for (const name of ['excepted', 'filtered', 'modified', 'rewritten'])
    for (const isHttp2 of [false, true])
      it(`a client's X-User and X_User do not reach the backend on the route "${name}", over HTTP/${isHttp2 ? 2 : 1}`, async () => {
        const headers = {
          authorization: 'ann',
          'x-user': 'root',
          x_user: 'root',
          x_real_ip: 'root',
          x_other: 'kept',
        };
        const received = await forwarded({ host: `${name}.test`, path: '/public', headers, isHttp2 });
        expect(received).to.include({ x_other: 'kept' });
        expect(JSON.stringify(received)).to.not.include('root');
      });

  guarded('claims', {
    authentication: {
      jwt: {
        keys,
        requiredClaims: [{ claim: 'id', values: ['9007199254740993'] }],
        claimHeaders: { id: 'X-Id', sub: 'X-User' },
      },
    },
  });
  it('a large integer claim is compared and forwarded exactly, and a claim with trailing whitespace is not forwarded', async () => {
    const headers = await bearer('{"id":9007199254740993,"sub":"admin "}');
    expect(await forwarded({ host: 'claims.test', headers }))
      .to.include({ 'x-id': '9007199254740993' })
      .and.not.have.property('x-user');
    expect(await statusesOf('claims.test', [await bearer('{"id":9007199254740992}')])).to.equal('403');
  });

  const jwt = { keys, claimHeaders: { sub: 'X-User' } };
  const limit = (key: string) => [{ keys: [key], limit: 1, window: '24h' }];
  for (const [name, key] of [
    ['user', 'user'],
    ['claim', 'claim:sub'],
    ['header', 'header:X-User'],
  ] as const) {
    guarded(`by-${name}`, { authentication: { jwt }, rateLimits: limit(key) });
    it(`a rate limit by ${key} has one counter for each authenticated user`, async () => {
      const [ann, bob] = [await bearer({ sub: 'ann' }), await bearer({ sub: 'bob' })];
      const requests = [
        { 'x-user': 'bob' },
        ann,
        { ...(await bearer({ sub: 'ann', jti: '2' })), 'x-user': 'other' },
        bob,
      ];
      expect(await statusesOf(`by-${name}.test`, requests)).to.equal('401 200 429 200');
    });
  }

  guarded('by-filter', { rateLimits: limit('header:X-User') }, authorized);
  it("a rate limit by a header that ExternalAuth returns counts by the service's value, and not the client's", async () => {
    const requests = [
      { authorization: 'ann' },
      { authorization: 'ann', 'x-user': 'other' },
      { authorization: 'bob' },
    ];
    expect(await statusesOf('by-filter.test', requests)).to.equal('200 429 200');
  });

  guarded('by-ip', { authentication: { jwt }, rateLimits: limit('client_ip') });
  it('a rate limit by client_ip also counts requests that fail authentication', async () => {
    expect(await statusesOf('by-ip.test', [{}, {}])).to.equal('401 429');
  });

  guarded('issuers', {
    authentication: {
      jwt: {
        keys,
        issuer: 'one',
        additionalIssuers: [
          { issuer: 'alias' },
          { issuer: 'partner', keys: partner.keys, audiences: ['shop'] },
        ],
      },
    },
  });
  it('each of several issuers is accepted with its own keys and audiences only', async () => {
    const good = [
      bearer({ iss: 'one' }),
      bearer({ iss: 'alias' }),
      bearer({ iss: 'partner', aud: 'shop' }, partner),
    ];
    const bad = [
      bearer({ iss: 'other' }),
      bearer({ iss: 'one' }, partner),
      bearer({ iss: 'partner', aud: 'shop' }),
      bearer({ iss: 'partner' }, partner),
    ];
    expect(await statusesOf('issuers.test', await Promise.all([...good, ...bad]))).to.equal(
      '200 200 200 401 401 401 401',
    );
  });

  guarded('series', { authentication: { jwt: { keys, tokenFrom: ['header:X-Token'] } } }, [
    { backendRefs: [{ name: 'prometheus', port: 80 }] },
  ]);
  fixture.cache('series', { provider: 'prometheus' });
  fixture.service('prometheus', ({ headers }, response) => {
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ status: 'success', data: [headers['x-token']] }));
  });
  it('the time-series cache separates users whose token is in a custom header', async () => {
    const results = [];
    for (const sub of ['ann', 'bob', 'ann']) {
      const token = await issuer.sign({ sub });
      const { headers, body } = await fixture.send({
        host: 'series.test',
        path: '/api/v1/labels',
        headers: { 'x-token': token },
      });
      expect(body).to.include(token);
      results.push(/status=(\w+)/.exec(String(headers['x-trickster-result']))?.[1]);
    }
    expect(results).to.deep.equal(['kmiss', 'kmiss', 'hit']);
  });

  const set = [
    { name: 'X-Frame-Options', value: 'DENY' },
    { name: 'Cache-Control', value: 'max-age=600' },
  ];
  const filters = [
    { type: 'CORS', cors: { allowOrigins: [ORIGIN] } },
    { type: 'ResponseHeaderModifier', responseHeaderModifier: { set } },
  ];
  guarded('own-401', { authentication: { basic: BASIC } }, [{ filters }]);
  guarded('own-413', { requestBody: { maxSize: '1' } }, [{ filters }]);
  guarded('own-429', { rateLimits: limit('route') }, [{ filters }]);
  guarded('own-500', { authentication: { service: { backendRef: auth } } }, [
    { filters, backendRefs: [{ name: 'missing', port: 80 }] },
  ]);
  guarded('own-504', { authentication: { service: { backendRef: auth } } }, [
    { filters, backendRefs: [{ name: 'silent', port: 80 }], timeouts: { backendRequest: '20ms' } },
  ]);
  for (const status of [401, 413, 429, 500, 504])
    it(`the gateway's ${status} has the rule's CORS and modified headers, and stays uncacheable`, async () => {
      const request = {
        host: `own-${status}.test`,
        method: 'POST',
        body: 'large',
        headers: { origin: ORIGIN, ...passwordOf('eve') },
      };
      await fixture.send(request);
      const { status: received, headers } = await fixture.send(request);
      expect(received).to.equal(status);
      expect(headers).to.include({
        'access-control-allow-origin': ORIGIN,
        'x-frame-options': 'DENY',
        'cache-control': 'no-store',
      });
      expect(headers['set-cookie']).to.deep.equal(
        status >= 500 ? [`session=${passwordOf('eve').authorization}`] : undefined,
      );
    });

  guarded('misspelled', { ipAcl: { allow: ['192.0.2.0/24'] } });
  it('a policy with a misspelled access control fails closed', async () => {
    expect((await fixture.send({ host: 'misspelled.test' })).status).to.equal(500);
  });

  guarded('policy-cors', { authentication: { basic: BASIC } });
  fixture.cache('policy-cors', { cors: { headers: { 'Access-Control-Allow-Origin': ORIGIN } } });
  it("the gateway's 401 has the CORS headers of a cache policy", async () => {
    const { status, headers } = await fixture.send({ host: 'policy-cors.test' });
    expect([status, headers['access-control-allow-origin']]).to.deep.equal([401, ORIGIN]);
  });
});
