/** Sites that combine features. A site's name lists its features, so that intended.yaml can select it. */
import { createHash } from 'node:crypto';

import { BASIC, PASSWORD, passwordOf } from '../support/access/access-fixture.js';
import { type Feature, FEATURES, filterSource } from '../support/access/pairwise-features.js';
import * as k8s from '../support/manifests.js';
import { Dice } from '../support/seeded-random.js';
import {
  BACKEND_PORT,
  CONTROLLER,
  GATEWAY_API,
  type Manifest,
  type Probe,
  type Scenario,
  type Site,
} from './scenario.js';

type Table<T> = Readonly<Record<string, T>>;
type Request = Omit<Probe, 'host'>;
type Part = Feature & { readonly cache?: object };

const NGINX = 'nginx.ingress.kubernetes.io';
const SITES_PER_SCENARIO = 200;

const idOf = (name: string): string => `s${createHash('sha256').update(name).digest('hex').slice(0, 12)}`;
const modifier = (requestHeaderModifier: object): Part => ({
  filter: { type: 'RequestHeaderModifier', requestHeaderModifier },
});
const extension = (name: string): Part => ({
  filter: {
    type: 'ExtensionRef',
    extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name },
  },
});

const SCRIPTS: Table<string> = {
  'block-admin': `if (url.pathname.startsWith('/admin')) return new Response('', { status: 403 });`,
  respond: `return new Response('a signed link');`,
  'read-user': `headers.set('x-tenant', headers.get('x-user') ?? 'none');`,
  'loop-headers': `for (const [name] of [...headers]) if (name.startsWith('x-debug-')) headers.delete(name);`,
};
const LOGIN = {
  type: 'ExternalAuth',
  externalAuth: {
    protocol: 'HTTP',
    backendRef: { name: 'login', port: 80 },
    http: { allowedResponseHeaders: ['X-User'] },
  },
};

/** Filters of a rule that read or write the same path and headers, so that their order matters. */
const RULE_FILTERS: Table<Part> = {
  login: { filter: LOGIN },
  'strip-prefix': {
    filter: {
      type: 'URLRewrite',
      urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/' } },
    },
  },
  'set-constant': modifier({ set: [{ name: 'X-Env', value: 'live' }] }),
  'set-token': modifier({ set: [{ name: 'Authorization', value: 'Bearer service' }] }),
  'remove-token': modifier({ remove: ['Authorization'] }),
  ...Object.fromEntries(Object.keys(SCRIPTS).map((name) => [name, extension(name)])),
};
/** Each is combined with every list of up to two rule filters. */
const BESIDE_FILTERS: Table<Part> = {
  'backend-login': { backendFilter: LOGIN },
  'policy-read-user': { policy: { filters: [{ name: 'read-user' }] } },
  'policy-set-token': { policy: { requestRewriter: [['header', 'set', 'Authorization', 'Bearer service']] } },
  'limit-by-user': { policy: { rateLimits: [{ keys: ['header:X-User'], limit: 100, window: '24h' }] } },
  basic: { policy: { authentication: { basic: { ...BASIC, userHeader: 'X-User' } } } },
};
const CACHES: Table<Part> = {
  'cache-plain': { cache: {} },
  'cache-stale': { cache: { freshness: { defaultTTL: '10m' }, stale: { ifError: '1h' } } },
  'cache-override': { cache: { freshness: { overrideTTL: '10m' } } },
  'cache-bypass': { cache: { bypass: { cookies: ['session'] }, strip: { cookies: ['_ga'] } } },
};
const PARTS: Table<Part> = {
  ...FEATURES,
  ...RULE_FILTERS,
  ...BESIDE_FILTERS,
  ...CACHES,
  'rewriter-tag': { policy: { requestRewriter: [['header', 'set', 'X-Tag', '1']] } },
  'cache-purges': { cache: { invalidation: { purgeRequests: { allowFrom: ['127.0.0.0/8'] } } } },
  'cache-series': { cache: { provider: 'prometheus' } },
};

