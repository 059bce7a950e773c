import { expect } from 'chai';

import { samplesOf } from '../../../../src/tools/diff/probes.js';
import { compilePattern } from '../../../../src/engine/pipeline/routing/pattern.js';
import { selfSigned } from '../../../support/certificates.js';
import { diffOf, runDiff } from '../../../support/diff.js';
import * as k8s from '../../../support/manifests.js';

const SERVICES = ['shop/a', 'shop/b', 'blog/a'].map((key) => k8s.service(key));
const HTTP = { name: 'http', port: 80, protocol: 'HTTP', allowedRoutes: { namespaces: { from: 'All' } } };

function manifests(objects: readonly object[], listeners: readonly object[] = [HTTP]): string {
  return k8s.yamlOf([k8s.gatewayClass(), k8s.gateway('shop/edge', listeners), ...SERVICES, ...objects]);
}

function rule(value: string, backend: string, type = 'PathPrefix'): object {
  return { matches: [{ path: { type, value } }], backendRefs: [{ name: backend, port: 80 }] };
}

function route(key: string, rules: readonly object[], hostname = 'shop.test'): object {
  return k8s.manifest('HTTPRoute', key, {
    parentRefs: [{ name: 'edge', namespace: 'shop' }],
    hostnames: [hostname],
    rules,
  });
}

function policy(kind: string, name: string, target: string, fields: object): object {
  return k8s.manifest(kind, `shop/${name}`, { targetRefs: [{ kind: 'HTTPRoute', name: target }], ...fields });
}

const acl = (name: string, target: string, network = '10.0.0.0/8') =>
  policy('TricksterTrafficPolicy', name, target, { ipACL: { allow: [network] } });
const WEB = route('shop/web', [rule('/', 'a')]);
const ADMIN = route('shop/admin', [rule('/admin', 'a')]);

function summary(before: readonly object[], after: readonly object[]): readonly string[] {
  const { findings, inconclusive } = diffOf(manifests(before), manifests(after));
  return [
    ...findings.map(({ kind, paths, message }) => `${kind} ${paths.join()}: ${message}`),
    ...inconclusive.map(() => 'inconclusive'),
  ];
}

