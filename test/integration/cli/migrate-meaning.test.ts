import { expect } from 'chai';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { parseAllDocuments } from 'yaml';

import {
  ANN,
  echoOf,
  type Fields,
  HTPASSWD,
  migrate,
  MigratedSite,
  siteRoute,
  TO_ECHO,
} from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';
import { gatewayManifest } from '../../support/translation/manifests.js';

const middleware = (name: string, spec: Fields): Fields =>
  k8s.manifest('Middleware traefik.io/v1alpha1', `shop/${name}`, spec);
const uses = (...names: readonly string[]) =>
  names.map((name) => ({
    type: 'ExtensionRef',
    extensionRef: { group: 'traefik.io', kind: 'Middleware', name },
  }));
const at = (type: string, value: string, ...names: readonly string[]) => ({
  ...TO_ECHO,
  matches: [{ path: { type, value } }],
  filters: uses(...names),
});
const chain = (...names: readonly string[]) => [at('PathPrefix', '/', ...names)];
const onHost = (route: Fields, host: string): Fields => ({
  ...route,
  spec: { ...(route['spec'] as Fields), hostnames: [host] },
});
const envoy = (kind: string, route: string, spec: Fields): Fields =>
  k8s.dated(`${kind} gateway.envoyproxy.io/v1alpha1`, `shop/${route}`, {
    targetRefs: [{ kind: 'HTTPRoute', name: route }],
    ...spec,
  });
const OFFICE = middleware('office', { ipAllowList: { sourceRange: ['192.0.2.0/24'] } });

describe('the meaning of routes converted from Traefik', () => {
  const site = new MigratedSite();

  before(async () => {
    const add = {
      type: 'RequestHeaderModifier',
      requestHeaderModifier: { add: [{ name: 'X-User', value: 'a' }] },
    };
    await site.start([
      ...(await site.base()),
      k8s.secret('shop/users', { users: HTPASSWD }),
      await site.service('shop/authorizer', ({ headers }, response) =>
        response
          .writeHead(headers['x-role'] === 'guest' ? 403 : 204, {
            'x-host': String(headers['x-forwarded-host']),
          })
          .end(),
      ),
      k8s.service('shop/secure', [
        { name: 'https', port: 8443 },
        { name: 'other', port: 9443, appProtocol: 'https' },
      ]),
      OFFICE,
      middleware('password', { basicAuth: { secret: 'users', headerField: 'X-User' } }),
      middleware('sso', {
        forwardAuth: {
          address: 'http://authorizer.shop.svc/',
          authRequestHeaders: ['X-Role'],
          authResponseHeaders: ['X-Host'],
        },
      }),
      middleware('clear', { headers: { customRequestHeaders: { 'X-User': '' } } }),
      middleware('guest', { headers: { customRequestHeaders: { 'X-Role': 'guest' } } }),
      middleware('move', { redirectRegex: { regex: '^http://(.*)', replacement: 'https://${1}' } }),
      middleware('prefix', { addPrefix: { prefix: '/private' } }),
      middleware('once', { rateLimit: { average: 1, period: '1h' } }),
      middleware('cors', {
        headers: { accessControlAllowOriginList: ['https://*.a.test', 'https://b.test'] },
      }),
      siteRoute('search', [
        at('RegularExpression', '^/admin', 'office'),
        at('RegularExpression', '\\.php$', 'office'),
        TO_ECHO,
      ]),
      siteRoute('rank', [at('PathPrefix', '/admin', 'office'), at('RegularExpression', '/.*')]),
      siteRoute('agent', [
        {
          ...TO_ECHO,
          matches: [{ headers: [{ type: 'RegularExpression', name: 'User-Agent', value: 'Bot' }] }],
          filters: uses('office'),
        },
        TO_ECHO,
      ]),
      onHost(siteRoute('wildcard', [at('PathPrefix', '/admin', 'office')]), '*.shop.test'),
      onHost(siteRoute('exact'), 'www.shop.test'),
      siteRoute('redirect', chain('password', 'move')),
      siteRoute('identity', chain('clear', 'password')),
      siteRoute('replace', [{ ...TO_ECHO, filters: [...uses('clear'), add] }]),
      siteRoute('role', chain('guest', 'sso')),
      siteRoute('host', chain('sso')),
      siteRoute('path', chain('prefix', 'sso')),
      siteRoute('limits', [at('PathPrefix', '/a', 'once'), at('PathPrefix', '/b', 'once')]),
      siteRoute('cors', chain('cors')),
      siteRoute('tls', [{ backendRefs: [{ name: 'secure', port: 8443 }] }]),
      siteRoute('protocol', [{ backendRefs: [{ name: 'secure', port: 9443 }] }]),
    ]);
  });

  after(() => site.stop());

  for (const [target, status] of [
    ['search/admin/users', 403],
    ['search/a.php', 403],
    ['search/other', 200],
    ['rank/admin/users', 403],
    ['rank/administrator', 200],
  ] as const)
    it(`selects the rule that Traefik selects for ${target}`, async () => {
      expect(await site.status(target)).to.equal(status);
    });

  it('searches a header for its pattern', async () => {
    expect([
      await site.status('agent', { 'user-agent': 'MyBot/1' }),
      await site.status('agent'),
    ]).to.deep.equal([403, 200]);
  });

  it('closes a rule that takes requests from a restricted rule of a wider hostname', async () => {
    expect(await site.status('www.shop/admin')).to.equal(500);
    expect(site.report).to.include(
      'CLOSED   HTTPRoute shop/exact: spec.rules[0] takes requests that Traefik sends to spec.rules[0] of HTTPRoute shop/wildcard',
    );
  });

  it('redirects only after the password', async () => {
    expect([await site.status('redirect'), await site.status('redirect', ANN)]).to.deep.equal([401, 307]);
  });

  it('keeps the effect of header changes', async () => {
    const forged = { ...ANN, 'x-user': 'forged', 'x-role': 'admin' };
    expect(echoOf(await site.send('identity', forged)).headers['x-user']).to.equal('ann');
    expect(echoOf(await site.send('replace', forged)).headers['x-user']).to.equal('a');
    expect(await site.status('role', forged)).to.equal(403);
  });

  it('tells the authentication service the host, although it lists its headers', async () => {
    expect(echoOf(await site.send('host', { 'x-forwarded-host': 'forged' })).headers['x-host']).to.equal(
      'host.test',
    );
  });

  it('closes a rule whose authentication service would see another path', async () => {
    expect(await site.status('path')).to.equal(500);
    expect(site.report).to.include('CLOSED   HTTPRoute shop/path: spec.rules[0] rewrites the path before');
  });

  it('counts the requests of each rule separately', async () => {
    expect([
      await site.status('limits/a'),
      await site.status('limits/b'),
      await site.status('limits/a'),
    ]).to.deep.equal([200, 200, 429]);
  });

  it('allows no origin by a wildcard', async () => {
    const allowed = async (origin: string) =>
      (await site.send('cors', { origin })).headers['access-control-allow-origin'];
    expect([await allowed('https://x.a.test'), await allowed('https://b.test')]).to.deep.equal([
      undefined,
      'https://b.test',
    ]);
  });

  it('reports backends that need TLS, and the lost defaults', () => {
    expect(site.report)
      .to.match(/CLOSED {3}HTTPRoute shop\/tls: .*for which Traefik uses TLS/)
      .and.to.match(/CLOSED {3}HTTPRoute shop\/protocol: in its copy, /)
      .and.to.match(/DEFAULT {2}Traefik: backends get no X-Real-Ip/);
    expect(site.report.match(/in its copy/g)).to.have.length(1);
  });
});

