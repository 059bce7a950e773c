import { expect } from 'chai';
import * as k8s from '../../../support/manifests.js';
import {
  HTTP_LISTENER,
  OUR_CLASS,
  TranslatedManifests,
  gatewayManifest,
  routeManifest,
  trafficPolicyManifest,
} from '../../../support/translation/manifests.js';

const ENVOY = 'SecurityPolicy gateway.envoyproxy.io/v1alpha1';
const ISTIO = 'AuthorizationPolicy security.istio.io/v1';
const GKE_AUTHZ = 'GCPAuthzPolicy networking.gke.io/v1';
const DENY = { authorization: { defaultAction: 'Deny' } };
const ROUTE = { targetRefs: [{ kind: 'HTTPRoute', name: 'admin' }] };
const GATEWAY = { targetRefs: [{ kind: 'Gateway', name: 'edge' }] };
const OLD = { targetRefs: [{ kind: 'Gateway', name: 'old' }] };
const OFFICE = { ipACL: { allow: ['10.0.0.0/8'] } };
const ignoring = (value: string) => ({ annotations: { 'trickstercache.org/ignore-policies': value } });

function isClosed(
  objects: readonly Readonly<Record<string, unknown>>[],
  metadata: { route?: object; gateway?: object } = {},
): boolean {
  const served = new TranslatedManifests([
    OUR_CLASS,
    gatewayManifest('shop/edge', {}, { ...metadata.gateway }),
    gatewayManifest('shop/old', {
      gatewayClassName: 'istio',
      listeners: [HTTP_LISTENER, { ...HTTP_LISTENER, name: 'blog', hostname: 'blog.test' }],
    }),
    routeManifest('shop/admin', 'admin.test', ['shop/old', 'shop/edge'], {
      metadata: { labels: { access: 'staff' }, ...metadata.route },
    }),
    ...objects,
  ]);
  const closed = served.serverOf('http://admin.test/') === 'closed';
  expect(served.statusOf('HTTPRoute shop/admin').includes('PolicyNotApplied')).to.equal(closed);
  return closed;
}

