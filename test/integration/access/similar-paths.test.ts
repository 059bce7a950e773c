import { expect } from 'chai';

import { toPathMatch } from '../../../src/control-plane/ingress/path-match.js';
import { AccessFixture, BASIC, passwordOf } from '../../support/access/access-fixture.js';

const at = (value: string, type = 'PathPrefix') => ({ matches: [{ path: { type, value } }] });
const pattern = (value: string) => at(value, 'RegularExpression');
const redirect = (requestRedirect: object) => ({
  backendRefs: undefined,
  filters: [{ type: 'RequestRedirect', requestRedirect }],
});

const STRIP = {
  type: 'URLRewrite',
  urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
};
const AUTH = {
  type: 'ExternalAuth',
  externalAuth: { protocol: 'HTTP', backendRef: { name: 'auth', port: 80 }, http: {} },
};

describe('paths that a backend may take for a protected one', () => {
  const fixture = new AccessFixture();
  const site = (name: string, guarded: object, open: readonly object[] = []): void => {
    fixture.route(name, [
      { name: 'guarded', ...guarded, backendRefs: [{ name: 'admin', port: 80 }] },
      ...open,
      {},
    ]);
    fixture.traffic(`${name}/guarded`, { authentication: { basic: BASIC } });
  };

  before(() => {
    for (const name of ['app', 'admin'])
      fixture.service(name, ({ url }, response) => response.end(`${name} ${url}`));
    site('prefix', at('/admin'), [at('/admin/public')]);
    site('own', at('/admin'), [at('/Admin')]);
    site('exact', at('/metrics', 'Exact'));
    site('unicode', at('/b%C3%BCro'));
    site('pattern', pattern('/users/[0-9]+/keys'));
    site('text', pattern('(?P<prefix>/admin).*'));
    site('scripts', at('/admin'), [
      pattern('/.*\\.php'),
      pattern('/admin/help/.*\\.html'),
      at('/admin/public'),
    ]);
    site('file', at('/wp-login.php'), [pattern('/.*\\.php')]);
    site('segment', at('/admin'), [pattern('/[^/]+/x\\.php'), pattern('/[a-z]{5}/y')]);
    site('versions', at('/api/v1'), [pattern('/api/v[0-9]+/login')]);
    site('languages', at('/en'), [pattern('/(en|de)/login')]);
    site('root', at('/'), [pattern('.*\\.css')]);
    site('types', pattern('/admin(/.*)?'), [
      pattern('/.*\\.(php|phtml|php5|inc)'),
      pattern('/admin/public/.*'),
    ]);
    site('preflight', at('/api'), [
      { matches: [{ path: { type: 'RegularExpression', value: '/.*' }, method: 'OPTIONS' }] },
    ]);
    site('escaped', pattern('/projects/[^/]+/variables'));
    site('exceptions', at('/admin'), [
      pattern('/admin/login|/admin/logout'),
      pattern('(/admin/static)/.*'),
      pattern('(?:(?i)/admin/pub/[a-z]+).*'),
      pattern('(/admin/old)?/.*\\.php'),
    ]);
    for (const [name, expression] of [
      ['listings', '/uploads/(.*/)?'],
      ['directories', '/.*/'],
      ['capitals', '/.*[A-Z].*'],
      ['blocked', '/WEB-INF/.*'],
    ] as const) {
      fixture.route(name, [{ name: 'blocked', ...pattern(expression) }, {}]);
      fixture.traffic(`${name}/blocked`, { answer: { status: 403 } });
    }
    fixture.service('auth', ({ headers }, response) =>
      response.writeHead(headers.authorization ? 200 : 401).end(),
    );
    const scripts = pattern('/.*\\.js');
    fixture.route('rewritten', [{ ...at('/app'), filters: [STRIP, AUTH] }, scripts]);
    fixture.route('reordered', [{ ...at('/app'), filters: [AUTH, STRIP] }, scripts]);
    fixture.route('longer', [
      { ...at('/app'), filters: [STRIP, AUTH] },
      { ...pattern('/app/.*\\.js'), filters: [AUTH] },
      scripts,
    ]);
    const ofIngress = toPathMatch(
      { path: '/admin/pub/[a-z]+', pathType: 'ImplementationSpecific' },
      { ownPaths: { hasRegex: true } },
      { isRegexHost: false, hasBare: false },
    );
    site('ingress', at('/admin'), [{ matches: [{ path: ofIngress }] }]);
    fixture.route('redirects', [
      {
        ...at('/docs', 'Exact'),
        ...redirect({ path: { type: 'ReplaceFullPath', replaceFullPath: '/docs/' } }),
      },
      { ...at('/blog'), ...redirect({ scheme: 'https', hostname: 'other.test' }) },
      { ...at('/admin'), ...redirect({ scheme: 'https' }) },
      {},
    ]);
    return fixture.start();
  });

  after(() => fixture.stop());

  for (const [name, guarded, open] of [
    [
      'prefix',
      '/Admin /ADMIN/users /Admin%2Fusers /Admin;a/users //aDmin',
      '/About /Administrator /admin/public',
    ],
    ['own', '/admin /ADMIN', '/Admin/users'],
    ['exact', '/metrics/ /METRICS /Metrics/ /metrics// /metrics%2F', '/metrics/a /metrics2'],
    ['unicode', '/B%C3%9CRO/a /b%c3%bcro', '/buro'],
    ['pattern', '/Users/1/KEYS /users/1/keys/', '/users/a/keys /users/1/keys/a'],
    ['escaped', '/Projects/a%2Fb/variables /projects/a%2Fb/variables/', '/Projects/a%2Fb/issues'],
    ['exceptions', '/admin/a /admin/a.php', '/admin/login /admin/logout /admin/static/a /admin/pub/a'],
    ['ingress', '/admin/a /admin/pub/1', '/admin/pub/a'],
    ['file', '/wp-login.php /WP-login.php', '/index.php'],
    ['segment', '/admin/x.php /admin/y', '/other/x.php /other/y'],
    ['versions', '/api/v1/a /api/v1/login/a', '/api/v1/login /api/v2/login'],
    ['languages', '/en/a /EN/login', '/en/login /de/login'],
    ['root', '/a', '/a.css'],
    ['types', '/admin/users.php /Admin/users.php', '/index.php /admin/public/a.php'],
    ['text', '/Admin.php /ADMINS', '/adm'],
    [
      'scripts',
      '/admin/users.php /Admin/users.php /admin%2Fusers.php /admin/public%2Fx.php',
      '/index.php /admins.php /admin/help/a.html /admin/public/a.php',
    ],
  ] as const)
    it(`need the login of the ${name} site`, async () => {
      for (const [paths, status] of [
        [guarded, 401],
        [open, 200],
      ] as const)
        for (const path of paths.split(' '))
          expect((await fixture.send({ host: `${name}.test`, path })).status, path).to.equal(status);
    });

  for (const [name, blocked, served] of [
    ['listings', '/uploads /uploads/ /Uploads/2024/', '/uploads/a.png /uploads/2024/a.png'],
    ['directories', '/a/', '/ /index.html /a/b.css'],
    ['capitals', '/A /a/B/', '/a /a/b/'],
    ['blocked', '/web-inf/web.xml /WEB-INF', '/web'],
  ] as const)
    it(`get the direct response of the ${name} site, unless it blocks only another spelling`, async () => {
      for (const [paths, status] of [
        [blocked, 403],
        [served, 200],
      ] as const)
        for (const path of paths.split(' '))
          expect((await fixture.send({ host: `${name}.test`, path })).status, path).to.equal(status);
    });

  for (const [name, statuses] of [
    ['rewritten', [400, 400]],
    ['reordered', [401, 200]],
    ['longer', [401, 200]],
  ] as const)
    it(`get ${statuses.join(' and ')} without and with credentials under the ${name} ExternalAuth`, async () => {
      const responses = await Promise.all(
        [{}, passwordOf('ann')].map((headers) =>
          fixture.send({ host: `${name}.test`, path: '/app/main.js', headers }),
        ),
      );
      expect(responses.map(({ status }) => status)).to.deep.equal(statuses);
    });

  it('are open to a pattern for OPTIONS alone', async () => {
    const statusOf = async (method: string) =>
      (await fixture.send({ host: 'preflight.test', path: '/api/cart', method })).status;
    expect([await statusOf('OPTIONS'), await statusOf('GET')]).to.deep.equal([200, 401]);
  });

  it('keep their own rule and spelling', async () => {
    for (const [host, path] of [
      ['prefix.test', '/Admin/users'],
      ['scripts.test', '/admin/users.php'],
    ] as const)
      for (const user of ['ann', 'bob'])
        expect((await fixture.send({ host, path, headers: passwordOf(user) })).body).to.equal(`app ${path}`);
  });

  it('follow a redirect to HTTPS, and no other', async () => {
    const statusOf = async (path: string) => (await fixture.send({ host: 'redirects.test', path })).status;
    expect(await Promise.all(['/docs/', '/Blog', '/Admin'].map(statusOf))).to.deep.equal([200, 200, 302]);
  });
});