describe('the meaning of routes converted from Envoy Gateway', () => {
  const site = new MigratedSite();
  let bearer = {};

  before(async () => {
    const { publicKey, privateKey } = await generateKeyPair('ES256');
    const token = await new SignJWT({ role: 'guest' })
      .setProtectedHeader({ alg: 'ES256' })
      .setIssuer('https://login.test')
      .setSubject('ann')
      .setExpirationTime('1h')
      .sign(privateKey);
    bearer = { authorization: `Bearer ${token}` };
    const localJWKS = { inline: JSON.stringify({ keys: [await exportJWK(publicKey)] }) };
    const jwt = {
      providers: [
        {
          name: 'login',
          issuer: 'https://login.test',
          localJWKS,
          claimToHeaders: [{ claim: 'role', header: 'x-role' }],
        },
      ],
    };
    const denyGuests = {
      defaultAction: 'Allow',
      rules: [{ action: 'Deny', principal: { headers: [{ name: 'x-role', values: ['guest'] }] } }],
    };
    const set = [
      { name: 'X-Real-IP', value: '%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%' },
      { name: 'X-Start', value: '%START_TIME%' },
    ];
    await site.start([
      ...(await site.base()),
      ...['claim', 'external', 'limited'].map((name) => siteRoute(name)),
      envoy('SecurityPolicy', 'claim', { jwt, authorization: denyGuests }),
      envoy('SecurityPolicy', 'external', {
        extAuth: { grpc: { backendRefs: [{ name: 'echo', port: 80 }] } },
        authorization: denyGuests,
      }),
      envoy('SecurityPolicy', 'limited', { jwt }),
      envoy('BackendTrafficPolicy', 'limited', {
        rateLimit: { local: { rules: [{ limit: { requests: 1, unit: 'Hour' } }] } },
      }),
      siteRoute('address', [
        { ...TO_ECHO, filters: [{ type: 'RequestHeaderModifier', requestHeaderModifier: { set } }] },
      ]),
    ]);
  });

  after(() => site.stop());

  for (const route of ['claim', 'external'])
    it(`closes a rule that denies by a header which its authentication sets: ${route}`, async () => {
      expect(await site.status(route, bearer)).to.equal(500);
      expect(site.report).to.include(
        `CLOSED   HTTPRoute shop/${route}: spec.rules[0] runs denyHeaders without the header x-role`,
      );
    });

  it('counts only the requests with a valid token', async () => {
    const statuses = [];
    for (const headers of [{}, {}, bearer, bearer]) statuses.push(await site.status('limited', headers));
    expect(statuses).to.deep.equal([401, 401, 200, 429]);
  });

  it("expands the client's address, and reports other variables and the lost defaults", async () => {
    expect(echoOf(await site.send('address', { 'x-real-ip': 'forged' })).headers['x-real-ip']).to.equal(
      '127.0.0.1',
    );
    expect(site.report)
      .to.include('gets the text %START_TIME%')
      .and.to.include('DEFAULT  Envoy Gateway: requests have no timeout');
  });
});

