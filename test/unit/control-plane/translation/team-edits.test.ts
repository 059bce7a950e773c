import { expect } from 'chai';
import * as fc from 'fast-check';

import { keyOf } from '../../../../src/control-plane/apis/meta.js';
import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import { HostRecord } from '../../../../src/control-plane/graph/conflicts/host-record.js';
import { coversHostname } from '../../../../src/control-plane/graph/references/hostname.js';
import { createTranslator } from '../../../../src/control-plane/translation/translate.js';
import { printCase } from '../../../golden/golden-case.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom } from '../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../support/translation/fake-libraries.js';
import { testInput, testSettings } from '../../../support/translation/settings.js';
import {
  certificateOf,
  clientOf,
  namespaceOf,
  OWN_TCP_PORT,
  platform,
  teamObject,
  TEAMS,
  toObjects,
} from '../../../support/translation/team-objects.js';

const RUNS = Number(process.env['GRANT_RUNS'] ?? 40);
const REQUESTS = [80, 443, OWN_TCP_PORT].flatMap((port) =>
  ['a.x.test', 'b.x.test', 'c.b.x.test', 'y.test'].flatMap((host) =>
    ['/', '/blog', '/blogger', '/orders'].map((target) => ({ port, host, target })),
  ),
);

/** A leader that stores the record of hostnames after each change. */
class Cluster {
  readonly #translate = createTranslator(testSettings(), fakeLibraries());
  readonly #objects = new Map<string, AnyObject>();
  record = '';

  /** Whether the route or Ingress with this key asks for the host itself. A TCPRoute asks for its port. */
  names(route: string, host: string): boolean {
    const [kind, namespace, name = ''] = route.split('/');
    const ingress = this.#objects.get(
      `Ingress/${namespace}/${/^ingress:(\w+)(?::plain|:redirect)?$/.exec(name)?.[1]}`,
    );
    if (ingress?.kind === 'Ingress') return ingress.spec.rules?.some((rule) => rule.host === host) === true;
    return kind === 'TCPRoute' || JSON.stringify(this.#objects.get(route) ?? {}).includes(`"${host}"`);
  }

  /** Whether another namespace has reserved the host, or a wildcard above it, before this one. */
  wasReserved(namespace: string, host: string): boolean {
    const uses = [...new HostRecord(this.record).uses.values()].filter(
      ({ hostname }) => hostname !== '' && coversHostname(hostname, host),
    );
    const rankOf = (name: string) =>
      Math.min(...uses.filter((use) => use.namespace === name).map(({ rank }) => rank));
    return TEAMS.some((other) => rankOf(other) < rankOf(namespace));
  }

