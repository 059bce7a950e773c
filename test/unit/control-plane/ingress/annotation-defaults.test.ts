import { readFileSync } from 'node:fs';

import { expect } from 'chai';

import { selfSigned, TestAuthority } from '../../../support/certificates.js';
import * as k8s from '../../../support/manifests.js';
import { trafficPolicyManifest, TranslatedManifests } from '../../../support/translation/manifests.js';
import type { HttpRule } from '../../../../src/shared/ir/http.js';
import { backendNameOf } from '../../../../src/shared/ir/upstream.js';

type Annotations = Readonly<Record<string, string>>;

/** The defaults that ingress-nginx documents, grouped by the annotations that give them an effect. */
const DEFAULTS: readonly (readonly [context: Annotations, defaults: Annotations])[] = [
  [
    {},
    {
      'backend-protocol': 'HTTP',
      canary: 'false',
      'client-body-buffer-size': '8k',
      'connection-proxy-header': 'keep-alive',
      'disable-proxy-intercept-errors': 'false',
      'enable-access-log': 'true',
      'enable-cors': 'false',
      'enable-global-auth': 'true',
      'enable-influxdb': 'false',
      'enable-modsecurity': 'false',
      'enable-owasp-core-rules': 'false',
      'enable-rewrite-log': 'false',
      'force-ssl-redirect': 'false',
      'from-to-www-redirect': 'false',
      'global-rate-limit': '0',
      'http2-push-preload': 'false',
      'limit-connections': '0',
      'limit-rate': '0',
      'limit-rpm': '0',
      'limit-rps': '0',
      'load-balance': 'round_robin',
      'opentelemetry-trust-incoming-span': 'true',
      'proxy-buffer-size': '4k',
      'proxy-buffering': 'off',
      'proxy-buffers-number': '4',
      'proxy-busy-buffers-size': '8k',
      'proxy-connect-timeout': '5',
      'proxy-cookie-domain': 'off',
      'proxy-cookie-path': 'off',
      'proxy-http-version': '1.1',
      'proxy-max-temp-file-size': '1024m',
      'proxy-next-upstream': 'error timeout',
      'proxy-next-upstream-timeout': '0',
      'proxy-next-upstream-tries': '3',
      'proxy-read-timeout': '60',
      'proxy-redirect-from': 'off',
      'proxy-redirect-to': 'off',
      'proxy-send-timeout': '60',
      'relative-redirects': 'false',
      'service-upstream': 'false',
      'ssl-passthrough': 'false',
      'ssl-redirect': 'true',
      'use-regex': 'false',
    },
  ],
  [{ 'proxy-next-upstream': 'error timeout http_503' }, { 'proxy-next-upstream-tries': '3' }],
  [{ 'ssl-ciphers': 'ECDHE-RSA-AES128-GCM-SHA256' }, { 'ssl-prefer-server-ciphers': 'true' }],
  [{ 'permanent-redirect': 'https://b.test/' }, { 'permanent-redirect-code': '301' }],
  [{ 'temporal-redirect': 'https://b.test/' }, { 'temporal-redirect-code': '302' }],
  [{ 'limit-rps': '5' }, { 'limit-burst-multiplier': '5' }],
  [{ 'limit-rate': '5' }, { 'limit-rate-after': '0' }],
  [
    { 'global-rate-limit': '5', 'global-rate-limit-window': '1m' },
    { 'global-rate-limit-key': '$remote_addr' },
  ],
  [
    { 'mirror-target': 'https://b.test$request_uri' },
    { 'mirror-request-body': 'on', 'mirror-host': 'b.test' },
  ],
  [{ 'backend-protocol': 'HTTPS' }, { 'proxy-ssl-verify': 'off', 'proxy-ssl-server-name': 'off' }],
  [{ 'upstream-hash-by': '$host' }, { 'upstream-hash-by-subset': 'false' }],
  [
    { 'upstream-hash-by': '$host', 'upstream-hash-by-subset': 'true' },
    { 'upstream-hash-by-subset-size': '3' },
  ],
  [
    { 'enable-cors': 'true' },
    {
      'cors-allow-origin': '*',
      'cors-allow-methods': 'GET, PUT, POST, DELETE, PATCH, OPTIONS',
      'cors-allow-headers':
        'DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization',
      'cors-max-age': '1728000',
    },
  ],
  [{ 'enable-cors': 'true', 'cors-allow-origin': 'https://b.test' }, { 'cors-allow-credentials': 'true' }],
  [
    { affinity: 'cookie' },
    {
      'affinity-mode': 'balanced',
      'affinity-canary-behavior': 'sticky',
      'session-cookie-name': 'INGRESSCOOKIE',
      'session-cookie-change-on-failure': 'false',
      'session-cookie-conditional-samesite-none': 'false',
    },
  ],
  [{ canary: 'true', 'canary-weight': '10' }, { 'canary-weight-total': '100' }],
  [{ canary: 'true', 'canary-by-header': 'x-canary' }, { 'canary-weight': '0' }],
  [{ 'auth-type': 'basic', 'auth-secret': 'users' }, { 'auth-secret-type': 'auth-file' }],
  [
    {
      'auth-url': 'http://app.shop.svc.cluster.local/check',
      'auth-signin': 'https://b.test/start',
      'auth-cache-key': '$http_cookie',
      'allowlist-source-range': '10.0.0.0/8',
    },
    {
      'auth-always-set-cookie': 'false',
      'auth-cache-duration': '200 202 401 5m',
      'auth-keepalive': '0',
      'auth-method': 'GET',
      'auth-signin-redirect-param': 'rd',
      satisfy: 'all',
    },
  ],
  [
    { 'auth-tls-secret': 'shop/clients' },
    { 'auth-tls-verify-client': 'on', 'auth-tls-pass-certificate-to-upstream': 'false' },
  ],
];

