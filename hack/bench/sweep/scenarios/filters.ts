/** The filters of routes, and the policies that rewrite or replace messages. */
import * as k8s from '../../../../test/support/manifests.js';
import { KB, type Scenario } from '../scenario.js';

const SECOND = { name: 'second', port: 80 };
const MIRROR_PEER = {
  server: `location = /mirror { internal; proxy_set_header Connection ''; proxy_pass http://origin$request_uri; }`,
  location: 'mirror /mirror;',
};
const SCRIPT = `export function onRequest({ headers }: FilterRequest): void {
  headers.set('x-team', headers.get('accept-language')?.startsWith('de') ? 'blue' : 'green');
}
export function onResponse({ headers }: FilterResponse): void {
  headers.set('x-served-by', 'script');
}`;

export const FILTERS: readonly Scenario[] = [
  {
    name: 'matches',
    title: 'Match of a regular expression, a header and a parameter',
    rule: {
      matches: [
        {
          path: { type: 'RegularExpression', value: '/shop/[a-z]+-\\d+/\\d+' },
          headers: [{ name: 'Sec-Fetch-Mode', value: 'navigate' }],
          queryParams: [{ type: 'RegularExpression', name: 'page', value: '\\d+' }],
        },
      ],
    },
    expected: { refusal: { headers: { 'Sec-Fetch-Mode': 'cors' }, status: 404 } },
    nginx: {
      location: `if ($uri !~ "^/shop/[a-z]+-\\d+/\\d+$") { return 404; }
      if ($http_sec_fetch_mode != navigate) { return 404; }
      if ($arg_page !~ "^\\d+$") { return 404; }`,
    },
  },
  {
    name: 'headers',
    title: 'Modifiers of request and response headers',
    rule: {
      filters: [
        {
          type: 'RequestHeaderModifier',
          requestHeaderModifier: { set: [{ name: 'X-Team', value: 'blue' }], remove: ['Referer'] },
        },
        {
          type: 'ResponseHeaderModifier',
          responseHeaderModifier: { add: [{ name: 'X-Served-By', value: 'shop' }] },
        },
      ],
    },
    expected: { headers: /x-team=blue[^]*x-served-by: shop/ },
    nginx: {
      location: `proxy_set_header X-Team blue; proxy_set_header Referer ''; add_header X-Served-By shop;`,
    },
  },
  {
    name: 'url-rewrite',
    title: 'URLRewrite of a prefix',
    rule: {
      matches: [{ path: { value: '/shop' } }],
      filters: [
        {
          type: 'URLRewrite',
          urlRewrite: { path: { type: 'ReplacePrefixMatch', replacePrefixMatch: '/v2' } },
        },
      ],
    },
    expected: { headers: /x-seen: .*test\/v2\// },
    nginx: { location: 'rewrite ^/shop(/.*)$ /v2$1 break;' },
  },
  {
    name: 'redirect',
    title: 'RequestRedirect',
    sizes: [0],
    rule: { backendRefs: [], filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] },
    expected: { status: 302, hasOwnBody: true, headers: /location: https:/ },
    nginx: { location: 'return 302 https://$host$request_uri;' },
  },
  {
    name: 'cors',
    title: 'CORS',
    rule: {
      filters: [{ type: 'CORS', cors: { allowOrigins: ['https://*.bench.test'], allowCredentials: true } }],
    },
    request: { headers: () => ({ Origin: ['https://www.bench.test', 'https://app.bench.test'] }) },
    expected: { headers: /access-control-allow-origin: https/ },
    nginx: {
      http: 'map $http_origin $allowed_origin { "~^https://.+\\.bench\\.test$" $http_origin; }',
      location: `add_header Access-Control-Allow-Origin $allowed_origin; add_header Vary Origin;
      add_header Access-Control-Allow-Credentials true;`,
    },
  },
  {
    name: 'mirror-filter',
    title: 'RequestMirror',
    rule: { filters: [{ type: 'RequestMirror', requestMirror: { backendRef: SECOND } }] },
    nginx: MIRROR_PEER,
  },
  {
    name: 'mirror',
    title: 'Mirror of a POST',
    request: { kind: 'upload' },
    policy: { mirror: { backendRef: SECOND } },
    nginx: MIRROR_PEER,
  },
  {
    name: 'script',
    title: 'TricksterFilter on the request and the response',
    policy: { filters: [{ name: 'script' }] },
    objects: [k8s.manifest('TricksterFilter', 'bench/script', { source: SCRIPT })],
    expected: { headers: /x-team=[^]*x-served-by: script/ },
  },
  {
    name: 'request-rewriter',
    title: '`requestRewriter`',
    policy: {
      requestRewriter: [
        ['path', 'replace', '/shop/', '/v2/'],
        ['header', 'expand', 'X-Client', '${client_ip}'],
        ['param', 'set', 'source', 'gateway'],
      ],
    },
    expected: { headers: /test\/v2\/.*source=gateway.*x-client=127/ },
    nginx: {
      location: 'proxy_set_header X-Client $remote_addr; rewrite ^/shop(/.*)$ /v2$1?source=gateway break;',
    },
  },
  {
    name: 'request-rule',
    title: 'A rule of the class',
    settings: {
      request_rewriters: { mark: { instructions: [['header', 'set', 'X-Page', 'yes']] } },
      rules: {
        pages: {
          input_source: 'header',
          input_key: 'Sec-Fetch-Dest',
          operation: 'eq',
          cases: { page: { matches: ['document'], req_rewriter_name: 'mark' } },
        },
      },
      kubernetes: { defaults: { rule_name: 'pages' } },
    },
    expected: { headers: /x-page=yes/ },
    nginx: {
      http: 'map $http_sec_fetch_dest $is_page { document yes; }',
      location: 'proxy_set_header X-Page $is_page;',
    },
  },
  {
    name: 'response-rewriter',
    title: "Rewrite of a cookie's path",
    request: { kind: 'login' },
    policy: { responseRewriter: [{ part: 'cookiePath', from: '/inner/', to: '/' }] },
    expected: { headers: /set-cookie: .*path=\/;/ },
    nginx: { location: 'proxy_cookie_path /inner/ /;' },
  },
  {
    name: 'direct-response',
    title: 'Direct response',
    sizes: [KB],
    policy: { answer: { status: 202, body: 'x'.repeat(KB) } },
    expected: { status: 202, hasOwnBody: true },
    nginx: { location: `return 202 ${'x'.repeat(KB)};` },
  },
  {
    name: 'error-page',
    title: "A page in place of the backend's error",
    sizes: [KB],
    request: { kind: 'error' },
    policy: { errorPages: [{ statuses: ['5xx'], body: 'Please try again.', replaceBackends: true }] },
    expected: { status: 503, hasOwnBody: true, headers: /content-length: 17$/m },
    nginx: {
      server: 'location @sorry { return 503 "Please try again."; }',
      location: 'proxy_intercept_errors on; error_page 503 @sorry;',
    },
  },
];