  apply(manifests: readonly object[], deleted: readonly k8s.Manifest[] = []) {
    const idOf = (object: AnyObject) => `${object.kind}/${keyOf(object)}`;
    for (const object of toObjects(manifests)) this.#objects.set(idOf(object), object);
    for (const object of toObjects(deleted)) this.#objects.delete(idOf(object));
    const cluster = clusterFrom([...this.#objects.values()]);
    const passes = [];
    for (let isSettled = false; !isSettled;) {
      const input = testInput(cluster, { hostRecord: this.record });
      const translation = this.#translate(input);
      const record = translation.planHostRecord?.() ?? '';
      passes.push({ input, translation, request: clientOf(translation) });
      expect(passes.length, 'passes until the record settles').to.be.below(5);
      isSettled = record === this.record;
      this.record = record;
    }
    return passes;
  }
}

const edit = fc.oneof(
  { weight: 8, arbitrary: teamObject.map((object) => ({ object, isDeleted: false })) },
  { weight: 1, arbitrary: teamObject.map((object) => ({ object, isDeleted: true })) },
  {
    weight: 1,
    arbitrary: fc.record({ object: fc.constantFrom(...TEAMS).map(certificateOf), isDeleted: fc.boolean() }),
  },
);

describe('the edits of a team, without grants', function () {
  this.timeout(RUNS * 3000);

  // A wildcard or a route without hostnames does not own every host that it serves, so only named hosts count. Neither
  // is a namespace protected from one that has reserved the name earlier.
  it("change neither the responses nor the certificates of another team's hosts", async () => {
    let compared = 0;
    await fc.assert(
      fc.property(platform, fc.array(edit, { maxLength: 40, size: 'max' }), (base, edits) => {
        const cluster = new Cluster();
        let before = cluster.apply(base).at(-1);
        for (const { object, isDeleted } of edits) {
          const editor = object.metadata.namespace ?? '';
          const ofOthers = REQUESTS.flatMap(({ port, host, target }) => {
            const outcome = before?.request(port, host, target);
            if (outcome?.route === undefined || !cluster.names(outcome.route, host)) return [];
            const owner = namespaceOf(outcome.route);
            return owner === editor || cluster.wasReserved(owner, host)
              ? []
              : { port, host, target, outcome };
          });
          const passes = isDeleted ? cluster.apply([], [object]) : cluster.apply([object]);
          for (const { request } of passes)
            for (const { port, host, target, outcome } of ofOthers)
              expect(request(port, host, target), `${host}:${port}${target}`).to.deep.equal(outcome);
          compared += ofOthers.length;
          before = passes.at(-1);
        }
        if (before)
          expect(printCase(before.translation)).to.equal(
            printCase(createTranslator(testSettings(), fakeLibraries())(before.input)),
          );
      }),
      { numRuns: RUNS },
    );
    expect(compared).to.be.greaterThan(RUNS * 10);
  });

  it('do not take a host from port 80 by adding a rule without a host to a wildcard certificate', () => {
    const cluster = new Cluster();
    const certified = (host?: string) =>
      k8s.ingress('ant/web', {
        rules: [{ ...k8s.ingressRule('', 'web'), host }],
        tls: [{ hosts: ['*.x.test'], secretName: 'tls' }],
      });
    cluster.apply([k8s.ingressClass(), certificateOf('ant'), certified('a.x.test')]);
    cluster.apply([k8s.ingress('bee/web', { rules: [k8s.ingressRule('b.x.test', 'web')] })]);
    expect(cluster.apply([certified()]).at(-1)?.request(80, 'b.x.test').route).to.equal(
      'HTTPRoute/bee/ingress:web',
    );
  });

  it('leave a host with its rule when an older Ingress has it as an alias', () => {
    const annotations = k8s.nginxAnnotations({ 'server-alias': 'b.x.test' });
    const passes = new Cluster().apply([
      k8s.ingressClass(),
      k8s.ingress('ant/web', { rules: [k8s.ingressRule('a.x.test', 'web')] }, { annotations }),
      k8s.ingress('bee/web', { rules: [k8s.ingressRule('b.x.test', 'web')] }),
    ]);
    expect(passes.at(-1)?.request(80, 'b.x.test').route).to.equal('HTTPRoute/bee/ingress:web');
  });

  it("add a ListenerSet for a host that the Gateway's namespace only redirects", () => {
    const cluster = new Cluster();
    const https = {
      name: 'https',
      port: 443,
      protocol: 'HTTPS',
      tls: { certificateRefs: [{ name: 'tls' }] },
    };
    const toHttps = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] };
    cluster.apply([
      k8s.gatewayClass(),
      certificateOf('infra'),
      k8s.gateway('infra/gw', [https], { allowedListeners: { namespaces: { from: 'All' } } }),
      k8s.httpRoute('infra/to-https', 'gw', [toHttps], { hostnames: ['a.x.test'] }),
    ]);
    const passes = cluster.apply([
      certificateOf('ant'),
      k8s.manifest('ListenerSet', 'ant/web', {
        parentRef: { name: 'gw', namespace: 'infra' },
        listeners: [{ ...https, hostname: 'a.x.test' }],
      }),
      k8s.httpRoute('ant/web', { kind: 'ListenerSet', name: 'web' }, [{}]),
    ]);
    expect(passes.at(-1)?.request(443, 'a.x.test').route).to.equal('HTTPRoute/ant/web');
  });

  it("take neither the Gateway's redirect nor its solver from another host by a wildcard listener", () => {
    const cluster = new Cluster();
    const http = { name: 'http', port: 80, protocol: 'HTTP' };
    const challenge = '/.well-known/acme-challenge/token';
    const toHttps = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] };
    cluster.apply([
      k8s.gatewayClass(),
      k8s.gateway('infra/gw', [http], { allowedListeners: { namespaces: { from: 'All' } } }),
      k8s.httpRoute('infra/to-https', 'gw', [toHttps], { hostnames: ['b.x.test'] }),
      k8s.httpRoute('infra/solver', 'gw', [{ matches: [{ path: { type: 'Exact', value: challenge } }] }], {
        hostnames: ['b.x.test'],
      }),
    ]);
    const last = cluster
      .apply([
        k8s.manifest('ListenerSet', 'cat/all', {
          parentRef: { name: 'gw', namespace: 'infra' },
          listeners: [{ ...http, hostname: '*.x.test' }],
        }),
        k8s.httpRoute('cat/all', { kind: 'ListenerSet', name: 'all' }, [{}]),
      ])
      .at(-1);
    expect(['/', challenge].map((path) => last?.request(80, 'b.x.test', path).route)).to.deep.equal([
      'HTTPRoute/infra/to-https',
      'HTTPRoute/infra/solver',
    ]);
  });

  describe('beside a host that another team serves only over HTTPS', () => {
    const challenge = '/.well-known/acme-challenge/token';
    const http = { name: 'http', port: 80, protocol: 'HTTP' };
    const all = { namespaces: { from: 'All' } };
    const gateway = { name: 'gw', namespace: 'infra' };
    const own = { kind: 'ListenerSet', name: 'web' };
    const toHttps = { filters: [{ type: 'RequestRedirect', requestRedirect: { scheme: 'https' } }] };
    const base = [
      k8s.gatewayClass(),
      k8s.gateway('infra/gw', [{ ...http, allowedRoutes: all }], { allowedListeners: all }),
      k8s.httpRoute('infra/to-https', 'gw', [toHttps]),
    ];
    const listenerSet = (namespace: string, listener: object) =>
      k8s.manifest('ListenerSet', `${namespace}/web`, { parentRef: gateway, listeners: [listener] });
    const tls = { certificateRefs: [{ name: 'tls' }] };
    const site = [
      certificateOf('bee'),
      listenerSet('bee', { name: 'https', port: 443, protocol: 'HTTPS', hostname: 'b.x.test', tls }),
      k8s.httpRoute('bee/web', own, [{}]),
    ];
    const solving = { matches: [{ path: { type: 'Exact', value: challenge } }] };
    const solverOf = (namespace: string) =>
      k8s.httpRoute(`${namespace}/solver`, gateway, [solving], { hostnames: ['b.x.test'] });
    const listenerFor = (hostname: string) => listenerSet('cat', { ...http, hostname });
    const route = k8s.httpRoute('cat/web', own, [{}]);
    const named = (namespace: string, value = '/') =>
      k8s.httpRoute(
        `${namespace}/named`,
        { ...gateway, sectionName: 'http' },
        [{ matches: [{ path: { value } }] }],
        {
          hostnames: ['b.x.test'],
        },
      );
    const edits = {
      'a listener for it': [listenerFor('b.x.test')],
      'a listener for it with a route': [listenerFor('b.x.test'), route],
      'a wildcard listener': [listenerFor('*.x.test')],
      'a wildcard listener with a route': [listenerFor('*.x.test'), route],
      'a wildcard route': [k8s.httpRoute('cat/web', gateway, [{}], { hostnames: ['*.x.test'] })],
      'a solver for it behind a wildcard listener': [listenerFor('*.x.test'), solverOf('cat')],
      'a route for it behind a wildcard listener': [listenerFor('*.x.test'), route, named('cat')],
      'a wildcard solver': [k8s.httpRoute('cat/web', gateway, [solving], { hostnames: ['*.x.test'] })],
      'a solver without hostnames': [k8s.httpRoute('cat/web', gateway, [solving])],
      'a route without hostnames': [k8s.httpRoute('cat/web', gateway, [{}])],
    };

    for (const [name, objects] of Object.entries(edits))
      for (const issuer of ['infra', 'bee'])
        it(`take neither its redirect nor a later solver of ${issuer} by ${name}`, () => {
          const cluster = new Cluster();
          cluster.apply([...base, ...site]);
          for (const { request } of cluster.apply(objects))
            for (const path of ['/', challenge])
              expect(request(80, 'b.x.test', path).route).to.equal('HTTPRoute/infra/to-https');
          for (const { request } of cluster.apply([solverOf(issuer)]))
            expect(['/', challenge].map((path) => request(80, 'b.x.test', path).route)).to.deep.equal([
              'HTTPRoute/infra/to-https',
              `HTTPRoute/${issuer}/solver`,
            ]);
        });

    it('do not block its solver by a wildcard route for other paths', () => {
      const cluster = new Cluster();
      const rules = [{ matches: [{ path: { value: '/api' } }] }];
      cluster.apply([...base, ...site]);
      cluster.apply([k8s.httpRoute('cat/web', gateway, rules, { hostnames: ['*.x.test'] })]);
      const last = cluster.apply([solverOf('bee')]).at(-1);
      expect(last?.request(80, 'b.x.test', challenge).route).to.equal('HTTPRoute/bee/solver');
    });

    it("do not lift the isolation of the owner's own listener", () => {
      const cluster = new Cluster();
      const ofOwner = { parentRef: gateway, listeners: [{ ...http, hostname: '*.x.test' }] };
      cluster.apply([...base, ...site, k8s.manifest('ListenerSet', 'bee/plain', ofOwner)]);
      expect(
        cluster
          .apply([listenerFor('*.test')])
          .at(-1)
          ?.request(80, 'b.x.test'),
      ).to.deep.equal({});
    });

    it("do not add a path to the owner's own route from behind a wildcard listener", () => {
      const cluster = new Cluster();
      cluster.apply([...base, ...site, named('bee')]);
      const last = cluster.apply([listenerFor('*.x.test'), named('cat', '/login')]).at(-1);
      expect(last?.request(80, 'b.x.test', '/login').route).to.equal('HTTPRoute/bee/named');
    });

    it('never get its challenges, its own routes or its certificate, whatever they combine', async () => {
      const https = { name: 'https', port: 443, protocol: 'HTTPS', tls };
      const passthrough = { name: 'tls', port: 443, protocol: 'TLS', tls: { mode: 'Passthrough' } };
      const hostname = fc.constantFrom('b.x.test', '*.x.test', '*.x.test', '*.test');
      const ofPath = (value: string) => ({ matches: [{ path: { value } }] });
      const listeners = fc
        .uniqueArray(fc.tuple(fc.constantFrom<object>(http, https, passthrough), hostname), {
          selector: (one) => JSON.stringify(one),
          minLength: 1,
          maxLength: 3,
        })
        .map((chosen) => chosen.map(([one, name], index) => ({ ...one, name: `l${index}`, hostname: name })));
      const anySet = listeners.map((one) =>
        k8s.manifest('ListenerSet', 'cat/web', { parentRef: gateway, listeners: one }),
      );
      const anyRoute = fc
        .record({
          name: fc.constantFrom('one', 'two', 'three'),
          parent: fc.constantFrom<object>(
            ...[undefined, 'http', 'https'].map((sectionName) => ({ ...gateway, sectionName })),
            ...[undefined, 'l0', 'l1'].map((sectionName) => ({ ...own, sectionName })),
          ),
          host: fc.option(fc.oneof(fc.constant('b.x.test'), hostname), { freq: 5 }),
          rule: fc.constantFrom<object | undefined>(
            ofPath('/'),
            ofPath('/login'),
            solving,
            toHttps,
            undefined,
          ),
        })
        .map(({ name, parent, host, rule }) =>
          k8s.manifest(rule ? 'HTTPRoute' : 'TLSRoute', `cat/${rule === toHttps ? 'redirect' : name}`, {
            parentRefs: [parent],
            hostnames: host ? [host] : rule ? undefined : ['b.x.test'],
            rules: [rule ?? k8s.ruleTo('web')],
          }),
        );
      const platforms = fc.constantFrom<readonly object[]>(
        [https],
        [https, { ...https, name: 'wildcard', hostname: '*.x.test' }],
        [
          { ...passthrough, name: 'https' },
          { ...https, name: 'wildcard', hostname: '*.x.test' },
        ],
      );
      const setups = fc.record({
        secure: platforms,
        hasOwnListener: fc.boolean(),
        hasRoute: fc.boolean(),
        issuer: fc.constantFrom('infra', 'bee'),
        objects: fc.array(fc.oneof(anySet, anyRoute, anyRoute), { minLength: 2, maxLength: 6 }),
      });
      await fc.assert(
        fc.property(setups, ({ secure, hasOwnListener, hasRoute, issuer, objects }) => {
          const cluster = new Cluster();
          const ofGateway = [http, ...secure].map((one) => ({ ...one, allowedRoutes: all }));
          const sectionName = secure.length > 1 ? 'wildcard' : 'https';
          const atGateway = k8s.httpRoute('bee/web', { ...gateway, sectionName }, [{}], {
            hostnames: ['b.x.test'],
          });
          const before = cluster
            .apply([
              k8s.gatewayClass(),
              k8s.gateway('infra/gw', ofGateway, { allowedListeners: all }),
              k8s.httpRoute('infra/to-https', { name: 'gw', sectionName: 'http' }, [toHttps]),
              ...['infra', 'cat'].map(certificateOf),
              ...(hasOwnListener && secure.length === 1 ? site : [atGateway]),
              ...(hasRoute ? [named('bee')] : []),
            ])
            .at(-1)
            ?.request(443, 'b.x.test');
          expect(before?.route).to.equal('HTTPRoute/bee/web');
          for (const object of objects)
            for (const { request } of cluster.apply([object])) {
              expect(request(443, 'b.x.test')).to.deep.equal(before);
              expect(request(80, 'b.x.test', challenge).route ?? '').not.to.match(/cat\/(?!redirect)/);
              if (hasRoute) expect(request(80, 'b.x.test', '/login').route).to.equal('HTTPRoute/bee/named');
            }
          for (const { request, translation, input } of cluster.apply([solverOf(issuer)])) {
            expect(request(80, 'b.x.test', challenge).route).to.equal(`HTTPRoute/${issuer}/solver`);
            expect(printCase(translation)).to.equal(
              printCase(createTranslator(testSettings(), fakeLibraries())(input)),
            );
          }
        }),
        { numRuns: RUNS * 5 },
      );
    });

    it("pass TLS through for an unused name below the wildcard of the Gateway's HTTPS listener", () => {
      const listeners = [
        { name: 'https', port: 443, protocol: 'HTTPS', hostname: '*.x.test', tls, allowedRoutes: all },
        { name: 'tls', port: 443, protocol: 'TLS', tls: { mode: 'Passthrough' }, allowedRoutes: all },
      ];
      const cluster = new Cluster();
      cluster.apply([
        k8s.gatewayClass(),
        certificateOf('infra'),
        k8s.gateway('infra/gw', listeners),
        k8s.httpRoute('bee/web', gateway, [{}]),
      ]);
      const spec = { parentRefs: [gateway], hostnames: ['db.x.test'], rules: [k8s.ruleTo('web')] };
      const last = cluster.apply([k8s.manifest('TLSRoute', 'cat/db', spec)]).at(-1);
      expect(last?.request(443, 'db.x.test').route).to.equal('TLSRoute/cat/db');
    });

    it('get the other names below a wildcard listener', () => {
      const cluster = new Cluster();
      cluster.apply([...base, ...site]);
      const last = cluster.apply(edits['a wildcard listener with a route']).at(-1);
      expect(last?.request(80, 'c.x.test').route).to.equal('HTTPRoute/cat/web');
    });

    it('keep it at a wildcard listener that was there first', () => {
      const cluster = new Cluster();
      cluster.apply([...base, ...edits['a wildcard listener with a route']]);
      expect(cluster.apply(site).at(-1)?.request(80, 'b.x.test').route).to.equal('HTTPRoute/cat/web');
    });
  });

  for (const [protectedPath, own, expected] of [
    ['/app', '/', []],
    ['/app', '/other', []],
    ['/oauth2', '/other', []],
    ['/app', '/oauth2', ['web.app']],
  ] as const)
    it(`do not become the authentication service of ${protectedPath}, whose namespace has ${own}`, () => {
      const annotations = k8s.nginxAnnotations({ 'auth-url': 'http://$host/oauth2/auth' });
      const from = [{ group: 'trickstercache.org', kind: 'TricksterTrafficPolicy', namespace: 'app' }];
      const last = new Cluster()
        .apply([
          k8s.ingressClass(),
          ...['app', 'sso'].map((namespace) => k8s.service(`${namespace}/web`)),
          k8s.manifest('ReferenceGrant', 'sso/app', { from, to: [{ group: '', kind: 'Service' }] }),
          k8s.ingress(
            'app/web',
            { rules: [k8s.ingressRule('a.x.test', 'web', protectedPath)] },
            { annotations },
          ),
          k8s.ingress('app/other', { rules: [k8s.ingressRule('a.x.test', 'web', own)] }),
          k8s.ingress('sso/web', { rules: [k8s.ingressRule('a.x.test', 'web', '/oauth2/auth')] }),
        ])
        .at(-1);
      const controls = JSON.stringify([...(last?.translation.configuration.accessControls ?? [])]);
      expect([...new Set(controls.match(/web\.(app|sso)/g))]).to.deep.equal(expected);
      const problems = JSON.stringify(last?.translation.events);
      expect(problems.includes('refers to /oauth2/auth on the same host')).to.equal(expected.length === 0);
    });

  describe('with HTTPS listeners without a hostname on Gateways of their own', () => {
    const site = (namespace: string, hostnames: readonly string[], options?: object) => [
      certificateOf(namespace),
      k8s.dated('Gateway', `${namespace}/gw`, {
        gatewayClassName: 'trickster',
        listeners: [
          {
            name: 'https',
            port: 443,
            protocol: 'HTTPS',
            tls: { certificateRefs: [{ name: 'tls' }], options },
          },
        ],
      }),
      ...hostnames.map((hostname, index) =>
        k8s.httpRoute(
          `${namespace}/web${index}`,
          'gw',
          [{}],
          hostname === '' ? {} : { hostnames: [hostname] },
        ),
      ),
    ];
    const STRICT = { 'trickstercache.org/min-version': '1.3' };

    it('give each named host the certificate and TLS settings of its own listener', () => {
      const cluster = new Cluster();
      cluster.apply([k8s.gatewayClass(), ...site('ant', ['a.x.test'], STRICT)]);
      const request = cluster.apply(site('bee', ['*.x.test'])).at(-1)?.request;
      expect(request?.(443, 'a.x.test')).to.include({
        certificates: 'Secret/ant/tls',
        handshake: '{"minVersion":"TLSv1.3"}',
      });
      expect(request?.(443, 'b.x.test')).to.include({ certificates: 'Secret/bee/tls', handshake: '{}' });
    });

    it('do not serve a route without hostnames with the weaker settings of the older listener, and report that', () => {
      const last = new Cluster()
        .apply([k8s.gatewayClass(), ...site('ant', []), ...site('bee', ['', 'b.x.test'], STRICT)])
        .at(-1);
      expect(last?.request(443, 'b.x.test').route).to.equal('HTTPRoute/bee/web1');
      expect(last?.request(443, 'unknown.test')).to.deep.equal({});
      expect(last?.translation.events.map(({ message }) => message).join()).to.include(
        'this route needs spec.hostnames',
      );
    });
  });

  describe('on a port that only ListenerSets use', () => {
    const gateway = k8s.gateway('infra/gw', [{ name: 'http', port: 80, protocol: 'HTTP' }], {
      allowedListeners: { namespaces: { from: 'All' } },
    });
    const site = (namespace: string, listener: object = {}) => [
      certificateOf(namespace),
      k8s.manifest('ListenerSet', `${namespace}/web`, {
        parentRef: { name: 'gw', namespace: 'infra' },
        listeners: [
          {
            name: 'web',
            port: 443,
            protocol: 'HTTPS',
            hostname: `${namespace}.x.test`,
            tls: { certificateRefs: [{ name: 'tls' }] },
            ...listener,
          },
        ],
      }),
      k8s.httpRoute(`${namespace}/web`, { kind: 'ListenerSet', name: 'web' }, [{}]),
    ];

    it('keep the protocol of its first use, until its last listener is gone', () => {
      const cluster = new Cluster();
      const serversAfter = (manifests: readonly object[], deleted?: readonly k8s.Manifest[]) => {
        const request = cluster.apply(manifests, deleted).at(-1)?.request;
        return ['blog', 'shop'].map((team) => request?.(443, `${team}.x.test`).route !== undefined);
      };
      expect(serversAfter([k8s.gatewayClass(), gateway, ...site('blog'), ...site('shop')])).to.deep.equal([
        true,
        true,
      ]);
      expect(cluster.record).to.include('port tcp/443 tls\n');
      expect(serversAfter(site('blog', { protocol: 'HTTP', tls: undefined }))).to.deep.equal([false, true]);
      expect(serversAfter([], site('shop'))).to.deep.equal([true, false]);
      expect(cluster.record).to.include('port tcp/443 http\n');
    });
  });
});
