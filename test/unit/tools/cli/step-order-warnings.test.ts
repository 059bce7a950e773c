import { expect } from 'chai';

import { diffCommand } from '../../../../src/tools/cli/diff-command.js';
import { validateCommand } from '../../../../src/tools/cli/validate-command.js';
import { selfSigned } from '../../../support/certificates.js';
import * as k8s from '../../../support/manifests.js';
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
const second = (settings: string, target?: string) => policy(settings, target).replace('name: p', 'name: q');
const ON_GATEWAY = 'kind: Gateway, name: web';
const DENY_BOTS = 'denyHeaders: [{name: X-Bot, patterns: [a]}]';
const OFFICE = 'ipACL: {allow: [10.0.0.0/8]}';
const PASSWORD = 'authentication: {basic: {usersFrom: {name: users}, userHeader: X-User}}';
const route = (filters: string, ofBackend = '', parent = 'name: web'): string =>
  object(
    'HTTPRoute',
    'shop',
    `parentRefs: [{${parent}}], rules: [{filters: [${filters}], backendRefs: [{${APP}, filters: [${ofBackend}]}]}]`,
  );
const REWRITE = '{type: URLRewrite, urlRewrite: {path: {type: ReplaceFullPath, replaceFullPath: /a}}}';
const other = (body: string): string =>
  object('TricksterFilter', 'g', `source: 'export function onRequest({ url }) { ${body} }'`);
