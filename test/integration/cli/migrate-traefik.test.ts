import { expect } from 'chai';

import {
  ANN,
  echoOf,
  type Fields,
  HTPASSWD,
  MigratedSite,
  siteRoute,
  TO_ECHO,
} from '../../support/app/migrated-site.js';
import * as k8s from '../../support/manifests.js';

const middleware = (id: string, spec: Fields): Fields =>
  k8s.manifest('Middleware traefik.io/v1alpha1', id, spec);
const filtersOf = (...names: readonly string[]) =>
  names.map((name) => ({
    type: 'ExtensionRef',
    extensionRef: { group: 'traefik.io', kind: 'Middleware', name },
  }));
const under = (...prefixes: readonly string[]) => ({
  matches: prefixes.map((value) => ({ path: { value } })),
});

/** A route whose only rule has these Middlewares. */
function routeWith(name: string, specs: readonly Fields[], rule: object = {}): readonly Fields[] {
  const names = specs.map((_, index) => `${name}-${String(index)}`);
  return [
    siteRoute(name, [{ ...TO_ECHO, ...rule, filters: filtersOf(...names) }]),
    ...specs.map((spec, index) => middleware(`shop/${names[index] ?? ''}`, spec)),
  ];
}

describe('the converted Middlewares of Traefik', () => {
  const site = new MigratedSite();
  const urlAt = async (target: string): Promise<string> => echoOf(await site.send(target)).url;
  const PASSWORD = { basicAuth: { secret: 'users', headerField: 'X-User', removeHeader: true } };
  let attempts = 0;

  before(async function () {
    this.timeout(60_000);
    const headers = {
      customRequestHeaders: { 'X-Site': 'shop', 'X-Admin': '' },
      customResponseHeaders: { 'X-Powered-By': '' },
      stsSeconds: 600,
      stsIncludeSubdomains: true,
      frameDeny: true,
      contentTypeNosniff: true,
      accessControlAllowOriginList: ['https://www.test'],
    };
    const forwardAuth = {
      address: 'http://authorizer.auth.svc.cluster.local/verify',
      authResponseHeaders: ['X-User'],
    };
    await site.start(
      [
        ...(await site.base()),
        k8s.secret('shop/users', { users: HTPASSWD }),
        await site.service('shop/flaky', (_request, response) =>
          response.writeHead(++attempts < 3 ? 502 : 200).end(),
        ),
        await site.service('auth/authorizer', ({ headers: { cookie, 'x-forwarded-uri': uri } }, response) =>
          cookie === 'session=1'
            ? response.writeHead(204, { 'x-user': `ann at ${String(uri)}` }).end()
            : response.writeHead(302, { location: 'https://login.test/' }).end(),
        ),
        ...routeWith('peer', [{ ipAllowList: { sourceRange: ['10.0.0.0/8'], rejectStatusCode: 404 } }]),
        ...routeWith('depth', [{ ipAllowList: { sourceRange: ['10.0.0.0/8'], ipStrategy: { depth: 1 } } }]),
        ...routeWith('deeper', [{ ipAllowList: { sourceRange: ['10.0.0.0/8'], ipStrategy: { depth: 2 } } }]),
        ...routeWith(
          'two-lists',
          ['127.0.0.1', '10.0.0.0/8'].map((range) => ({ ipWhiteList: { sourceRange: [range] } })),
        ),
        ...routeWith('password', [PASSWORD]),
        ...routeWith('secure', [{ redirectScheme: { scheme: 'https', permanent: true } }, PASSWORD]),
        ...routeWith('chain', [
          { chain: { middlewares: [{ name: 'sso', namespace: 'auth' }, { name: 'headers-0' }] } },
        ]),
        middleware('auth/sso', { forwardAuth }),
        ...routeWith('headers', [
          { headers },
          { headers: { customRequestHeaders: { 'X-Site': 'last' }, customFrameOptionsValue: 'SAMEORIGIN' } },
        ]),
        ...routeWith('strip', [{ stripPrefix: { prefixes: ['/api'] } }], under('/api/v1')),
        ...routeWith('strip-any', [{ stripPrefix: { prefixes: ['/a', '/b.c'] } }]),
        ...routeWith('add', [{ addPrefix: { prefix: '/app' } }]),
        ...routeWith('add-any', [{ addPrefix: { prefix: '/app' } }], under('/a', '/b')),
        ...routeWith(
          'swap',
          [{ stripPrefix: { prefixes: ['/old'] } }, { addPrefix: { prefix: '/new' } }],
          under('/old'),
        ),
        ...routeWith('replace', [{ replacePath: { path: '/index' } }]),
        ...routeWith('regex', [
          { replacePathRegex: { regex: '^/foo/(.*)', replacement: '/bar/$1' } },
          PASSWORD,
        ]),
        ...routeWith('moved', [
          {
            redirectRegex: {
              regex: '^https?://moved\\.test/(?:dav|new)/(.*)',
              replacement: 'http://moved.test/new/${1}',
            },
          },
        ]),
        ...routeWith('limited', [
          {
            rateLimit: {
              average: 1,
              period: '1h',
              burst: 2,
              sourceCriterion: { requestHeaderName: 'X-Key' },
            },
          },
        ]),
        ...routeWith('bodies', [
          { buffering: { maxRequestBodyBytes: 10 } },
          { compress: { minResponseBodyBytes: 1 } },
          { inFlightReq: { amount: 5 } },
        ]),
        ...routeWith('retried', [{ retry: { attempts: 3, status: ['500-504'] } }], {
          backendRefs: [{ name: 'flaky', port: 80 }],
        }),
        ...routeWith('breaker', [{ circuitBreaker: { expression: 'NetworkErrorRatio() > 0.5' } }]),
        ...routeWith('plugin', [{ plugin: { bouncer: {} } }]),
        ...routeWith('hosts', [{ headers: { allowedHosts: ['other.test'] } }]),
        ...routeWith('cycle', [{ chain: { middlewares: [{ name: 'cycle-0' }, { name: 'cycle-0' }] } }]),
        ...routeWith('foreign', [{ chain: { middlewares: [{ name: 'sso@file' }] } }]),
        ...routeWith('twice', [
          { replacePathRegex: { regex: '^/a', replacement: '/b' } },
          { addPrefix: { prefix: '/c' } },
        ]),
        siteRoute('missing', [{ ...TO_ECHO, filters: filtersOf('absent') }]),
        siteRoute('rules', [TO_ECHO, { ...TO_ECHO, ...under('/admin'), filters: filtersOf('password-0') }]),
      ],
      { listeners: { default: { trusted_hops: 1 } } },
    );
  });

  after(() => site.stop());

  it("check the peer's address, or with a depth the forwarded one", async () => {
    expect(await site.status('peer', { 'x-forwarded-for': '10.0.0.1' })).to.equal(404);
    expect(await site.status('depth', { 'x-forwarded-for': '10.0.0.1' })).to.equal(200);
    expect(await site.status('depth', { 'x-forwarded-for': '10.0.0.1, 192.0.2.1' })).to.equal(403);
    expect(await site.status('two-lists')).to.equal(403);
  });

  it('require the passwords of the same Secret, only on their own rule', async () => {
    expect((await site.send('password')).headers['www-authenticate']).to.include('realm="traefik"');
    expect(echoOf(await site.send('password', ANN)).headers)
      .to.include({ 'x-user': 'ann' })
      .and.not.to.have.property('authorization');
    expect([await site.status('rules'), await site.status('rules/admin')]).to.deep.equal([200, 401]);
  });

  it('redirect to HTTPS before they prompt for a password, and only once', async () => {
    const { status, headers } = await site.send('secure/a?b=1');
    expect([status, headers.location]).to.deep.equal([308, 'https://secure.test/a?b=1']);
    expect(await site.status('secure', {}, { isSecure: true })).to.equal(401);
    expect(await site.status('secure', { ...ANN, 'x-forwarded-proto': 'https' })).to.equal(200);
  });

  it('follow a chain to an authentication service in another namespace', async () => {
    expect((await site.send('chain')).headers.location).to.equal('https://login.test/');
    const { headers } = echoOf(await site.send('chain/a?b', { cookie: 'session=1', 'x-user': 'forged' }));
    expect(headers).to.include({ 'x-user': 'ann at /a?b', 'x-site': 'shop' });
  });

  it('set and remove headers in the order of Traefik', async () => {
    const response = await site.send('headers', { 'x-admin': '1', origin: 'https://www.test' });
    expect(echoOf(response).headers).to.include({ 'x-site': 'last' }).and.not.to.have.property('x-admin');
    expect(response.headers).not.to.have.property('x-powered-by');
    expect(response.headers).to.include({
      'strict-transport-security': 'max-age=600; includeSubDomains',
      'x-frame-options': 'DENY',
      'x-content-type-options': 'nosniff',
      'access-control-allow-origin': 'https://www.test',
    });
  });

  for (const [target, url] of [
    ['strip/api/v1/users?a=1', '/v1/users?a=1'],
    ['strip-any/b.c/x', '/x'],
    ['strip-any/about', '/bout'],
    ['strip-any/bxc', '/bxc'],
    ['add/', '/app/'],
    ['add/x/', '/app/x/'],
    ['add-any/b/x', '/app/b/x'],
    ['swap/old/x', '/new/x'],
    ['replace/x?a=1', '/index?a=1'],
  ] as const)
    it(`forward ${target} as ${url}`, async () => {
      expect(await urlAt(target)).to.equal(url);
    });

  it('tell the backend the stripped prefix, and keep the password on a rewritten path', async () => {
    expect(echoOf(await site.send('strip/api/v1')).headers['x-forwarded-prefix']).to.equal('/api');
    expect(await site.status('regex/foo/x')).to.equal(401);
    expect(echoOf(await site.send('regex/foo/x', ANN)).url).to.equal('/bar/x');
  });

  it('redirect by regular expression unless the URL stays the same', async () => {
    const { status, headers } = await site.send('moved/dav/a%20b?c=1');
    expect([status, headers.location]).to.deep.equal([307, 'http://moved.test/new/a%20b?c=1']);
    expect([await site.status('moved/new/a'), await site.status('moved/other')]).to.deep.equal([200, 200]);
  });

  it('allow a burst for each key', async () => {
    const statuses = [];
    for (const key of ['a', 'a', 'a', 'b']) statuses.push(await site.status('limited', { 'x-key': key }));
    expect(statuses).to.deep.equal([200, 200, 429, 200]);
  });

  it('limit bodies, compress and retry', async () => {
    expect(await site.status('bodies', {}, { method: 'POST', body: 'x'.repeat(11) })).to.equal(413);
    expect((await site.send('bodies', { 'accept-encoding': 'gzip' })).headers['content-encoding']).to.equal(
      'gzip',
    );
    expect([await site.status('retried'), attempts]).to.deep.equal([200, 3]);
  });

  it('serve a route without its circuit breaker, and list that', async () => {
    expect(await site.status('breaker')).to.equal(200);
    expect(site.report).to.include(
      'DIFFERS  Middleware shop/breaker-0: spec.circuitBreaker is not converted',
    );
  });

  for (const [route, finding] of [
    ['plugin', 'Middleware shop/plugin-0: spec.plugin is not converted'],
    ['hosts', 'Middleware shop/hosts-0: spec.headers.allowedHosts is not converted'],
    ['deeper', 'Middleware shop/deeper-0: spec.ipAllowList.ipStrategy needs the client IP'],
    ['cycle', 'Middleware shop/cycle-0: spec.chain.middlewares[0] is in a cycle'],
    ['foreign', 'Middleware shop/foreign-0: spec.chain.middlewares[0] names Middleware shop/sso@file'],
    ['twice', 'HTTPRoute shop/twice: spec.rules[0] combines a regular expression rewrite'],
    ['missing', 'HTTPRoute shop/missing: spec.rules[0]: Middleware absent is not in the input'],
  ] as const)
    it(`stay closed and are listed: ${finding}`, async () => {
      expect(await site.status(route, { 'x-forwarded-for': '10.0.0.1, 10.0.0.1' })).to.equal(500);
      expect(site.report).to.include(`CLOSED   ${finding}`);
    });
});
