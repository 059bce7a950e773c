import { posix } from 'node:path';
import { unescape } from 'node:querystring';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';
import { describeOverProtocols } from '../../support/client-protocols.js';

const OFFICE = '192.0.2.10';
const under = (value: string) => [{ path: { type: 'PathPrefix', value } }];
const GUARDED = ['/admin', '/b%C3%BCro', '/%40team/r%c3%a9sum%c3%a9'];

/** How servers read a path: plain decoding, file servers, servlet containers, and Windows. */
const BACKENDS: readonly ((path: string) => string)[] = [
  (path) => unescape(path),
  (path) => posix.normalize(unescape(path)),
  (path) => posix.normalize(unescape(path.replace(/;[^/]*/g, ''))),
  (path) => posix.normalize(unescape(path).replaceAll('\\', '/')),
];

function isGuarded(path: string): boolean {
  expect(path, 'no backend has to guess the encoding').to.match(/^[!-~]*$/);
  return BACKENDS.some((read) =>
    GUARDED.some((prefix) => `${read(path)}/`.startsWith(`${unescape(prefix)}/`)),
  );
}

describeOverProtocols('encoded and unnormalized forms of a protected path', function (protocol) {
  this.timeout(120_000);
  const fixture = new AccessFixture(protocol);
  const credentials = { ...passwordOf('ann'), 'x-forwarded-for': OFFICE };
  const externalAuth = { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: {} };
  const GUARDS: Readonly<Record<string, { readonly policy?: object; readonly rule?: object }>> = {
    password: { policy: { authentication: { basic: BASIC } } },
    address: { policy: { ipACL: { allow: [OFFICE] } } },
    filter: { rule: { filters: [{ type: 'ExternalAuth', externalAuth }] } },
    closed: { policy: { authentication: { basic: { usersFrom: { name: 'missing' } } } } },
    answer: { policy: { answer: { status: 403 } } },
    blocked: { rule: { backendRefs: [] } },
    redirected: {
      rule: { backendRefs: [], filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] },
    },
  };
  const PASSABLE = ['password', 'address', 'filter', 'excepted'];
  const rewrite = {
    type: 'URLRewrite',
    urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/static' } },
  };

  fixture.service('app', ({ url }, response) =>
    response.writeHead(200, { 'cache-control': 'public, max-age=600' }).end(url),
  );
  fixture.service('auth', ({ headers }, response) =>
    response.writeHead(headers.authorization ? 200 : 401).end(),
  );
  for (const [name, { policy, rule }] of Object.entries(GUARDS)) {
    fixture.route(name, [
      { name: 'guarded', matches: GUARDED.flatMap(under), ...rule },
      { name: 'rewritten', matches: under('/public/files'), filters: [rewrite] },
      { name: 'open' },
    ]);
    fixture.cache(name);
    if (policy) fixture.traffic(`${name}/guarded`, policy);
  }
  fixture.route('excepted', [{ matches: under('/public') }, {}]);
  fixture.traffic('excepted', { authentication: { basic: BASIC, exceptPaths: ['/public'] } });

  before(() => fixture.start());
  after(() => fixture.stop());

  const slashes = fc.constantFrom('/', '/', '%2F', '%2f', '//', '%5C', '\\', '/%2F', '/./', ';a/', '%2F.%2F');
  const parents = fc.constantFrom('..', '%2e%2E', '.%2e', '..;');
  const detours = fc.oneof(
    fc.constant([]),
    fc.tuple(fc.constantFrom('public', 'x'), parents),
    fc.tuple(fc.constant('public'), fc.constant('files'), parents),
    fc.tuple(fc.constant('public'), fc.constant('files'), parents, parents),
  );
  const targets = fc.oneof(
    fc.tuple(
      fc.constantFrom(
        'admin',
        '%61dmin',
        'b%C3%BCro',
        'b%c3%bcro',
        'b%c3%BCr%6F',
        'b\xc3\xbcro',
        'b\xc3%BCro',
      ),
    ),
    fc.tuple(
      fc.constantFrom('@team', '%40team'),
      fc.constantFrom('r%C3%A9sum%C3%A9', 'r%c3%a9sum%C3%a9', 'r\xc3\xa9sum\xc3\xa9'),
    ),
  );
  const tails = fc.constantFrom([], ['users'], ['..', 'x']);
  const paths = fc
    .tuple(detours, targets, tails, fc.array(slashes, { minLength: 8, maxLength: 8 }))
    .map(([detour, target, tail, separators]) =>
      [...detour, ...target, ...tail]
        .reduce((path, segment, index) => `${path}${separators[index] ?? '/'}${segment}`, '')
        .replace(/^(?!\/)/, '/'),
    );
  const requests = fc.record({
    guard: fc.constantFrom(...Object.keys(GUARDS), 'excepted'),
    path: paths,
    isHttp2: fc.boolean(),
    isDirect: fc.boolean(),
  });

  for (const path of [
    '/p/..;\\admin',
    '/p/..;a%5cadmin',
    '/p\\..;/admin',
    '/;a\\admin',
    '/p/..;a%2Fb\\admin',
  ])
    it(`are refused without credentials if a backslash ends a path parameter: ${path}`, async () => {
      const request = {
        path,
        isHttp2: false,
        isDirect: false,
        headers: { 'x-forwarded-for': '203.0.113.7' },
      };
      for (const guard of PASSABLE)
        expect((await fixture.send({ ...request, host: `${guard}.test` })).status, guard).to.be.oneOf([
          400, 401, 403,
        ]);
    });

  it('never reach a decoding backend, or come from the cache, without passing the guard', async () => {
    let guarded = 0;
    await fc.assert(
      fc.property(requests, async ({ guard, ...request }) => {
        const host = `${guard}.test`;
        const allowed = await fixture.send({ ...request, host, isDirect: false, headers: credentials });
        if (PASSABLE.includes(guard)) expect(allowed.status).to.be.oneOf([200, 400]);
        if (allowed.status === 200 && isGuarded(allowed.body)) guarded++;
        const address = request.isDirect ? OFFICE : '203.0.113.7';
        const { status, body } = await fixture.send({
          ...request,
          host,
          headers: { 'x-forwarded-for': address },
        });
        expect(status === 200 && isGuarded(body), `the backend got ${body}`).to.equal(false);
      }),
      { numRuns: 800 },
    );
    expect(guarded, 'requests with credentials reached guarded paths').to.be.above(100);
  });

  for (const path of ['/@scope%2fpackage', '/api/v4/projects/group%2Fadmin', '/files/a%2F..%2Fb'])
    it(`do not include ${path}, which is forwarded unchanged without credentials`, async () => {
      const { status, body } = await fixture.send({ host: 'password.test', path });
      expect([status, body]).to.deep.equal([200, path]);
    });

  it('are forwarded unchanged with credentials', async () => {
    const { body } = await fixture.send({
      host: 'password.test',
      path: '/admin%2Fusers',
      headers: credentials,
    });
    expect(body).to.equal('/admin%2Fusers');
  });
});