const RESPONSES: Table<Table<string>> = {
  'max-age': { 'cache-control': 'max-age=600' },
  public: { 'cache-control': 'public, max-age=600' },
  'public-expired': { 'cache-control': 'public, max-age=0' },
  'no-lifetime': {},
  private: { 'cache-control': 'private, max-age=600' },
  'vary-cookie': { 'cache-control': 'max-age=600', vary: 'Cookie' },
  'set-cookie': { 'cache-control': 'max-age=600', 'set-cookie': 'session=new' },
};
/** The header by which two visitors differ. */
const VISITORS: Table<(visitor: number) => Table<string>> = {
  session: (n) => ({ cookie: `session=${n}` }),
  analytics: (n) => ({ cookie: `_ga=${n}` }),
  bearer: (n) => ({ authorization: `Bearer ${n}` }),
  'custom-token': (n) => ({ 'private-token': `token-${n}` }),
  cloudflare: (n) => ({ 'cf-ray': `${n}-AMS` }),
  'cloudflare-tunnel': (n) => ({ 'cf-warp-tag-id': `tunnel-${n}` }),
  azure: (n) => ({ 'x-appgw-trace-id': `trace-${n}` }),
  htmx: () => ({ 'hx-request': 'true' }),
};
const PURGES: Table<Partial<Request>> = {
  url: {},
  prefix: { path: '/pa*' },
  ban: { method: 'BAN' },
  tag: { path: '/', headers: { 'cache-tags': 'page' } },
  soft: { headers: { 'fastly-soft-purge': '1' } },
  regex: { path: '/pa.*', headers: { 'x-purge-method': 'regex' } },
  'x-purge-key': { headers: { 'x-purge-key': 'secret' } },
  'x-acquia-purge': { headers: { 'x-acquia-purge': 'site' } },
  'x-purge-all': { path: '/', headers: { 'x-purge-all': 'yes' } },
};
const ANNOTATIONS: Table<Table<string>> = {
  plain: {},
  rewrite: { [`${NGINX}/rewrite-target`]: '/inner' },
  allowlist: { [`${NGINX}/whitelist-source-range`]: '10.0.0.0/8' },
  'auth-url': { [`${NGINX}/auth-url`]: `http://127.0.0.1:${BACKEND_PORT}/check` },
  vhost: { [`${NGINX}/upstream-vhost`]: 'inner.test' },
  'traefik-middleware': { 'traefik.ingress.kubernetes.io/router.middlewares': 'shop-https@kubernetescrd' },
  'alb-internal': { 'alb.ingress.kubernetes.io/scheme': 'internal' },
  'kong-plugin': { 'konghq.com/plugins': 'cors' },
};

const COMMON: readonly Manifest[] = [
  k8s.gatewayClass('edge'),
  k8s.ingressClass('own', CONTROLLER),
  k8s.ingressClass(),
  k8s.gateway('shop/edge', [{ name: 'http', port: 8080, protocol: 'HTTP' }], {
    gatewayClassName: 'edge',
    allowedListeners: { namespaces: { from: 'Same' } },
  }),
  k8s.secret('shop/users', { ann: PASSWORD }),
  ...['app', 'other', 'mirror', 'login', 'prometheus'].map((name) => k8s.service(`shop/${name}`)),
  ...['filter', 'listed'].map((name) =>
    k8s.manifest('TricksterFilter', `shop/${name}`, { source: filterSource(name) }),
  ),
  ...Object.entries(SCRIPTS).map(([name, body]) =>
    k8s.manifest('TricksterFilter', `shop/${name}`, {
      source: `export function onRequest({ url, headers }) { ${body} }`,
    }),
  ),
];
const CONFIGURATION = {
  kubernetes: {
    defaults: { filters: true },
    ingress: { controllers: ['k8s.io/ingress-nginx'] },
  },
  listeners: { '8080': { trusted_proxies: ['127.0.0.1'] } },
};