describe('the OIDC policies of Envoy Gateway', () => {
  const issuer = 'https://login.test/realm';
  const login = { provider: { issuer }, clientID: 'shop', clientSecret: { name: 'client' } };
  const provider = { name: 'login', issuer, remoteJWKS: { uri: `${issuer}/keys` } };
  const staffOnly = {
    rules: [
      {
        action: 'Allow',
        principal: { jwt: { provider: 'login', claims: [{ name: 'groups', values: ['staff'] }] } },
      },
    ],
  };
  const requiredClaims = [{ claim: 'groups', values: ['staff'] }];

  async function convert(spec: Fields) {
    const { text, report } = await migrate([
      gatewayManifest('infra/edge', { gatewayClassName: 'eg' }),
      siteRoute('app'),
      envoy('SecurityPolicy', 'app', spec),
    ]);
    const policy = parseAllDocuments(text)
      .map((one) => one.toJS() as Fields)
      .find(({ kind }) => kind === 'TricksterTrafficPolicy');
    return { report, authentication: (policy?.['spec'] as Fields | undefined)?.['authentication'] };
  }

  for (const [title, spec, field, value] of [
    [
      'clientIDRef',
      { oidc: { ...login, clientID: undefined, clientIDRef: { name: 'client' } } },
      'oidc.clientIDFrom',
      { name: 'client', key: 'client-id' },
    ],
    [
      'the forwarded access token',
      {
        oidc: { ...login, forwardAccessToken: true },
        jwt: { providers: [provider] },
        authorization: staffOnly,
      },
      'oidc.requiredClaims',
      requiredClaims,
    ],
    [
      'the cookie with the access token',
      {
        oidc: { ...login, cookieNames: { accessToken: 'at' } },
        jwt: { optional: true, providers: [{ ...provider, extractFrom: { cookies: ['at'] } }] },
        authorization: staffOnly,
      },
      'oidc.requiredClaims',
      requiredClaims,
    ],
    [
      'bearer tokens beside a login',
      {
        oidc: { ...login, passThroughAuthHeader: true },
        jwt: { providers: [provider] },
        authorization: staffOnly,
      },
      'jwt.requiredClaims',
      requiredClaims,
    ],
  ] as const)
    it(`convert with ${title}`, async () => {
      const { report, authentication } = await convert(spec);
      expect(report).not.to.include('CLOSED');
      expect(authentication).to.have.deep.nested.property(field, value);
    });

  for (const other of [
    { audiences: ['admin-api'] },
    { issuer: 'https://other.test' },
    { extractFrom: { params: ['token'] } },
  ])
    it(`stay closed if the login cannot check what the provider does: ${JSON.stringify(other)}`, async () => {
      const { report } = await convert({
        oidc: { ...login, forwardAccessToken: true },
        jwt: { providers: [{ ...provider, ...other }] },
      });
      expect(report).to.include(
        'CLOSED   SecurityPolicy shop/app: spec.oidc is converted beside jwt only if',
      );
    });

  it('stay closed if a Secret hides whether the audience is the client', async () => {
    const { report } = await convert({
      oidc: { ...login, clientID: undefined, clientIDRef: { name: 'client' }, forwardAccessToken: true },
      jwt: { providers: [{ ...provider, audiences: ['admin-api'] }] },
    });
    expect(report).to.match(/CLOSED .*unknown with clientIDRef/);
  });
});