describe('diff', () => {
  it('names a TricksterFilter that is removed or changed', () => {
    const filtered = (source: string): readonly object[] => [
      WEB,
      k8s.manifest('TricksterFilter', 'shop/signed', { source }),
      policy('TricksterTrafficPolicy', 'signed', 'web', { filters: [{ name: 'signed' }] }),
    ];
    const denying = filtered('export const onRequest = () => new Response("", { status: 403 });');
    expect(summary(denying, [WEB]).join()).to.match(/^unprotected .*TricksterFilter shop\/signed/);
    expect(summary(denying, filtered('export function onRequest() {}')).join()).to.match(
      /changes TricksterFilter shop\/signed.*inconclusive/,
    );
  });

  it('reports TricksterFilters that change places', () => {
    const inOrder = (...names: string[]): readonly object[] => [
      WEB,
      ...names.map((name) =>
        k8s.manifest('TricksterFilter', `shop/${name}`, {
          source: `export function onRequest() { '${name}'; }`,
        }),
      ),
      policy('TricksterTrafficPolicy', 'both', 'web', { filters: names.map((name) => ({ name })) }),
    ];
    expect(summary(inOrder('strip', 'deny'), inOrder('deny', 'strip'))).to.deep.equal([
      'access /,/*: now runs TricksterFilter shop/deny before TricksterFilter shop/strip',
      'inconclusive',
    ]);
  });

  it('reports a modifier that moves behind ExternalAuth, on a rule or a backendRef', () => {
    const backendRef = { name: 'b', port: 80 };
    const listed = [
      { type: 'RequestHeaderModifier', requestHeaderModifier: { remove: ['X-Role'] } },
      { type: 'ExternalAuth', externalAuth: { protocol: 'HTTP', backendRef, http: {} } },
    ];
    const onRule = (filters: object[]) => [route('shop/web', [{ ...rule('/', 'a'), filters }])];
    const onBackend = (filters: object[]) => [
      route('shop/web', [{ backendRefs: [{ ...backendRef, filters }] }]),
    ];
    for (const routes of [onRule, onBackend])
      expect(summary(routes(listed), routes(listed.toReversed()))).to.include(
        'access /,/*: now runs ExternalAuth before RequestHeaderModifier',
      );
  });

  it('reports listener filters that change places', () => {
    const inOrder = (...names: string[]): string => {
      const requests = names.map((name) => ({
        type: 'ExternalAuth',
        externalAuth: { protocol: 'HTTP', backendRef: { name, port: 80 }, http: {} },
      }));
      return manifests([WEB], [{ ...HTTP, filters: { requests } }]);
    };
    expect(runDiff(inOrder('a', 'b'), inOrder('b', 'a')).text).to.contain(
      'now runs ExternalAuth before ExternalAuth',
    );
  });

  it('ignores the order of checks that only read the request', () => {
    const inOrder = (a: string, b: string) => [WEB, acl(a, 'web'), acl(b, 'web', '10.1.0.0/16')];
    expect(summary(inOrder('x', 'y'), inOrder('y', 'x'))).to.deep.equal([]);
    for (const one of inOrder('x', 'y').slice(1))
      expect(summary([WEB], [WEB, one]).join()).to.include('gains IP ACL');
  });

  it('finds nothing in a refactoring', () => {
    const both = route('shop/both', [
      rule('/', 'a'),
      rule('/api', 'b'),
      rule('/v[0-9]+', 'b', 'RegularExpression'),
    ]);
    const split = [
      WEB,
      route('shop/api', [
        rule('/v[0-9]+', 'b', 'RegularExpression'),
        rule('/api', 'b'),
        rule('/api/same', 'b'),
      ]),
    ];
    expect(summary([both, acl('x', 'both')], [...split, acl('y', 'web'), acl('z', 'api')])).to.deep.equal([]);
  });

  it('reports lost protection first, also when a new rule causes it', () => {
    const before = [WEB, ADMIN, acl('office', 'admin')];
    expect(summary(before, [...before, route('shop/new', [rule('/admin/users', 'b')])])).to.deep.equal([
      'unprotected /admin/users,/admin/users/*: loses IP ACL',
      'backend /admin/users,/admin/users/*: moves from Service shop/a:80 to Service shop/b:80',
    ]);
  });

  it('tells a changed access control from a lost and a gained one', () => {
    expect(summary([WEB, acl('x', 'web')], [WEB, acl('x', 'web', '0.0.0.0/0')])).to.deep.equal([
      'unprotected /,/*: widens IP ACL',
    ]);
    expect(summary([WEB, acl('x', 'web')], [WEB, acl('x', 'web', '10.1.0.0/16')])).to.deep.equal([
      'access /,/*: changes IP ACL',
    ]);
    expect(summary([WEB], [WEB, acl('x', 'web')])).to.deep.equal(['protected /,/*: gains IP ACL']);
  });

  it('reports a changed password without showing it', () => {
    const login = (hash: string) => [
      WEB,
      k8s.secret('shop/users', { auth: `ann:{SHA}${hash.repeat(27)}=` }),
      policy('TricksterTrafficPolicy', 'login', 'web', {
        authentication: { basic: { usersFrom: { name: 'users' } } },
      }),
    ];
    expect(summary(login('A'), login('E'))).to.deep.equal(['access /,/*: changes authentication']);
  });

  it("reports a route that shadows another team's wildcard", () => {
    const wildcard = route('blog/all', [rule('/', 'a')], '*.sites.test');
    const { findings } = diffOf(
      manifests([wildcard]),
      manifests([wildcard, route('blog/one', [rule('/only', 'a')], 'one.sites.test')]),
    );
    expect(findings[0]).to.include({
      kind: 'unreachable',
      subject: 'http://one.sites.test',
      before: 'HTTPRoute blog/all rule 0',
    });
  });

  it('takes a new route for younger than existing ones', () => {
    expect(summary([WEB], [WEB, route('shop/aaa', [rule('/', 'b')])])).to.deep.equal([]);
    expect(summary([WEB], [route('shop/aaa', [rule('/', 'b')])]).join()).to.include('shop/b');
  });

  it('reports lost traffic and the condition that explains it', () => {
    const lines = summary([WEB], [route('shop/web', [rule('/', 'typo')])]);
    expect(lines[0]).to.equal('unreachable /,/*: no longer served: Service shop/a:80 → status 500');
    expect(lines[1]).to.match(/^condition : ResolvedRefs=False \(BackendNotFound\)/);
  });

  it('reports caching', () => {
    const cache = (maxTTL: string) =>
      policy('TricksterCachePolicy', 'cache', 'web', { handler: 'proxycache', maxTTL });
    expect(summary([WEB], [WEB, cache('1m')])).to.deep.equal(['caching /,/*: is now cached']);
    expect(summary([WEB, cache('1m')], [WEB, cache('2m')])).to.deep.equal([
      'caching /,/*: changes its cache policy',
    ]);
  });

  it('reports another certificate, but not another name for the same one', () => {
    const [first, second] = [selfSigned(['shop.test']), selfSigned(['shop.test'])];
    const withCertificate = (name: string, { certificate, privateKey: key }: typeof first) =>
      manifests(
        [WEB, k8s.tlsSecret(`shop/${name}`, { certificate, privateKey: key })],
        [
          {
            name: 'https',
            port: 443,
            protocol: 'HTTPS',
            hostname: 'shop.test',
            tls: { certificateRefs: [{ name }] },
          },
        ],
      );
    expect(diffOf(withCertificate('a', first), withCertificate('b', first)).findings).to.deep.equal([]);
    expect(
      diffOf(withCertificate('a', first), withCertificate('a', second)).findings.map(({ kind }) => kind),
    ).to.deep.equal(['certificate']);
  });

  it('compares TCP routes', () => {
    const tcp = (name: string) =>
      manifests(
        [
          k8s.manifest('TCPRoute', 'shop/db', {
            parentRefs: [{ name: 'edge' }],
            rules: [{ backendRefs: [{ name, port: 80 }] }],
          }),
        ],
        [{ name: 'db', port: 5432, protocol: 'TCP' }],
      );
    expect(runDiff(tcp('a'), tcp('b')).text).to.contain(
      'BACKEND  tcp://*:5432: moves from Service shop/a:80 to Service shop/b:80',
    );
  });

  it('finds examples for regular expressions, and reports that there may be more', () => {
    const versioned = (pattern: string) => [
      WEB,
      route('shop/api', [rule(pattern, 'b', 'RegularExpression')]),
    ];
    const lines = summary(versioned('/(v1|v2)/.*'), versioned('/v1/.*'));
    expect(lines).to.deep.equal([
      'backend ~/(v1|v2)/.*: moves from Service shop/b:80 to Service shop/a:80',
      'inconclusive',
    ]);
  });

  for (const pattern of [
    String.raw`(?i)/api(/|$)(.*)`,
    String.raw`/u/\d{3,}/[^/]+\.(png|jpe?g)`,
    '^/(?P<id>[a-f0-9]{8})$',
  ]) {
    it(`makes a sample that matches ${pattern}`, () => {
      expect(samplesOf(pattern).some((sample) => compilePattern(pattern).test(sample))).to.equal(true);
    });
  }

  it('reports when missing objects keep it from comparing', () => {
    const broken = [route('shop/web', [rule('/', 'elsewhere')])];
    expect(summary(broken, broken)).to.deep.equal(['inconclusive']);
    expect(runDiff(k8s.yamlOf([WEB]), k8s.yamlOf([ADMIN])).text).to.contain('neither input has a listener');
    expect(runDiff(k8s.yamlOf([WEB]), k8s.yamlOf([ADMIN]), { addMissingResources: true }).text).to.contain(
      'UNREACHABLE',
    );
  });

  it('compares HTTPS traffic whose certificate is in neither input, unless the listener names another', () => {
    const secure = (name: string, objects = [WEB]): string =>
      manifests(objects, [
        { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name }] } },
      ]);
    const options = { failOn: ['unprotected', 'shared', 'unreachable'] };
    const before = secure('tls');
    expect(runDiff(before, before, options).exitCode).to.equal(0);
    expect(runDiff(secure('tls', [WEB, acl('x', 'web')]), before, options).text).to.contain('UNPROTECTED');
    expect(runDiff(before, secure('tsl'), options).text).to.contain('UNREACHABLE');
    expect(runDiff(before, before, { ...options, standalone: true }).exitCode).to.equal(1);
  });

  it('exits with 1 only for the kinds in --fail-on', () => {
    const inputs = [manifests([WEB, acl('x', 'web')]), manifests([WEB])] as const;
    const codes = [[], ['unreachable'], ['unreachable', 'unprotected'], ['any']].map(
      (failOn) => runDiff(...inputs, { failOn }).exitCode,
    );
    expect(codes).to.deep.equal([0, 0, 1, 1]);
  });

  it('finds a pattern that takes a path away from its access control', () => {
    const before = [WEB, ADMIN, acl('office', 'admin')];
    const after = manifests([
      ...before,
      route('shop/php', [rule(String.raw`/admin/.*\.php`, 'a', 'RegularExpression')]),
    ]);
    const { text, exitCode } = runDiff(manifests(before), after, { failOn: ['unprotected'] });
    expect(text).to.contain('loses IP ACL').and.contain("curl 'http://shop.test/admin/x.php'");
    expect(exitCode).to.equal(1);
  });

  it('fails an inconclusive comparison only for the kinds that it may hide', () => {
    const snippet = (locationSnippet: string) =>
      manifests([WEB, policy('TricksterTrafficPolicy', 'x', 'web', { nginx: { locationSnippet } })]);
    const codes = ['unprotected', 'caching'].map(
      (kind) => runDiff(snippet('deny all;'), snippet('allow all;'), { failOn: [kind] }).exitCode,
    );
    expect(codes).to.deep.equal([1, 0]);
  });

  it('shows old and new values, but no header value', () => {
    const version = (request: string, value: string) =>
      manifests([
        route('shop/web', [
          {
            ...rule('/', 'a'),
            timeouts: { request },
            filters: [
              { type: 'RequestHeaderModifier', requestHeaderModifier: { set: [{ name: 'X-Key', value }] } },
            ],
          },
        ]),
      ]);
    const { text } = runDiff(version('60s', 'old-secret'), version('60ms', 'new-secret'));
    expect(text).to.contain('request: 1m → 60ms').and.contain('filters[0].set[0].value: (hidden) → (hidden)');
    expect(text).not.to.contain('-secret');
  });

  it('ignores the order of a set', () => {
    const list = (...allow: string[]) => [
      WEB,
      policy('TricksterTrafficPolicy', 'x', 'web', { ipACL: { allow } }),
    ];
    expect(summary(list('10.0.0.0/8', '192.0.2.0/24'), list('192.0.2.0/24', '10.0.0.0/8'))).to.deep.equal([]);
    expect(summary(list('10.0.0.0/8'), list('192.0.2.0/24'))).to.have.length(1);
  });

  for (const [what, before, after, value] of [
    [
      'endpoint annotation',
      { metadata: { annotations: { 'trickstercache.org/endpoint': '127.0.0.1:3001' } } },
      { metadata: { annotations: { 'trickstercache.org/endpoint': '127.0.0.1:3009' } } },
      'endpoints: 127.0.0.1:3001 → 127.0.0.1:3009',
    ],
    [
      'selector',
      { spec: { selector: { app: 'blue' } } },
      { spec: { selector: { app: 'green' } } },
      'selector: app=blue → app=green',
    ],
  ] as const) {
    it(`reports a Service whose ${what} changes`, () => {
      const version = (part: { metadata?: object; spec?: object }) =>
        manifests([
          route('shop/web', [rule('/', 'c')]),
          k8s.manifest('Service', 'shop/c', { ports: [{ port: 80 }], ...part.spec }, { ...part.metadata }),
        ]);
      expect(runDiff(version(before), version(after)).text)
        .to.contain('BACKEND')
        .and.contain(value);
    });
  }

  it('refuses a manifest that it cannot read', () => {
    expect(() => runDiff(manifests([]), 'kind: HTTPRoute\na: [')).to.throw(/standard input:\d+/);
  });

  it("keeps users' text inside code spans in Markdown, and quoted in commands", () => {
    const matches = [{ headers: [{ name: 'x-a', value: "`<b>it's @all" }] }];
    const { text } = runDiff(
      manifests([]),
      manifests([route('shop/web', [{ ...rule('/', 'a'), matches }])]),
      { output: 'markdown' },
    );
    expect(text).to.contain("  * example: `` curl -H 'x-a: `<b>it'\\''s @all' 'http://shop.test/other' ``\n");
  });
});
