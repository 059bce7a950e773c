import { expect } from 'chai';

import { ChangeGate } from '../../../../src/control-plane/aggregation/change-gate.js';
import { DEFAULT_CLASS_PARAMETERS } from '../../../../src/control-plane/graph/nodes/class-parameters.js';
import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import type { Translation } from '../../../../src/control-plane/translation/translation.js';
import { listDifference } from '../../../../src/shared/util/collections/differences.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';
import { certificateOf, clientOf, toObjects } from '../../../support/translation/team-objects.js';

const ALL = { namespaces: { from: 'All' } };
const HTTP = { name: 'http', port: 80, protocol: 'HTTP' };
const HTTPS = { name: 'https', port: 443, protocol: 'HTTPS', tls: { certificateRefs: [{ name: 'tls' }] } };
const GATEWAY = { name: 'gw', namespace: 'infra' };
const CHALLENGE = '/.well-known/acme-challenge/token';
const TO_HTTPS = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] };

const sharedGateway = k8s.gateway(
  'infra/gw',
  [HTTP, HTTPS].map((listener) => ({ ...listener, allowedRoutes: ALL })),
  { allowedListeners: ALL },
);

function namespace(name: string, hosts: string): k8s.Manifest {
  return k8s.manifest('Namespace', name, undefined, { annotations: { 'trickstercache.org/hosts': hosts } });
}

function route(
  id: string,
  host: string | undefined,
  path: object = {},
  parent: object = GATEWAY,
): k8s.Manifest {
  const rules = [{ matches: [{ path }], ...k8s.ruleTo('web') }];
  return k8s.dated('HTTPRoute', id, { parentRefs: [parent], hostnames: host && [host], rules });
}

function solver(id: string, host: string): k8s.Manifest {
  return route(id, host, { type: 'Exact', value: CHALLENGE }, { ...GATEWAY, sectionName: 'http' });
}

function listenerSet(id: string, listener: object): k8s.Manifest {
  return k8s.dated('ListenerSet', id, { parentRef: GATEWAY, listeners: [listener] });
}

function classWith(name: string, parameters: object): k8s.Manifest[] {
  const parametersRef = { group: '', kind: 'ConfigMap', namespace: 'infra', name };
  return [k8s.gatewayClass(name, { parametersRef }), k8s.configMap(`infra/${name}`, parameters)];
}

function clusterWith(objects: readonly object[]) {
  const common = ['infra', 'shop', 'blog'].flatMap((one) => [certificateOf(one), k8s.service(`${one}/web`)]);
  return clusterFrom(toObjects([k8s.gatewayClass(), k8s.ingressClass(), ...common, ...objects]));
}

function blockingTranslator() {
  const settings = testSettings({ defaults: { ...DEFAULT_CLASS_PARAMETERS, hostnameGrants: 'block' } });
  return createTranslator(settings, fakeLibraries());
}

