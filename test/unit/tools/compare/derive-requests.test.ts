import { expect } from 'chai';
import * as fc from 'fast-check';

import { readFiles } from '../../../../src/control-plane/files/read-files.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import { sourcesOf } from '../../../../src/tools/cli/migrate-gateways-command.js';
import { deriveRequests } from '../../../../src/tools/compare/derive-requests.js';
import { namedSites } from '../../../../src/tools/compare/named-sites.js';
import { formatList, formatRequest, parseList } from '../../../../src/tools/compare/requests.js';
import { safeSamplesOf } from '../../../../src/tools/compare/safe-samples.js';
import * as k8s from '../../../support/manifests.js';

function derive(...objects: readonly object[]) {
  const files = readFiles(['-'], Buffer.from(k8s.yamlOf(objects)));
  const warnings: string[] = [];
  const sites = namedSites(files.cluster, sourcesOf(files), (message) => warnings.push(message));
  const { requests, skipped } = deriveRequests(sites, EMPTY_CONFIGURATION);
  const text = requests.map(formatRequest).join('');
  const parsed = parseList(formatList({ requests, skipped }), 'urls');
  expect([JSON.stringify(parsed.requests), parsed.skipped]).to.deep.equal([
    JSON.stringify(requests),
    skipped,
  ]);
  return { text, lines: text.split('\n'), skipped: Object.fromEntries(skipped), warnings };
}

const ingress = (annotations: Readonly<Record<string, string>>, path = '/') =>
  k8s.dated(
    'Ingress',
    'shop/web',
    { rules: [k8s.ingressRule('a.test', 'web', path)] },
    {
      annotations: Object.fromEntries(
        Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
      ),
    },
  );
const ingressRoute = (...routes: readonly object[]) =>
  k8s.manifest('IngressRoute traefik.io/v1alpha1', 'shop/web', { routes });

describe('the requests of compare', () => {
  it('include a handshake for each named path', () => {
    expect(derive(ingress({}, '/chat')).lines.filter((line) => line.includes('wss:'))).to.deep.equal([
      'GET wss://a.test/chat',
    ]);
  });

  it('include the paths of snippets', () => {
    const { lines, text } = derive(
      ingress({
        'server-snippet': String.raw`location /actuator { deny all; } location = "/metrics" { deny all; }
          location ~* \.(env|bak)$ { deny all; } location ~ ^/(debug|trace){ deny all; } location @login { return 302 /; }
          # location /commented { deny all; }`,
        'configuration-snippet': String.raw`if ($request_uri ~* ^/(internal|\.git)) { return 403; }`,
      }),
    );
    const paths = ['actuator', 'metrics', 'other.env', 'other.bak', 'debug', 'trace', 'internal', '.git'];
    expect(lines).to.include.members(paths.map((path) => `GET https://a.test/${path}`));
    expect(text).not.to.match(/commented|login/);
  });

  it('come from the origins of annotations, filters, Middlewares and policies that apply', () => {
    const filters = [{ type: 'CORS', cors: { allowOrigins: ['https://filter.test'] } }];
    const middleware = (name: string) =>
      k8s.manifest('Middleware traefik.io/v1alpha1', `shop/${name}`, {
        headers: { accessControlAllowOriginList: [`https://${name}.test`] },
      });
    const { lines } = derive(
      ingress({ 'cors-allow-origin': 'https://app.test:8443, https://*.app.test' }, '/api'),
      k8s.dated('HTTPRoute', 'shop/api', { hostnames: ['b.test'], rules: [{ filters }] }),
      k8s.manifest('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'shop/cross', {
        targetRefs: [{ kind: 'HTTPRoute', name: 'api' }],
        cors: { allowOrigins: ['https://policy.test', '*'] },
      }),
      ingressRoute({ match: 'Host(`c.test`)', middlewares: [{ name: 'used' }] }),
      middleware('used'),
      middleware('spare'),
    );
    expect(lines.filter((line) => /^OPTIONS https:.* from/.test(line))).to.deep.equal([
      'OPTIONS https://a.test/api from https://app.test:8443',
      'OPTIONS https://a.test/api from https://other.app.test',
      'OPTIONS https://b.test/ from https://filter.test',
      'OPTIONS https://b.test/ from https://policy.test',
      'OPTIONS https://c.test/ from https://used.test',
    ]);
  });

  it('come from each alternative of an IngressRoute, and an invalid match is named', () => {
    const { lines, skipped, warnings } = derive(
      ingressRoute(
        { match: '(Host(`a.test`) || Host(`b.test`)) && PathPrefix(`/api`) && !Path(`/api/admin`)' },
        { match: 'HostRegexp(`^.+\\.c\\.test$`) && PathRegexp(`\\.php$`)' },
        { match: 'Host(`d.test`, `e.test`) && Path(`/items/{id:[0-9]+}`, `/users/{id}/delete`)' },
        { match: 'Path(`/health`)' },
        { match: 'Host(`f.test`' },
      ),
    );
    const urls = [
      'a.test/api',
      'b.test/api/other',
      'b.test/api/admin',
      'x.c.test/other.php',
      'e.test/items/1',
    ];
    expect(lines).to.include.members([...urls, 'other.invalid/health'].map((url) => `GET https://${url}`));
    expect(Object.keys(skipped)).to.deep.equal(['d.test', 'e.test']);
    expect(warnings.join('\n')).to.match(/^IngressRoute shop\/web: spec.routes\[4\].match .*position \d+.*$/);
  });

  it('leave out a pattern that needs a value before more path, and name it', () => {
    const pattern = '/users/([0-9]+)/delete';
    const { text, skipped } = derive(ingress({}, pattern));
    expect([text.includes('users'), skipped]).to.deep.equal([false, { 'a.test': [pattern] }]);
  });

  it('cover 64 alternatives of a pattern, and name one that has more', () => {
    const of = (length: number) =>
      derive(ingress({}, `/(${Array.from({ length }, (_, at) => `p${at}`).join('|')})`));
    expect([of(64).lines.includes('GET https://a.test/p63'), of(64).skipped]).to.deep.equal([true, {}]);
    expect(of(65).skipped).to.have.keys('a.test');
  });

  for (const [pattern, samples] of Object.entries({
    '/users/([0-9]+)(/delete)?': ['/users/1'],
    '/users/(.*)/delete': [],
    '/users/*/delete': [],
    '/\\.': ['/.other'],
    '/users/\\d+:delete': [],
    '/users/[^/]+/(.+)': [],
    '/v[0-9]+/?': ['/v1/', '/v1'],
    '/api/v1.0/(.*)': ['/api/v1.0/other', '/api/v1.0/'],
    '/[Aa]dmin/.+\\.php': ['/admin/other.php'],
  }))
    it(`sample ${pattern} as [${samples.join()}]`, () => {
      expect(safeSamplesOf(pattern)).to.deep.equal(samples);
    });

  it('never have a segment after one that a pattern leaves open', async () => {
    const word = fc.constantFrom('users', '(a|b)', 'v1');
    const open = fc.constantFrom(
      '[0-9]+',
      '(.*)',
      '\\w{3}',
      '[^/]*',
      'v\\d',
      '(?:\\d+)?',
      '.+?',
      '[a-f0-9-]{36}',
    );
    const segments = fc.array(fc.oneof(word, open), { maxLength: 2 });
    await fc.assert(
      fc.property(segments, open, segments, (before, value, after) => {
        const pattern = ['', ...before, value, ...after, 'delete'].join('/');
        expect(safeSamplesOf(pattern)).to.deep.equal([]);
      }),
    );
  });
});