const BLOCKER = other('if (url.pathname === "/admin") return new Response("", { status: 403 });');
const BASE = [
  JSON.stringify(k8s.secret('default/users', { ann: '{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=' })),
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

  describe("a backendRef's CORS filter", () => {
    const CORS = "{type: CORS, cors: {allowOrigins: ['https://a.test']}}";

    for (const [title, objects] of Object.entries({
      "the route's login": [route('', CORS), policy(PASSWORD)],
      "the Gateway's login": [route('', CORS), policy(PASSWORD, ON_GATEWAY)],
      "the rule's ExternalAuth": [route(AUTH, CORS)],
    }))
      it(`gets a warning behind ${title}`, () => {
        const { text, exitCode } = validate(objects);
        expect(text).to.match(
          /warning.* before the CORS filter of a backendRef.*Move the CORS filter to the rule/,
        );
        expect(exitCode).to.equal(1);
      });

    for (const [title, objects] of Object.entries({
      'if the rule responds to preflights': [route(CORS, CORS), policy(PASSWORD)],
      'behind an address list': [route('', CORS), policy(OFFICE)],
      "beside the backendRef's ExternalAuth": [route('', `${AUTH}, ${CORS}`)],
    }))
      it(`gets no warning ${title}`, () => {
        const { text, exitCode } = validate(objects);
        expect(exitCode, text).to.equal(0);
      });
  });

  for (const [name, warning, ...objects] of [
    [
      'a filter that is attached twice',
      'Attach it only once',
      route(`${SCRIPT}, ${AUTH}`),
      policy(`phase: Late, ${FILTERS}`),
    ],
    [
      'a snippet that reads the identity',
      'reads $http_x_user before',
      route(AUTH),
      policy(`phase: Early, ${snippet('proxy_set_header X-Remote $http_x_user;')}`),
    ],
    [
      "a Gateway's snippet that reads the identity of a route's login",
      '$http_x_user is not a verified user',
      route(''),
      policy(snippet('if ($http_x_user = bob) { return 403; }'), ON_GATEWAY),
      second(`${snippet('set $a 1;')}, ${PASSWORD}`),
    ],
    [
      'a token for the service',
      'changes authorization before',
      route(`${TAG.replace('X-Tag', 'Authorization')}, ${AUTH}`),
    ],
    [
      'a limit by the identity of a backendRef',
      'False (IdentityNotAvailable)',
      route('', AUTH),
      policy("rateLimits: [{limit: 1, window: 1s, keys: ['header:x-user']}]"),
    ],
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

  const MODIFIED = route(`${TAG}, ${SCRIPT}`);
  const SET_TAG = 'requestRewriter: [[header, set, X-Tag, b]]';
  const DENY_USER = 'denyHeaders: [{name: X-User, patterns: [bob]}]';
  const SERVICE = `authentication: {service: {backendRef: {${APP}}, responseHeaders: [X-Token]}}`;

  const OTHER_FILTER = 'filters: [{name: g}]';
  const responder = (name: string): string =>
    object('TricksterFilter', name, "source: 'export function onResponse() {}'");
  const RESPONDERS = [route(''), responder('r'), responder('s')];

  for (const [warning, ...objects] of [
    ['request rewriter default/p after RequestHeaderModifier', MODIFIED, policy(SET_TAG)],
    ['if the filter relies on that edit', route(SCRIPT), policy(`phase: Late, ${REWRITER}`, ON_GATEWAY)],
    ['which can override it', route(''), policy(`phase: Late, ${SET_TAG}`, ON_GATEWAY), second(SET_TAG)],
    [
      'default/f before TricksterFilter default/g in onRequest',
      route(''),
      BLOCKER,
      policy(`phase: Late, ${FILTERS}`, ON_GATEWAY),
      second(OTHER_FILTER),
    ],
    [
      'default/r before TricksterFilter default/s in onResponse',
      ...RESPONDERS,
      policy('phase: Late, filters: [{name: r}]', ON_GATEWAY),
      second('filters: [{name: s}]'),
    ],
    [
      'default/s before TricksterFilter default/r in onResponse',
      ...RESPONDERS,
      policy('filters: [{name: r}]', ON_GATEWAY),
      second('phase: Early, filters: [{name: s}]'),
    ],
    ['List both filters in one policy', route(''), BLOCKER, policy(FILTERS), second(OTHER_FILTER)],
    ['Put both rewrites in one policy', route(''), policy(SET_TAG), second(SET_TAG)],
    [
      'Put both snippets in one policy',
      route(''),
      policy(snippet('return 204;')),
      second(snippet('return 403;')),
    ],
    ['Attach one of the logins to a more trusted owner', route(''), policy(SERVICE), second(SERVICE)],
    ['the second replaces X-User', route(''), policy(SERVICE.replace('Token', 'User')), second(PASSWORD)],
    ['refuses every user', route(''), policy(`${DENY_USER.replace('bob', "'.+'")}, ${PASSWORD}`)],
    [
      "counts by the client's x-key",
      route(''),
      policy(
        `rateLimits: [{limit: 1, window: 1s, keys: ['header:X-Key']}], ${snippet('more_set_input_headers "X-Key: a";')}`,
      ),
      second(PASSWORD),
    ],
    [
      'its own responses need no such check',
      route(''),
      policy(snippet('return 204;'), ON_GATEWAY),
      second(`${DENY_BOTS}, ${PASSWORD}`),
    ],
  ] as const)
    it(`validate warns about an order that the manifests do not show: ${warning}`, () => {
      const { text, exitCode } = validate(objects);
      expect(
        text.split('\n').find((line) => line.includes(warning)),
        text,
      ).to.contain('warning: HTTPRoute');
      expect(exitCode, text).to.equal(1);
    });

  for (const [note, ...objects] of [
    ['before ExternalAuth. This can open access', route(`${REWRITE}, ${AUTH}`)],
    ['need no login', route(SCRIPT, AUTH)],
    ['rewrites the path before', route(`${REWRITE}, ${SCRIPT}`)],
    [
      'the mirror gets no header that the filter sets',
      route(SCRIPT),
      policy(`mirror: {backendRef: {${APP}}}`),
    ],
    [
      'rate limit default/p before ExternalAuth',
      route(AUTH),
      policy(
        `rateLimits: [{limit: 1, window: 1s, keys: ['header:X-Name']}], ${PASSWORD.replace('X-User', 'X-Name')}`,
      ),
    ],
    ['A client must pass both in this order', route(''), policy(SERVICE), second(PASSWORD)],
    ['checks the verified value of X-User', route(''), policy(DENY_USER), second(PASSWORD)],
    [
      'checks the verified value of X-Token',
      route(''),
      policy(DENY_USER.replace('User', 'Token')),
      second(SERVICE),
    ],
    ['IP ACL default/p before authentication default/q', route(''), policy(OFFICE), second(PASSWORD)],
    [
      'body limit default/p before authentication',
      route(''),
      policy('requestBody: {maxSize: 1Ki}'),
      second(PASSWORD),
    ],
    [
      'authentication default/q before nginx snippet',
      route(''),
      policy(snippet('return 204;'), ON_GATEWAY),
      second(PASSWORD),
    ],
  ] as const)
    it(`validate only notes an order that the manifests do not show: ${note}`, () => {
      const { text, exitCode } = validate(objects);
      expect(
        text.split('\n').find((line) => line.includes(note)),
        text,
      ).to.contain('note: HTTPRoute');
      expect(exitCode, text).to.equal(0);
    });

  it('validate has no note about steps that do not affect each other', () => {
    for (const objects of [
      [MODIFIED, policy(REWRITER)],
      [route(''), policy(SET_TAG), second(REWRITER)],
      [route(''), policy(`${OFFICE}, ${PASSWORD}`)],
      [route(''), policy(snippet('add_header X-A b;'), ON_GATEWAY), second(`${DENY_BOTS}, ${PASSWORD}`)],
      [route(''), BLOCKER, policy('filters: [{name: f}, {name: g}]')],
      [route(''), BLOCKER, policy(`phase: Early, ${FILTERS}`), second(OTHER_FILTER)],
    ])
      expect(validate(objects).text).to.match(/^\d+ objects, no problem/);
  });

  it("validate warns about a class's rewriter that sets a token before ExternalAuth", () => {
    directory.write(
      'config.yml',
      '{kubernetes: {defaults: {req_rewriter_name: a}}, request_rewriters: {a: {instructions: [[header, set, Authorization, a]]}}}',
    );
    expect(validate([route(AUTH)]).text).to.contain('sets authorization before');
  });

  const PASSING = `nginx: {serverSnippets: [{snippet: 'location /a { proxy_set_header X-Tenant a; proxy_pass http://app.default.svc; }'}]}`;
  const HEADER = snippet('proxy_set_header Authorization a;');
  const SET_PHASE = 'In the spec of TricksterTrafficPolicy default/p, set "phase: ';

  for (const [name, edit, ...objects] of [
    ['a filter without a phase', SET_PHASE, route(AUTH), policy(FILTERS)],
    ['a rewriter of a header that the service returns', SET_PHASE, route(AUTH), policy(REWRITER)],
    [
      "a Gateway's rewriter of any header behind a route's Late filter",
      SET_PHASE,
      route(AUTH),
      policy(SET_TAG, ON_GATEWAY),
      second(`phase: Late, ${FILTERS}`),
    ],
    [
      "a Gateway's proxy_set_header of any header behind an ExtensionRef",
      SET_PHASE,
      route(`${AUTH}, ${SCRIPT}`),
      policy(snippet('proxy_set_header X-Tag "";'), ON_GATEWAY),
    ],
    [
      "a rewriter that would override a Gateway's Late one",
      SET_PHASE,
      route(AUTH),
      policy(SET_TAG),
      second(`phase: Late, ${SET_TAG}`, ON_GATEWAY),
    ],
    [
      "a Gateway's snippet that cannot see the user of a route's login",
      'Attach the snippet and the login to the same target',
      route(''),
      policy(snippet('if ($http_x_user = bob) { return 403; }'), ON_GATEWAY),
      second(`${DENY_BOTS}, ${PASSWORD}`),
    ],
    ['a rewriter of the path', SET_PHASE, route(AUTH), policy('requestRewriter: [[path, set, /a]]')],
    ['a rewriter of any header of a gRPC service', SET_PHASE, route(GRPC), policy(SET_TAG)],
    [
      'proxy_set_header with a variable',
      SET_PHASE,
      route(AUTH),
      policy(snippet('proxy_set_header X-A $http_x_user;')),
    ],
    ['proxy_set_header of a header that the service receives', SET_PHASE, route(AUTH), policy(HEADER)],
    [
      'proxy_set_header in two phases',
      'set the same phase',
      route(AUTH),
      policy(`phase: Early, ${HEADER}`),
      second(`phase: Late, ${HEADER}`),
    ],
    [
      'a Host from a variable',
      'use proxy_set_header',
      route(AUTH),
      policy(snippet('set $best_http_host a.test;')),
    ],
    ['the headers for proxy_pass', `${SET_PHASE}Late"`, route(AUTH), policy(PASSING)],
    [
      "a Gateway's filter before a route's snippet",
      SET_PHASE,
      route(''),
      policy(FILTERS, 'kind: Gateway, name: web'),
      second(snippet('return 204;')),
    ],
    [
      'the headers of a cache policy that the service receives in any spelling',
      'default/p changes X-Key, X_Tenant after ExternalAuth has checked it. Move that edit',
      route(AUTH.replace('http: {', 'http: {allowedHeaders: [X-Key, X-Tenant], ')),
      object(
        'TricksterCachePolicy',
        'p',
        'targetRefs: [{kind: HTTPRoute, name: shop}], requestHeaders: {X-Key: a, X-Tag: b, X_Tenant: c}',
      ),
    ],
  ] as const)
    it(`validate fails without --strict, and names the edit on the route and the policy, for ${name}`, () => {
      const { text, exitCode } = validateCommand([write('a.yaml', objects)], {
        config: directory.at('config.yml'),
      });
      const errors = text
        .split('\n')
        .filter((one) => one.includes('ImplicitStepOrder') && one.includes(edit));
      expect(errors.join('\n'), text)
        .to.match(/: HTTPRoute default\/shop/)
        .and.match(/: Trickster\w+Policy default\/p/);
      expect(exitCode).to.equal(1);
    });

  it("validate fails for an Ingress whose snippet could read the request before its listener's filter", () => {
    const backend = '{service: {name: app, port: {number: 80}}}';
    const { text, exitCode } = validate([
      '{apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: {name: own}, spec: {controller: trickstercache.org/gateway-controller}}',
      `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: shop}, spec: {ingressClassName: own, tls: [{hosts: [a.test], secretName: tls}], rules: [{host: a.test, http: {paths: [{path: /, pathType: Prefix, backend: ${backend}}]}}]}}`,
      JSON.stringify(k8s.tlsSecret('default/tls', selfSigned(['a.test']))),
      policy(FILTERS, "kind: ListenerSet, name: 'ingress:own'"),
      second(snippet('return 204;'), 'group: networking.k8s.io, kind: Ingress, name: shop'),
    ]);
    expect(text).to.match(/\d: Ingress default\/shop.*set "phase: Early"/);
    expect(text).to.match(
      /\d: TricksterTrafficPolicy default\/p.*rules of Ingress default\/shop respond with 500/,
    );
    expect(exitCode).to.equal(1);
  });

  it('validate fails for a filter that is listed before ExternalAuth', () => {
    const { text, exitCode } = validate([route(`${SCRIPT}, ${AUTH}`)]);
    expect(text).to.match(/ImplicitStepOrder.*List it after ExternalAuth/);
    expect(exitCode).to.equal(1);
  });

  it('validate accepts the unambiguous forms', () => {
    for (const objects of [
      [route(AUTH), policy(SET_TAG)],
      [route(AUTH), policy(SET_TAG), second(`phase: Early, ${FILTERS}`)],
      [route(`${AUTH}, ${SCRIPT}, ${TAG}, ${MIRROR}`)],
      ...['Early', 'Late'].map((phase) => [
        route(AUTH),
        policy(`phase: ${phase}, ${snippet('proxy_set_header X-A 1;')}, ${FILTERS}, ${REWRITER}`),
      ]),
      [route(AUTH), policy(`phase: Late, ${PASSING}`)],
      [route(MIRROR, AUTH)],
      [route(AUTH), policy(snippet('proxy_set_header X-A 1;'))],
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

  it('diff reports a filter that is no longer listed before a backendRef’s ExternalAuth', () => {
    const before = write('before.yaml', [route(SCRIPT, AUTH)]);
    const after = write('after.yaml', [route('', AUTH), policy(FILTERS)]);
    const { text } = diffCommand(before, after, { config: directory.at('config.yml') });
    expect(text).to.contain('no longer lists TricksterFilter default/f before ExternalAuth');
  });
});