function describeTranslation(translation: Translation) {
  const request = clientOf(translation);
  return {
    request,
    /** `namespace/name` of the route, or `none`. */
    serverOf: (host: string, target = '/', port = 80) =>
      request(port, host, target).route?.replace(/^\w+\//, '') ?? 'none',
    events: [...translation.events].map(
      ({ object, reason, message }) => `${object.name} ${reason}: ${message}`,
    ),
  };
}

function serve(objects: readonly object[]) {
  return describeTranslation(blockingTranslator()(testInput(clusterWith(objects))));
}

const SHARED_HOST = [sharedGateway, namespace('shop', 'shop.x.test'), namespace('blog', 'shop.x.test/blog')];

describe('hostname grants', () => {
  describe('of a path', () => {
    const everything = { type: 'RegularExpression', value: '.*' };
    let served: ReturnType<typeof serve>;
    before(() => {
      served = serve([
        ...SHARED_HOST,
        route('blog/web', 'shop.x.test', everything),
        route('shop/web', '*.x.test'),
      ]);
    });

    for (const [target, expected] of [
      ['/blog', 'blog/web'],
      ['/BLOG/', 'blog/web'],
      ['/%62log/a', 'blog/web'],
      ['//blog/a', 'blog/web'],
      ['/blog%2Fa', 'blog/web'],
      ['/blog%5Ca', 'blog/web'],
      ['/blog;v=1/a', 'blog/web'],
      ['/blog/a/..%2Fb', 'blog/web'],
      ['/', 'shop/web'],
      ['/blogger', 'shop/web'],
      ['/orders?/blog', 'shop/web'],
      ['/orders/blog', 'shop/web'],
      ['/orders/a/..%2Fb', 'shop/web'],
      ['/blog/..%2Forders', 'none'],
      ['/blog/..;/orders', 'none'],
      ['/orders/..%2Fblog/a', 'none'],
    ] as const)
      it(`sends ${target} to ${expected}`, () => {
        expect(served.serverOf('shop.x.test', target)).to.equal(expected);
      });

    it('is not served by the owner of the host while its own namespace has no route', () => {
      const { serverOf } = serve([...SHARED_HOST, route('shop/web', 'shop.x.test')]);
      expect([serverOf('shop.x.test'), serverOf('shop.x.test', '/blog')]).to.deep.equal(['shop/web', 'none']);
    });

    it('serves the path of an Ingress with the certificate of the owner, and redirects HTTP', () => {
      const { request, events } = serve([
        ...SHARED_HOST.slice(1),
        k8s.ingress('blog/web', { rules: [k8s.ingressRule('shop.x.test', 'web', '/blog')] }),
        k8s.ingress('shop/web', {
          rules: [k8s.ingressRule('shop.x.test', 'web')],
          tls: [{ hosts: ['shop.x.test'], secretName: 'tls' }],
        }),
      ]);
      expect(request(443, 'shop.x.test', '/blog')).to.include({
        route: 'HTTPRoute/blog/ingress:web',
        certificates: 'Secret/shop/tls',
      });
      expect(request(80, 'shop.x.test', '/blog').route).to.equal('HTTPRoute/blog/ingress:web:redirect');
      expect(events.filter((event) => !event.includes('Accepted'))).to.deep.equal([]);
    });
  });

  it('merges the routes of namespaces with equal grants', () => {
    const { serverOf } = serve([
      sharedGateway,
      namespace('shop', 'a.x.test'),
      namespace('blog', 'a.x.test'),
      route('shop/web', 'a.x.test'),
      route('blog/web', 'a.x.test', { value: '/blog' }),
    ]);
    expect([serverOf('a.x.test'), serverOf('a.x.test', '/blog')]).to.deep.equal(['shop/web', 'blog/web']);
  });

  it('serves a route without hostnames for the granted ones, but not where a route names the host', () => {
    const { serverOf } = serve([
      sharedGateway,
      namespace('shop', 'a.x.test, b.x.test'),
      route('shop/any', undefined),
      route('shop/named', 'b.x.test', { value: '/api' }),
    ]);
    expect(['a.x.test', 'b.x.test', 'c.x.test'].map((host) => serverOf(host))).to.deep.equal([
      'shop/any',
      'none',
      'none',
    ]);
  });

  it("lets the Gateway's namespace redirect to HTTPS without a grant, but serve nothing else", () => {
    const onHttp = { name: 'gw', sectionName: 'http' };
    const { serverOf } = serve([
      ...SHARED_HOST,
      k8s.httpRoute('infra/to-https', onHttp, [TO_HTTPS]),
      route('infra/web', 'other.x.test'),
      route('blog/web', 'shop.x.test', { value: '/blog' }),
    ]);
    expect(serverOf('shop.x.test')).to.equal('infra/to-https');
    expect(serverOf('shop.x.test', '/blog')).to.equal('blog/web');
    expect(serverOf('other.x.test', '/', 443)).to.equal('none');
  });

  it('keeps a rule with an empty list of matches within its grant', () => {
    const rules = [{ matches: [{ path: { type: 'Exact', value: CHALLENGE } }] }, { matches: [] }];
    const { serverOf } = serve([
      ...SHARED_HOST,
      k8s.httpRoute('blog/web', GATEWAY, rules, { hostnames: ['shop.x.test'] }),
    ]);
    expect(['/blog', '/', CHALLENGE].map((path) => serverOf('shop.x.test', path))).to.deep.equal([
      'blog/web',
      'none',
      'none',
    ]);
  });

  it("keeps the Gateway's redirect and solver for a host below another team's wildcard listener", () => {
    const { serverOf } = serve([
      sharedGateway,
      namespace('shop', 'shop.x.test'),
      namespace('blog', '*.x.test'),
      k8s.httpRoute('infra/to-https', { name: 'gw', sectionName: 'http' }, [TO_HTTPS]),
      solver('infra/solver', 'shop.x.test'),
      listenerSet('blog/all', { ...HTTP, hostname: '*.x.test' }),
    ]);
    expect([serverOf('shop.x.test'), serverOf('shop.x.test', CHALLENGE)]).to.deep.equal([
      'infra/to-https',
      'infra/solver',
    ]);
  });

  it('merges the Ingresses of equal owners over HTTPS, whichever has a certificate', () => {
    const tls = [{ hosts: ['a.x.test'], secretName: 'tls' }];
    for (const [ofShop, ofBlog] of [[tls], [undefined, tls], [tls, tls]]) {
      const { serverOf } = serve([
        namespace('shop', 'a.x.test'),
        namespace('blog', 'a.x.test'),
        k8s.ingress('shop/web', { rules: [k8s.ingressRule('a.x.test', 'web')], tls: ofShop }),
        k8s.ingress('blog/web', { rules: [k8s.ingressRule('a.x.test', 'web', '/blog')], tls: ofBlog }),
      ]);
      expect(['/', '/blog'].map((path) => serverOf('a.x.test', path, 443))).to.deep.equal([
        'shop/ingress:web',
        'blog/ingress:web',
      ]);
    }
  });

  for (const fault of ['missing', 'invalid', 'misissued'])
    it(`keeps an owner's certificate while the Secret of an equal owner is ${fault}`, () => {
      const ingress = (team: string, secretName: string) =>
        k8s.ingress(`${team}/web`, {
          rules: [k8s.ingressRule('a.x.test', 'web', `/${team}`)],
          tls: [{ secretName }],
        });
      const { request } = serve([
        namespace('shop', 'a.x.test'),
        namespace('blog', 'a.x.test'),
        ingress('shop', 'tls'),
        ingress('blog', fault),
        k8s.tlsSecret('blog/invalid', {
          certificate: 'CERT names=a.x.test pair=a',
          privateKey: 'KEY pair=b',
        }),
        k8s.tlsSecret('blog/misissued', {
          certificate: 'CERT names=y.test pair=a',
          privateKey: 'KEY pair=a',
        }),
      ]);
      expect(['/shop', '/blog'].map((path) => request(443, 'a.x.test', path).certificates)).to.deep.equal([
        'Secret/shop/tls',
        'Secret/shop/tls',
      ]);
    });

  it('uses a certificate for another name if no equal owner has a better one', () => {
    const ingress = (team: string, secretName: string) =>
      k8s.ingress(`${team}/web`, {
        rules: [k8s.ingressRule('y.test', 'web', `/${team}`)],
        tls: [{ secretName }],
      });
    const owners = [namespace('shop', 'y.test'), namespace('blog', 'y.test')];
    const { request } = serve([...owners, ingress('shop', 'tls'), ingress('blog', 'missing')]);
    expect(request(443, 'y.test', '/shop').certificates).to.equal('Secret/shop/tls');
  });

  it("reports a route for a path that is not attached to the owner's listener", () => {
    const owner = [
      ...SHARED_HOST,
      listenerSet('shop/web', { ...HTTPS, hostname: 'shop.x.test', allowedRoutes: ALL }),
    ];
    const isReported = (parent: object) =>
      serve([...owner, route('blog/web', 'shop.x.test', { value: '/blog' }, parent)]).events.some((event) =>
        event.includes('A more specific listener serves shop.x.test on port 443'),
      );
    expect([GATEWAY, { kind: 'ListenerSet', name: 'web', namespace: 'shop' }].map(isReported)).to.deep.equal([
      true,
      false,
    ]);
  });

  it('requests no client certificates for an Ingress without a grant', () => {
    const annotations = k8s.nginxAnnotations({ 'auth-tls-secret': 'ca' });
    const isRequested = (hosts: string) =>
      JSON.stringify(
        blockingTranslator()(
          testInput(
            clusterWith([
              namespace('shop', 'shop.x.test'),
              namespace('blog', hosts),
              k8s.secret('blog/ca', { 'ca.crt': 'CA blog' }),
              k8s.ingress('shop/web', {
                rules: [k8s.ingressRule('shop.x.test', 'web')],
                tls: [{ secretName: 'tls' }],
              }),
              k8s.ingress('blog/web', { rules: [k8s.ingressRule('blog.x.test', 'web')] }, { annotations }),
            ]),
          ),
        ).configuration.listeners,
      ).includes('clientValidation');
    expect(['blog.x.test', ''].map(isRequested)).to.deep.equal([true, false]);
  });

  describe('and ACME challenges', () => {
    const site = route('shop/web', 'shop.x.test');
    const trusting = (trusted: k8s.Manifest) => ({
      ...trusted,
      metadata: {
        ...trusted.metadata,
        annotations: { 'trickstercache.org/acme-solver-namespaces': 'certs' },
      },
    });
    const blog = route('blog/web', 'shop.x.test', { value: '/blog' });

    for (const [name, objects, expected] of [
      ['the owner', [site, solver('shop/solver', 'shop.x.test')], 'shop/solver'],
      ["the Gateway's namespace", [site, solver('infra/solver', 'shop.x.test')], 'infra/solver'],
      [
        'a namespace that the owner trusts',
        [trusting(site), solver('certs/solver', 'shop.x.test')],
        'certs/solver',
      ],
      ['not a stranger', [site, solver('certs/solver', 'shop.x.test')], 'shop/web'],
      ['not a stranger before the owner has a route', [solver('certs/solver', 'shop.x.test')], 'none'],
      ['not the holder of a path', [blog, solver('blog/solver', 'shop.x.test')], 'none'],
      [
        'not a namespace that the holder of a path trusts',
        [trusting(blog), solver('certs/solver', 'shop.x.test')],
        'none',
      ],
    ] as const)
      it(`lets respond: ${name}`, () => {
        expect(serve([...SHARED_HOST, ...objects]).serverOf('shop.x.test', CHALLENGE)).to.equal(expected);
      });
  });

  describe('of a port', () => {
    const database = (port: number, protocol = 'TCP') => [
      listenerSet('shop/db', { name: 'db', port, protocol }),
      k8s.manifest(`${protocol}Route`, 'shop/db', {
        parentRefs: [{ kind: 'ListenerSet', name: 'db' }],
        rules: [k8s.ruleTo('web')],
      }),
    ];

    it('is needed for a port that the Gateway does not have', () => {
      expect(
        serve([sharedGateway, namespace('shop', ':5432'), ...database(5432)]).serverOf('', '/', 5432),
      ).to.equal('shop/db');
      const refused = serve([sharedGateway, namespace('shop', ':5433'), ...database(5432)]);
      expect(refused.serverOf('', '/', 5432)).to.equal('none');
      expect(refused.events).to.include(
        'db NotGranted: Listener db: Port 5432 is not granted to namespace shop',
      );
    });

    it('is needed for the UDP port with the number of an HTTPS listener', () => {
      expect(serve([sharedGateway, ...database(443, 'UDP')]).events).to.include(
        'db NotGranted: Listener db: Port 443 is not granted to namespace shop',
      );
    });
  });

  describe('on an address of its own', () => {
    const serverWith = (listener: object, spec: object = {}): string =>
      serve([
        ...classWith('pooled', { addressing: 'pool' }),
        k8s.addressPool(),
        k8s.gateway('shop/own', [listener], { gatewayClassName: 'pooled', ...spec }),
        route('shop/web', 'shop.x.test', {}, { name: 'own' }),
      ]).serverOf('shop.x.test');

    it('are not needed while the Gateway admits only its own namespace', () => {
      expect(serverWith(HTTP)).to.equal('shop/web');
    });

    it('are needed once it admits other routes or ListenerSets', () => {
      expect(serverWith({ ...HTTP, allowedRoutes: ALL })).to.equal('none');
      expect(serverWith(HTTP, { allowedListeners: ALL })).to.equal('none');
    });
  });

  it('takes precedence over an older route of a class without grants', () => {
    const { serverOf } = serve([
      ...classWith('open', { hostname_grants: 'none' }),
      k8s.gateway('blog/own', [HTTP], { gatewayClassName: 'open' }),
      route('blog/squatter', 'shop.x.test', {}, { name: 'own' }),
      route('blog/other', 'other.x.test', {}, { name: 'own' }),
      sharedGateway,
      namespace('shop', 'shop.x.test'),
      route('shop/web', 'shop.x.test'),
    ]);
    expect([serverOf('shop.x.test'), serverOf('other.x.test')]).to.deep.equal(['shop/web', 'blog/other']);
  });

  it("keeps the owner's certificate when another Gateway adds a listener for its host", () => {
    const { request } = serve([
      k8s.gateway('blog/own', [{ ...HTTPS, hostname: 'shop.x.test', allowedRoutes: ALL }]),
      sharedGateway,
      namespace('shop', 'shop.x.test'),
      route('shop/web', 'shop.x.test'),
    ]);
    expect(request(443, 'shop.x.test')).to.include({
      route: 'HTTPRoute/shop/web',
      certificates: 'Secret/infra/tls',
    });
  });

  it('does not give the host of an unreadable namespace to a broader grant', () => {
    const cluster = clusterWith([
      sharedGateway,
      namespace('infra', ''),
      namespace('shop', 'shop.x.test'),
      namespace('blog', '*.x.test'),
      route('blog/web', '*.x.test'),
    ]);
    const gap = {
      kind: 'Secret',
      namespace: 'shop',
      state: 'unreadable',
      blocksChanges: true,
      problem: 'forbidden',
    } as const;
    const admitted = new ChangeGate().admit(cluster, [gap]);
    expect(admitted?.Namespace.has('shop')).to.equal(false);
    const { serverOf } = describeTranslation(blockingTranslator()(testInput(admitted ?? cluster)));
    expect([serverOf('blog.x.test'), serverOf('shop.x.test')]).to.deep.equal(['blog/web', 'none']);
  });

  it('writes only the hosts that a changed grant concerns', () => {
    const teams = Array.from({ length: 200 }, (_, n) => `t${n}`);
    const before = clusterWith([
      sharedGateway,
      k8s.httpRoute('infra/to-https', { name: 'gw', sectionName: 'http' }, [TO_HTTPS]),
      ...teams.flatMap((team) => [
        namespace(team, `${team}.x.test`),
        route(`${team}/web`, `${team}.x.test`, {}, { ...GATEWAY, sectionName: 'https' }),
      ]),
    ]);
    const edited = clusterFrom(toObjects([namespace('t1', 't1.x.test, t2.x.test/one')])).Namespace;
    const translate = blockingTranslator();
    const first = translate(testInput(before)).configuration;
    const second = translate(
      testInput({ ...before, Namespace: new Map([...before.Namespace, ...edited]) }),
    ).configuration;
    expect(
      listDifference(first.virtualHosts, second.virtualHosts).added.map(({ hostname }) => hostname),
    ).to.deep.equal(['t2.x.test', 't2.x.test']);
    expect(listDifference(first.routes, second.routes).added).to.deep.equal([]);
  });
});
