/** The sections of the two policy references, in their order. `test/unit/docs/policy-references.test.ts` validates the examples. */

export interface PolicySection {
  /** The fields of `spec` that the section shows, in YAML. */
  readonly example: string;
  /** The page that explains the section, relative to `docs`. */
  readonly guide: string;
  /** What the section needs beyond the fields that its schema requires. */
  readonly needs?: string;
  /** The top-level fields of the section, if it has others than the one of its name. */
  readonly fields?: string;
}

export type PolicySections = Readonly<Record<string, PolicySection>>;

const DESTINATION = '`backendRef` or `url`';

export const TRAFFIC_SECTIONS: PolicySections = {
  authentication: {
    example: 'satisfy: all\nexceptPaths: [/healthz]\nbasic: { usersFrom: { name: users } }',
    guide: 'concepts/authentication.md',
    needs: 'at least one method, such as `basic`',
  },
  'authentication.basic': { example: 'usersFrom: { name: users }', guide: 'guides/basic-auth.md' },
  'authentication.oidc': {
    example: 'issuer: https://login.example.com\nclientID: shop\nclientSecret: { name: oidc }',
    guide: 'guides/oidc.md',
    needs: '`clientID` or `clientIDFrom`',
  },
  'authentication.jwt': {
    example:
      'issuer: https://login.example.com\naudiences: [shop]\nkeys: { url: https://login.example.com/keys }',
    guide: 'guides/jwt.md',
    needs: 'one source in `keys`: `inline`, `configMap`, `secret`, `backendRef` or `url`',
  },
  'authentication.apiKey': { example: 'keysFrom: [{ name: api-keys }]', guide: 'guides/api-keys.md' },
  'authentication.service': {
    example:
      'backendRef: { name: oauth2-proxy, port: 4180 }\npath: /oauth2/auth\ncredentialCookies: [_oauth2_proxy*]',
    guide: 'guides/external-auth.md',
    needs: DESTINATION,
  },
  'authentication.clientCertificate': {
    example: "caFrom: { name: client-ca }\nnames: ['*.users.example.com']",
    guide: 'guides/client-certificates.md',
  },
  'authentication.digest': {
    example: 'usersFrom: { name: digest-users }\nrealm: shop',
    guide: 'guides/basic-auth.md#digest-authentication',
  },
  rateLimits: {
    example: '- { limit: 300, window: 1m }',
    guide: 'guides/rate-limits.md',
    needs: '`limit` with `window`, or `connections`',
  },
  ipACL: { example: 'allow: [192.0.2.0/24]\ndeny: [192.0.2.66]', guide: 'guides/ip-access.md' },
  backends: { example: 'connectTimeout: 2s\nslowStart: 30s', guide: 'guides/load-balancing.md' },
  'backends.balancing': { example: 'algorithm: lc', guide: 'guides/load-balancing.md#choose-an-algorithm' },
  'backends.healthCheck': { example: 'http: { path: /healthz }', guide: 'guides/health-checks.md' },
  'backends.ejection': {
    example: 'consecutiveErrors: 3',
    guide: 'guides/health-checks.md#eject-failing-endpoints',
  },
  'backends.retry': {
    example: 'attempts: 2\nstatuses: [503]',
    guide: 'concepts/timeouts-and-retries.md#retries',
  },
  'backends.failover': { example: 'standbys: []', guide: 'guides/failover.md' },
  'backends.concurrency': { example: 'maxRequests: 20', guide: 'guides/concurrency-limit.md' },
  'backends.sessionCookie': { example: 'sameSite: Strict', guide: 'guides/sticky-sessions.md' },
  'backends.fastCGI': {
    example: "index: index.php\nparams: { SCRIPT_FILENAME: '/var/www/html${SCRIPT_NAME}' }",
    guide: 'guides/backend-protocols.md#fastcgi',
  },
  requestBody: { example: 'maxSize: 10Mi', guide: 'guides/rate-limits.md#limit-the-request-body-size' },
  compression: { example: 'codings: [br, gzip]', guide: 'guides/compression.md' },
  grpcWeb: {
    example: 'allowOrigins: [https://shop.example.com]',
    guide: 'guides/backend-protocols.md#grpc-web',
  },
  errorPages: {
    example: '- { statuses: [5xx], body: Please try again. }',
    guide: 'guides/error-pages.md',
    needs: '`body`, `bodyFrom` or `backendRef`',
  },
  waf: { example: 'mode: detect', guide: 'guides/waf.md' },
  redirects: { example: 'relative: true', guide: 'guides/rewrites.md#adjust-requestredirect-filters' },
  geoIP: { example: 'allowCountries: [DE, AT]', guide: 'guides/geoip.md' },
  denyHeaders: {
    example: "- { name: User-Agent, patterns: ['(?i).*crawler.*'] }",
    guide: 'guides/ip-access.md#block-requests-by-header',
  },
  filters: { example: '- name: tenant', guide: 'guides/filters.md' },
  responseRate: { example: 'maxPerSecond: 1Mi', guide: 'guides/rate-limits.md#limit-response-bandwidth' },
  mirror: { example: 'url: https://staging.example.com', guide: 'guides/mirroring.md', needs: DESTINATION },
  answer: {
    example: 'status: 503\nbody: Down for maintenance.',
    guide: 'guides/error-pages.md#direct-responses',
  },
  requestRewriter: { example: '- [path, replace, /v1/, /v2/]', guide: 'guides/rewrites.md' },
  responseRewriter: {
    example: '- { part: cookiePath, from: /app/, to: / }',
    guide: 'guides/rewrites.md#rewrite-redirects-and-cookies',
  },
  telemetry: { example: 'accessLog: false', guide: 'guides/tracing.md#control-telemetry-per-route' },
  phase: { example: 'Early', guide: 'concepts/choosing-settings.md#the-order-of-a-requests-steps' },
  nginx: { example: 'locationSnippet: add_header X-Frame-Options DENY;', guide: 'migrate/ingress-nginx.md' },
};