describe('an access policy of another implementation', () => {
  const podsOf = (name: string) => ({
    selector: { matchLabels: { 'gateway.networking.k8s.io/gateway-name': name } },
  });
  const cases: readonly (readonly [
    title: string,
    type: string,
    id: string,
    spec: object,
    closes: boolean,
  ])[] = [
    ['on the route', ENVOY, 'shop/p', { ...ROUTE, ...DENY }, true],
    ['on the Gateway', ENVOY, 'shop/p', { ...GATEWAY, jwt: {} }, true],
    ['on the other parent', ENVOY, 'shop/p', { ...OLD, ...DENY }, true],
    ['of GKE on the other parent', GKE_AUTHZ, 'shop/p', { ...OLD, action: 'CUSTOM' }, true],
    ['of GKE that denies', GKE_AUTHZ, 'shop/p', { ...OLD, action: 'DENY' }, true],
    ['of GKE on pods', GKE_AUTHZ, 'shop/p', { targetRefs: [{ group: '', kind: 'Pod' }] }, false],
    [
      'on a listener of the other parent',
      ENVOY,
      'shop/p',
      { targetRef: { kind: 'Gateway', name: 'old', sectionName: 'http' }, ...DENY },
      true,
    ],
    [
      'on a listener for another host',
      ENVOY,
      'shop/p',
      { targetRef: { kind: 'Gateway', name: 'old', sectionName: 'blog' }, ...DENY },
      false,
    ],
    [
      'with a matching selector',
      ENVOY,
      'shop/p',
      { targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { access: 'staff' } }], ...DENY },
      true,
    ],
    [
      'with another selector',
      ENVOY,
      'shop/p',
      { targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { access: 'all' } }], ...DENY },
      false,
    ],
    ['with a field of a future version', ENVOY, 'shop/p', { ...ROUTE, passkeys: {} }, true],
    ['with only CORS', ENVOY, 'shop/p', { ...ROUTE, cors: {} }, false],
    [
      'that names the route from another namespace',
      ENVOY,
      'evil/p',
      { targetRef: { kind: 'HTTPRoute', name: 'admin', namespace: 'shop' }, ...DENY },
      false,
    ],
    [
      'that selects in other namespaces without a grant',
      ENVOY,
      'evil/p',
      { targetSelectors: [{ kind: 'HTTPRoute', namespaces: { from: 'All' } }], ...DENY },
      false,
    ],
    ['of Istio on the pods of the other parent', ISTIO, 'shop/p', podsOf('old'), true],
    ['of Istio in its root namespace', ISTIO, 'istio-system/p', podsOf('edge'), true],
    ['of Istio for the whole namespace', ISTIO, 'shop/p', {}, true],
    [
      'of Istio on the pods of an application',
      ISTIO,
      'shop/p',
      { selector: { matchLabels: { app: 'shop' } } },
      false,
    ],
    ['of Istio that only audits', ISTIO, 'shop/p', { ...OLD, action: 'AUDIT' }, false],
  ];
  for (const [title, type, id, spec, closes] of cases) {
    it(`${title} ${closes ? 'closes' : 'does not close'} the route`, () => {
      expect(isClosed([k8s.dated(type, id, { ...spec })])).to.equal(closes);
    });
  }

  const [onRoute, onOld] = [
    k8s.dated('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'shop/login', { ...ROUTE, ...DENY }),
    k8s.dated('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'shop/login', { ...OLD, ...DENY }),
  ];

  it('is replaced by an access policy of ours, also by one with a selector', () => {
    expect(isClosed([onRoute, trafficPolicyManifest('shop/p', { ...ROUTE, ...OFFICE })])).to.equal(false);
    expect(isClosed([onOld, trafficPolicyManifest('shop/p', { ...GATEWAY, ...OFFICE })])).to.equal(false);
    const selecting = (access: string) =>
      trafficPolicyManifest('shop/p', {
        targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { access } }],
        ...OFFICE,
      });
    expect(isClosed([onRoute, selecting('staff')])).to.equal(false);
    expect(isClosed([onRoute, selecting('all')])).to.equal(true);
  });

  it('is not replaced by a limit, a deny list, or the address list of the whole Gateway', () => {
    for (const spec of [
      { ...ROUTE, rateLimits: [{ limit: 1 }] },
      { ...ROUTE, ipACL: { deny: ['192.0.2.1'] } },
      { ...GATEWAY, ...OFFICE },
    ])
      expect(isClosed([onRoute, trafficPolicyManifest('shop/p', spec)])).to.equal(true);
  });

  it('can be ignored by name by the owner of its target', () => {
    expect(isClosed([onRoute], { route: ignoring('SecurityPolicy/login') })).to.equal(false);
    expect(isClosed([onOld], { gateway: ignoring('A/b, SecurityPolicy/shop/login') })).to.equal(false);
    expect(isClosed([onRoute], { route: ignoring('SecurityPolicy/other') })).to.equal(true);
    expect(isClosed([onRoute], { gateway: ignoring('SecurityPolicy/login') })).to.equal(true);
  });

  it('selects a Gateway of ours only by a label for the pods of a gateway', () => {
    const gateway = { labels: { app: 'shop', istio: 'ingressgateway', chart: 'istio-ingress' } };
    const closes = (matchLabels: object) =>
      isClosed(
        [k8s.dated('AuthorizationPolicy security.istio.io/v1', 'shop/p', { selector: { matchLabels } })],
        { gateway },
      );
    expect(closes({ app: 'shop' })).to.equal(false);
    expect(closes({ app: 'shop', 'istio.io/gateway-name': 'edge' })).to.equal(true);
    expect(closes({ istio: 'ingressgateway' })).to.equal(true);
    expect(closes({ chart: 'istio-ingress' })).to.equal(true);
    expect(closes({ istio: 'egressgateway' })).to.equal(false);
  });

  const all = { namespaces: { from: 'All' } };
  const ofTeam = (team: string) => ({
    namespaces: { from: 'Selector', selector: { matchLabels: { team } } },
  });
  for (const [title, listener, asDefault, asNamed] of [
    ['all namespaces', { allowedRoutes: all }, true, true],
    ['only its own namespace', {}, false, false],
    ["the route's namespace", { allowedRoutes: ofTeam('shop') }, true, true],
    ['other namespaces', { allowedRoutes: ofTeam('blog') }, false, false],
    ['another kind', { allowedRoutes: { ...all, kinds: [{ kind: 'GRPCRoute' }] } }, false, false],
    ['TCP', { allowedRoutes: all, protocol: 'TCP' }, false, false],
    ['an unknown protocol', { allowedRoutes: all, protocol: 'example.com/Web' }, true, true],
    ['another host', { allowedRoutes: all, hostname: 'blog.test' }, false, true],
  ] as const) {
    it(`closes only routes that it could guard, on a Gateway for ${title}`, () => {
      const closes = (policy: Readonly<Record<string, unknown>>, parents: object) =>
        new TranslatedManifests([
          OUR_CLASS,
          k8s.manifest('Namespace', 'shop', undefined, { labels: { team: 'shop' } }),
          gatewayManifest('shop/edge', { defaultScope: 'All' }),
          gatewayManifest(
            'other/old',
            {
              gatewayClassName: 'other',
              defaultScope: 'All',
              listeners: [{ name: 'a', port: 80, protocol: 'HTTP', ...listener }],
            },
            { labels: { app: 'old' } },
          ),
          k8s.dated('HTTPRoute', 'shop/admin', { hostnames: ['admin.test'], ...parents }),
          policy,
        ])
          .statusOf('HTTPRoute shop/admin')
          .includes('PolicyNotApplied');
      for (const policy of [
        k8s.dated('SecurityPolicy gateway.envoyproxy.io/v1alpha1', 'other/p', { ...OLD, ...DENY }),
        k8s.dated('AuthorizationPolicy security.istio.io/v1', 'other/p', {
          selector: { matchLabels: { app: 'old' } },
        }),
      ]) {
        expect(closes(policy, { useDefaultGateways: 'All' })).to.equal(asDefault);
        expect(
          closes(policy, { parentRefs: [{ name: 'edge' }, { namespace: 'other', name: 'old' }] }),
        ).to.equal(asNamed);
      }
    });
  }

  const SERVICE = { targetRef: { group: '', kind: 'Service', name: 'db' } };
  const GKE = 'GCPBackendPolicy networking.gke.io/v1';
  const kong = (plugin: string) => ({
    ...k8s.manifest('KongPlugin configuration.konghq.com/v1', 'shop/p'),
    plugin,
  });
  for (const [title, policy, isDetached] of [
    ["Istio's authorization", k8s.dated(ISTIO, 'shop/p', GATEWAY), true],
    ["Envoy Gateway's authorization", k8s.dated(ENVOY, 'shop/p', { ...GATEWAY, ...DENY, jwt: {} }), true],
    ['an unknown field', k8s.dated(ENVOY, 'shop/p', { ...GATEWAY, future: {} }), true],
    [
      'a login that names it',
      k8s.dated(ENVOY, 'shop/p', { targetRef: { kind: 'TCPRoute', name: 'db' }, jwt: {} }),
      true,
    ],
    ["Kong's ip-restriction", kong('ip-restriction'), true],
    ['a custom plugin of Kong', kong('custom'), true],
    ["Envoy Gateway's login", k8s.dated(ENVOY, 'shop/p', { ...GATEWAY, oidc: {} }), false],
    ["GKE's authorization of requests", k8s.dated(GKE_AUTHZ, 'shop/p', GATEWAY), false],
    [
      "GKE's authorization of connections",
      k8s.dated(GKE_AUTHZ, 'shop/p', { ...GATEWAY, enforcementLevel: 'L4' }),
      true,
    ],
    ["Kuadrant's login", k8s.dated('AuthPolicy kuadrant.io/v1', 'shop/p', GATEWAY), false],
    ['Cloud Armor', k8s.dated(GKE, 'shop/p', { ...SERVICE, default: { securityPolicy: 'armor' } }), false],
    ["Kong's key-auth", kong('key-auth'), false],
  ] as const)
    it(`${isDetached ? 'detaches' : 'serves'} a TCPRoute under ${title}`, () => {
      const annotations = policy.kind === 'KongPlugin' ? { 'konghq.com/plugins': 'p' } : {};
      const rules = [{ backendRefs: [{ name: 'db', port: 5432 }] }];
      const served = new TranslatedManifests([
        OUR_CLASS,
        gatewayManifest('shop/edge', {
          listeners: [HTTP_LISTENER, { name: 'db', port: 5432, protocol: 'TCP' }],
        }),
        k8s.dated('TCPRoute', 'shop/db', { parentRefs: [{ name: 'edge' }], rules }),
        routeManifest('shop/admin', 'admin.test', ['shop/edge'], { rules }),
        k8s.service('shop/db', [{ port: 5432 }], { annotations }),
        policy,
      ]);
      const { servers } = served.translation.configuration.listeners.find(({ port }) => port === 5432)!;
      if (isDetached) expect(servers[0]?.application).to.deep.equal({ type: 'stream', backends: [] });
      else expect(servers[0]?.application).to.have.property('route', 'TCPRoute/shop/db');
      expect(served.serverOf('http://admin.test/') === 'closed').to.equal(!title.includes('names it'));
    });
});