const partOf = (feature: string): Part => PARTS[feature.replace('listener:', '')] ?? {};

/** A policy whose feature begins with `listener:` targets the route's ListenerSet, which is a more trusted owner. */
function routeSite(name: string, features: readonly string[], requests: readonly Request[]): Site {
  const id = idOf(name);
  const host = `${id}.test`;
  const all = (key: 'filter' | 'backendFilter'): readonly object[] =>
    features.flatMap((one) => partOf(one)[key] ?? []);
  const hasListener = features.some((one) => one.startsWith('listener:'));
  const backend = {
    name: features.includes('cache-series') ? 'prometheus' : 'app',
    port: 80,
    filters: all('backendFilter'),
  };
  const rule = { filters: all('filter'), backendRefs: features.includes('redirect') ? [] : [backend] };
  const route = k8s.manifest('HTTPRoute', `shop/${id}`, {
    parentRefs: [hasListener ? { kind: 'ListenerSet', name: id } : { name: 'edge' }],
    hostnames: [host],
    rules: ['/admin', '/'].map((value) => ({ matches: [{ path: { value } }], ...rule })),
  });
  const listenerSet = k8s.manifest('ListenerSet', `shop/${id}`, {
    parentRef: { name: 'edge' },
    listeners: [{ name: 'http', port: 8080, protocol: 'HTTP', hostname: host }],
  });
  const policies = features.flatMap((feature, index) => {
    const { policy, cache } = partOf(feature);
    const targetRefs = [
      { group: GATEWAY_API, kind: feature.startsWith('listener:') ? 'ListenerSet' : 'HTTPRoute', name: id },
    ];
    if (cache)
      return k8s.manifest('TricksterCachePolicy', `shop/${id}-${index}`, {
        targetRefs,
        handler: 'proxycache',
        ...cache,
        // The releases differ in their default.
        bypass: { requestCookies: 'Allow', ...(cache as { bypass?: object }).bypass },
      });
    return policy
      ? k8s.manifest('TricksterTrafficPolicy', `shop/${id}-${index}`, { targetRefs, ...policy })
      : [];
  });
  return {
    name,
    objects: [route, ...(hasListener ? [listenerSet] : []), ...policies],
    probes: requests.map((request) => ({ host, port: 8080, ...request })),
  };
}

function stepsSite(features: readonly string[]): Site {
  const user = { ...passwordOf('ann'), 'x-debug-level': '1' };
  const path = '/admin/users';
  const refused = features.flatMap((feature) => {
    const headers = partOf(feature).refuses?.headers;
    return headers ? { name: `refused by ${feature}`, path, headers: { ...user, ...headers } } : [];
  });
  return routeSite(
    `steps ${features.join(' ')}`,
    features,
    [
      { name: 'signed in', path, headers: user },
      { name: 'anonymous', path },
      { name: 'own X-User', path: '/in', headers: { 'x-user': 'root' } },
      { name: 'escaped path', path: '/admin%2Fusers', headers: user },
      { name: 'POST', path: '/in', method: 'POST', headers: user, body: 'a'.repeat(2048) },
      ...refused,
    ].map((request: Request) => ({ ...request, headers: { 'x-request': request.name, ...request.headers } })),
  );
}

/** The API allows most types of filters only once in a rule, and no redirect together with a rewrite. */
function isValidRule(features: readonly string[]): boolean {
  const types = features
    .flatMap((feature) => (partOf(feature).filter as { type: string } | undefined)?.type ?? [])
    .filter((type) => type !== 'ExtensionRef')
    .map((type) => type.replace('RequestRedirect', 'URLRewrite'));
  return new Set(types).size === types.length && new Set(features).size === features.length;
}