export const CACHE_SECTIONS: PolicySections = {
  'Enable caching': {
    fields: 'handler cacheName negativeCacheName',
    example: 'handler: proxycache',
    guide: 'guides/caching.md',
  },
  key: {
    example: 'query: { mode: Include, names: [page] }',
    guide: 'concepts/caching.md#the-cache-key',
    needs: '`names` in a `query` whose `mode` is `Include` or `Exclude`',
  },
  strip: { example: 'query: [utm_*]', guide: 'guides/caching.md#raise-the-hit-ratio' },
  freshness: { example: 'assetTTL: 5m\nmaxTTL: 1h', guide: 'concepts/caching.md#freshness' },
  stale: { example: 'whileRevalidate: 30s\nifError: 1h', guide: 'concepts/caching.md#freshness' },
  bypass: { example: 'requestCacheControl: Ignore', guide: 'concepts/caching.md#personal-requests' },
  collapse: { example: 'waitTimeout: 5s', guide: 'concepts/caching.md#request-collapsing' },
  limits: { example: 'maxObjectSize: 4Mi', guide: 'guides/caching.md' },
  invalidation: { example: 'tagHeaders: [Cache-Tag]', guide: 'guides/purge.md' },
  'Time series': {
    fields: 'provider stepAlignment timeSeries',
    example: 'provider: prometheus\ntimeSeries: { volatileWindow: 2m }',
    guide: 'guides/time-series.md',
  },
  timeout: { example: '30s', guide: 'concepts/timeouts-and-retries.md#timeouts' },
  'Response headers': {
    fields: 'responseHeaders resultHeader explain',
    example: 'explain: true',
    guide: 'guides/caching.md#find-out-why-a-request-is-a-miss',
  },
  "Trickster's fields": {
    fields: `maxTTL collapsedForwarding cacheKeyParams cacheKeyHeaders requestHeaders cors healthMode loadBalancing
      loadBalancingKey sticky stickyKey stickyTTL stickyIdle`,
    example: 'cacheKeyParams: [page]',
    guide: 'concepts/choosing-settings.md',
  },
};
