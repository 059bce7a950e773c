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
      'request rewriter after ExternalAuth',
      route(AUTH),
      policy(`${REWRITER}, ${FILTERS}`),
    ],
    [
      'proxy_set_header that waits',
      'snippets after ExternalAuth',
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
    ['a mirror before an HTTP service', 'the mirror gets', route(MIRROR, AUTH)],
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

  it('validate accepts the unambiguous forms', () => {
    for (const objects of [
      [route(AUTH), policy(REWRITER)],
      [route(`${SCRIPT}, ${AUTH}, ${TAG}, ${MIRROR}`)],
      [route(`${AUTH}, ${SCRIPT}`), policy(FILTERS)],
      [route(AUTH), policy(`${snippet('more_set_headers "X-A: 1";')}, ${FILTERS}`)],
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