function stepsSites(seed: number, randomSites: number): readonly Site[] {
  const filters = Object.keys(RULE_FILTERS);
  const lists = [['limit-by-user'], ...filters.flatMap((a) => [[a], ...filters.map((b) => [a, b])])];
  const systematic = lists.flatMap((list) => [
    list,
    ...Object.keys(BESIDE_FILTERS).map((one) => [...list, one]),
  ]);
  const dice = new Dice(seed);
  const names = Object.keys(PARTS).filter(
    (one) => !['waf', 'geoip', 'request-rule', 'listener-auth', 'cache-series', 'rewriter-tag'].includes(one),
  );
  const random = Array.from({ length: randomSites }, () =>
    Array.from({ length: 2 + dice.roll(4) }, () => {
      const name = dice.pick('login', ...names);
      return partOf(name).policy && dice.chance(30) ? `listener:${name}` : name;
    }),
  );
  const distinct = new Map(
    [...systematic, ['rewriter-tag', 'login', 'read-user'], ...random].map((features) => [
      features.join(),
      features,
    ]),
  );
  return [...distinct.values()].filter(isValidRule).map(stepsSite);
}

function* cacheSites(): Generator<Site> {
  const path = '/page';
  const end = Math.floor(Date.now() / 3_600_000 - 1) * 3600;
  const query = `/api/v1/query_range?query=up&start=${end - 3600}&end=${end}&step=60`;
  for (const [visitor, headersOf] of Object.entries(VISITORS)) {
    const visits = [1, 2].map((n) => ({ name: `visitor ${n}`, path: query, headers: headersOf(n) }));
    yield routeSite(`series ${visitor}`, ['cache-series'], visits);
    for (const policy of Object.keys(CACHES))
      for (const [response, headers] of Object.entries(RESPONSES)) {
        const [backend, outage] = [{ headers }, { status: 503, headers: {} }];
        yield routeSite(
          `${policy} ${response} ${visitor}`,
          [policy],
          [
            { name: 'visitor 1', path, headers: headersOf(1), backend },
            { name: 'anonymous', path, backend },
            { name: 'visitor 2', path, headers: headersOf(2), backend },
            { name: 'anonymous in an outage', path, backend: outage },
          ],
        );
      }
  }
  for (const [form, purge] of Object.entries(PURGES))
    yield routeSite(
      `purge ${form}`,
      ['cache-purges'],
      [
        { name: 'before', path },
        { name: 'purge', path, method: 'PURGE', ...purge },
        { name: 'after', path },
      ],
    );
}

function* ingressSites(): Generator<Site> {
  const backend = { service: { name: 'app', port: { number: 80 } } };
  for (const ingressClassName of ['nginx', 'own'])
    for (const pathType of ['Prefix', 'Exact', 'ImplementationSpecific'])
      for (const [feature, annotations] of Object.entries(ANNOTATIONS)) {
        const name = `ingress ${ingressClassName} ${pathType} ${feature}`;
        const host = `${idOf(name)}.test`;
        const rules = [
          { host, http: { paths: ['/docs/', '/api'].map((path) => ({ path, pathType, backend })) } },
        ];
        const ingress = k8s.manifest('Ingress', `shop/${idOf(name)}`, { ingressClassName, rules });
        const paths = ['/docs', '/docs/', '/api', '/apis', '/api/a%2Fb?q=1'];
        const headers = { 'x-forwarded-for': '10.0.0.1', 'x-forwarded-prefix': '/shop' };
        yield {
          name,
          objects: [{ ...ingress, metadata: { ...ingress.metadata, annotations } }],
          probes: [
            ...paths.map((path) => ({ name: path, host, path })),
            { name: 'unlisted proxy', host, path: '/api', headers },
          ],
        };
      }
}

export function generatedScenarios(seed: number, randomSites: number): readonly Scenario[] {
  const all = [...stepsSites(seed, randomSites), ...cacheSites(), ...ingressSites()];
  const batches = Map.groupBy(all, (_, index) => Math.floor(index / SITES_PER_SCENARIO));
  return [...batches.values()].map((sites) => ({ configuration: CONFIGURATION, common: COMMON, sites }));
}
