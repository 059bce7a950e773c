import { expect } from 'chai';

import { diffCommand } from '../../../../src/tools/cli/diff-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import { TemporaryDirectory } from '../../../support/temporary-directory.js';

const object = (kind: string, name: string, spec: string): string => {
  const api = kind.startsWith('Trickster') ? 'trickstercache.org/v1alpha1' : 'gateway.networking.k8s.io/v1';
  return `{apiVersion: ${api}, kind: ${kind}, metadata: {name: ${name}}, spec: {${spec}}}`;
};
const APP = 'name: app, port: 80';
const AUTH = `{type: ExternalAuth, externalAuth: {protocol: HTTP, backendRef: {${APP}}, http: {allowedResponseHeaders: [X-User]}}}`;
const GRPC = `{type: ExternalAuth, externalAuth: {protocol: GRPC, backendRef: {${APP}}, grpc: {}}}`;
const SCRIPT =
  '{type: ExtensionRef, extensionRef: {group: trickstercache.org, kind: TricksterFilter, name: f}}';
const TAG = '{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-Tag, value: a}]}}';
const MIRROR = `{type: RequestMirror, requestMirror: {backendRef: {${APP}}}}`;
const FILTERS = 'filters: [{name: f}]';
const REWRITER = 'requestRewriter: [[header, delete, X-User]]';
const snippet = (text: string): string => `nginx: {locationSnippet: '${text}'}`;
const policy = (settings: string, target = 'kind: HTTPRoute, name: shop'): string =>
  object('TricksterTrafficPolicy', 'p', `targetRefs: [{${target}}], ${settings}`);
const route = (filters: string, ofBackend = '', parent = 'name: web'): string =>
  object(
    'HTTPRoute',
    'shop',
    `parentRefs: [{${parent}}], rules: [{filters: [${filters}], backendRefs: [{${APP}, filters: [${ofBackend}]}]}]`,
  );
const REWRITE = '{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /a}}}';
const OTHER = SCRIPT.replace('name: f', 'name: g');
const other = (body: string): string =>
  object('TricksterFilter', 'g', `source: 'export function onRequest({ url }) { ${body} }'`);
const BLOCKER = other('if (url.pathname === "/admin") return new Response("", { status: 403 });');
const BASE = [
  object('GatewayClass', 'ours', 'controllerName: trickstercache.org/gateway-controller'),
  object(
    'Gateway',
    'web',
    'gatewayClassName: ours, allowedListeners: {namespaces: {from: Same}}, listeners: [{name: http, port: 8080, protocol: HTTP}]',
  ),
  object('TricksterFilter', 'f', "source: 'export function onRequest() {}'"),
  "{apiVersion: v1, kind: Service, metadata: {name: app, annotations: {trickstercache.org/endpoint: '127.0.0.1:3000'}}, spec: {ports: [{port: 80}]}}",
];
const ON_SET = [
  object(
    'ListenerSet',
    'set',
    `parentRef: {name: web}, listeners: [{name: a, port: 8080, protocol: HTTP, hostname: a.test, filters: {requests: [${AUTH}]}}]`,
  ),
  route('', '', 'kind: ListenerSet, name: set'),
];