/** The manual lists these differences. */
const DIFFERENT = [
  'proxy-request-buffering',
  'proxy-body-size',
  'preserve-trailing-slash',
  'auth-tls-verify-depth',
  'proxy-ssl-verify-depth',
];

/** Without these, their feature is off, or the configuration file or the request decides. */
const WITHOUT_DEFAULT =
  `affinity allowlist-source-range app-root auth-cache-key auth-proxy-set-headers auth-realm
  auth-request-redirect auth-response-headers auth-secret auth-signin auth-snippet auth-tls-error-page auth-tls-match-cn
  auth-tls-secret auth-type auth-url canary-by-cookie canary-by-header canary-by-header-pattern canary-by-header-value
  configuration-snippet custom-headers custom-http-errors default-backend denylist-source-range enable-opentelemetry
  fastcgi-index fastcgi-params-configmap global-rate-limit-ignored-cidrs global-rate-limit-window limit-allowlist
  limit-whitelist mirror-target modsecurity-snippet modsecurity-transaction-id permanent-redirect proxy-ssl-ciphers
  proxy-ssl-name proxy-ssl-protocols proxy-ssl-secret rewrite-target server-alias server-snippet ssl-ciphers
  temporal-redirect upstream-hash-by upstream-vhost whitelist-source-range x-forwarded-prefix`.split(/\s+/);

const { certificate, privateKey } = selfSigned(['a.test']);
const secret = (name: string, type: string, stringData: Annotations): Record<string, unknown> =>
  k8s.secret(`shop/${name}`, stringData, type);
const OTHERS = [
  k8s.ingressClass(),
  k8s.service('shop/app'),
  secret('site', 'kubernetes.io/tls', { 'tls.crt': certificate, 'tls.key': privateKey }),
  secret('clients', 'Opaque', { 'ca.crt': new TestAuthority().certificate }),
  secret('users', 'Opaque', { auth: 'ann:{SHA}W6ph5Mm5Pz8GgiULbPgzG37mj9g=' }),
];

function ingress(name: string, annotations: Annotations): Record<string, unknown> {
  return k8s.ingress(
    `shop/${name}`,
    { tls: [{ hosts: ['a.test'], secretName: 'site' }], rules: [k8s.ingressRule('a.test', 'app')] },
    { annotations: k8s.nginxAnnotations(annotations), creationTimestamp: '2026-01-01T00:00:00Z' },
  );
}

/** The served configuration. A value is the same whether the engine's default or a named policy supplies it. */
function servedWith(annotations: Annotations): unknown {
  const main = annotations['canary'] === 'true' ? [ingress('main', {})] : [];
  const { configuration } = new TranslatedManifests([...OTHERS, ...main, ingress('site', annotations)])
    .translation;
  const withTimeout = ({ policy, ...rule }: HttpRule): object => ({
    ...rule,
    answerMs: configuration.policies.find(({ key }) => key === policy)?.timeoutMs ?? 60_000,
  });
  const routes = configuration.routes.map((route) => ({ ...route, rules: route.rules.map(withTimeout) }));
  expect(JSON.stringify(routes)).not.to.contain('refusal');
  return JSON.parse(
    JSON.stringify({ ...configuration, routes, policies: undefined }, (key, value: unknown) =>
      (key === 'key' || key === 'upstream') && typeof value === 'string' ? backendNameOf(value) : value,
    ),
  );
}

describe('an omitted ingress-nginx annotation', () => {
  for (const [context, defaults] of DEFAULTS) {
    for (const [name, value] of Object.entries(defaults)) {
      it(`equals ${name}: ${value}`, () => {
        expect(servedWith({ ...context, [name]: value })).to.deep.equal(servedWith(context));
      });
    }
  }

  it('streams request bodies unless proxy-request-buffering is on', () => {
    const buffers = (annotations: Record<string, string>): boolean =>
      JSON.stringify(servedWith(annotations)).includes('"buffersRequests":true');
    const values = ['on', 'off'].map((value) => buffers({ 'proxy-request-buffering': value }));
    expect([...values, buffers({})]).to.deep.equal([true, false, false]);
  });

  it("lets the retry settings of the Service's policy apply", () => {
    const spec = { targetRefs: [{ kind: 'Service', name: 'app' }], backends: { retry: { attempts: 5 } } };
    const objects = [...OTHERS, ingress('site', {}), trafficPolicyManifest('shop/retries', spec)];
    const rules = new TranslatedManifests(objects).translation.configuration.routes.flatMap(
      (route) => route.rules,
    );
    expect(
      rules.flatMap(({ backends, retry }) => (backends.length > 0 ? retry?.attempts : [])),
    ).to.deep.equal([5]);
  });

  it('is tested here for every documented annotation that has a default', () => {
    const reference = readFileSync('docs/reference/ingress-nginx-annotations.md', 'utf8');
    const tables = reference.slice(reference.indexOf('## Routing'), reference.indexOf('## The ConfigMap'));
    const cells = [...tables.matchAll(/^\| (`[a-z0-9…-]+`[^|]*)\|/gm)].map(([, cell]) => cell).join();
    const names = [...cells.matchAll(/`([a-z][a-z0-9-]+)`/g)].map(([, name = '']) => name);
    const known = new Set([
      ...DEFAULTS.flatMap(([, defaults]) => Object.keys(defaults)),
      ...DIFFERENT,
      ...WITHOUT_DEFAULT,
    ]);
    expect(names).to.have.length.above(80);
    expect(names.filter((name) => !known.has(name))).to.deep.equal([]);
  });
});