describe('steps that see other data than expected', () => {
  let directory: TemporaryDirectory;
  beforeEach(() => {
    directory = new TemporaryDirectory();
    directory.write('config.yml', 'kubernetes: {defaults: {filters: true}}');
  });
  afterEach(() => {
    directory.remove();
  });

  function write(name: string, objects: readonly string[]): string {
    directory.write(name, [...BASE, ...objects].join('\n---\n'));
    return directory.at(name);
  }
  const validate = (objects: readonly string[]) =>
    validateCommand([write('a.yaml', objects)], { strict: true, config: directory.at('config.yml') });

  for (const [name, warning, ...objects] of [
    [
      'a rewriter that waits',
      'called again after requestRewriter',
      route(AUTH),
      policy(`${REWRITER}, ${FILTERS}`),
    ],
    [
      'proxy_set_header that waits',
      'called again after proxy_set_header',
      route(`${SCRIPT}, ${AUTH}`),
      policy(snippet('proxy_set_header X-User "";')),
    ],
    ['a filter that is attached twice', 'Attach it only once', route(`${SCRIPT}, ${AUTH}`), policy(FILTERS)],
    [
      'a snippet that reads the identity',
      'reads $http_x_user before',
      route(AUTH),
      policy(snippet('proxy_set_header X-Remote $http_x_user;')),
    ],
    [
      'a token for the service',
      'changes authorization before',
      route(`${TAG.replace('X-Tag', 'Authorization')}, ${AUTH}`),
    ],
    [
      'a filter that serves content before the login',
      'need no login',
      route(`${OTHER}, ${AUTH}`),
      other('return new Response("link");'),
    ],
    [
      'a rewrite before a filter that checks the path',
      'rewrites the path before',
      route(`${REWRITE}, ${OTHER}`),
      BLOCKER,
    ],
    [
      'a limit by the identity of a backendRef',
      'False (IdentityNotAvailable)',
      route('', AUTH),
      policy("rateLimits: [{limit: 1, window: 1s, keys: ['header:x-user']}]"),
    ],
    [
      'a rewriter that sets a token',
      'sets authorization before',
      route(AUTH),
      policy('requestRewriter: [[header, set, Authorization, a]]'),
    ],
    [
      'a rewriter that expands a token',
      'sets authorization before',
      route(AUTH),
      policy('requestRewriter: [[header, expand, Authorization, a]]'),
    ],
    [
      'a snippet that sets a token',
      'proxy_set_header that sets authorization before',
      route(AUTH),
      policy(snippet('proxy_set_header Authorization "Bearer a";')),
    ],
    [
      'a precheck that serves content',
      'as a precheck before authentication',
      route(''),
      other('return new Response("link");'),
      policy('filters: [{name: g}]', 'kind: Gateway, name: web').replace('name: p', 'name: q'),
      policy(`authentication: {service: {backendRef: {${APP}}}}`),
    ],
    [
      'a filter without a phase',
      'In the spec of TricksterTrafficPolicy default/p, set "phase: Early"',
      route(AUTH),
      policy(FILTERS),
    ],
    [
      'a precheck',
      'runs twice, first as a precheck',
      route(''),
      policy(FILTERS, 'kind: Gateway, name: web').replace('name: p', 'name: q'),
      policy(snippet('return 204;')),
    ],
    ['a listed filter before the service', 'List it after ExternalAuth', route(`${SCRIPT}, ${AUTH}`)],
    ['a mirror before a gRPC service', 'the mirror gets', route(MIRROR, GRPC)],
    [
      "a ListenerSet's service",
      'also gets what those delete',
      ...ON_SET,
      policy(FILTERS, 'kind: Gateway, name: web'),
    ],
  ] as const)
    it(`validate warns about ${name}`, () => {
      const { text, exitCode } = validate(objects);
      expect(text).to.contain(warning);
      expect(exitCode).to.equal(1);
    });

  it('validate only notes that a common order can open access', () => {
    for (const objects of [
      [route(`${REWRITE}, ${AUTH}`)],
      [route(AUTH), policy('requestRewriter: [[path, replace, /admin/, /]]')],
    ]) {
      const { text, exitCode } = validate(objects);
      expect(text).to.match(/note: .*before ExternalAuth. This can open access/);
      expect(exitCode, text).to.equal(0);
    }
  });

  it('validate notes that later guards do not see what a precheck deletes', () => {
    const { text } = validate([route(AUTH), policy(FILTERS, 'kind: Gateway, name: web')]);
    expect(text).to.match(/note: .*default\/f as a precheck.*cannot deny or clear/);
  });

  it('validate warns about the headers of a cache policy that the service receives', () => {
    const { text, exitCode } = validate([
      route(AUTH.replace('http: {', 'http: {allowedHeaders: [X-Key, X-Tenant], ')),
      object(
        'TricksterCachePolicy',
        'c',
        'targetRefs: [{kind: HTTPRoute, name: shop}], requestHeaders: {X-Key: a, X-Tag: b, X-Tenant: c}',
      ),
    ]);
    expect(text).to.contain('cache policy changes x-key, x-tenant, so').and.contain('RequestHeaderModifier');
    expect(exitCode, text).to.equal(1);
  });

  it('validate warns about the headers for proxy_pass, unless their policy is Late', () => {
    const location = 'location /a { proxy_set_header X-Tenant a; proxy_pass http://app.default.svc; }';
    const nginx = `nginx: {serverSnippets: [{snippet: '${location}'}]}`;
    expect(validate([route(AUTH), policy(nginx)]).text).to.match(
      /warning: .*proxy_set_header beside proxy_pass/,
    );
    expect(validate([route(AUTH), policy(`phase: Late, ${nginx}`)]).text).not.to.contain('warning');
  });

  it('validate accepts the unambiguous forms', () => {
    for (const objects of [
      [route(AUTH), policy(REWRITER)],
      [route(`${AUTH}, ${SCRIPT}, ${TAG}, ${MIRROR}`)],
      ...['Early', 'Late'].map((phase) => [
        route(AUTH),
        policy(`phase: ${phase}, ${snippet('proxy_set_header X-A 1;')}, ${FILTERS}, ${REWRITER}`),
      ]),
      [route(MIRROR, AUTH)],
      [route(AUTH), policy(snippet('proxy_set_header Authorization $http_authorization;'))],
      [
        route('', AUTH.replace('http: {', 'http: {allowedHeaders: [X-User], ')),
        policy("rateLimits: [{limit: 1, window: 1s, keys: ['header:x-user']}]"),
      ],
      ON_SET,
    ]) {
      const { text, exitCode } = validate(objects);
      expect(exitCode, text).to.equal(0);
    }
  });

  it('diff reports a filter that is no longer listed before ExternalAuth', () => {
    const after = write('after.yaml', [route(`${TAG}, ${AUTH}`), policy(FILTERS)]);
    for (const objects of [
      [route(`${SCRIPT}, ${TAG}, ${AUTH}`), policy(FILTERS)],
      [route(`${SCRIPT}, ${TAG}, ${AUTH}`)],
    ]) {
      const { text } = diffCommand(write('before.yaml', objects), after, {
        config: directory.at('config.yml'),
      });
      expect(text).to.contain('no longer lists TricksterFilter default/f before ExternalAuth');
    }
  });
});
