import { expect } from 'chai';

import { ChangeGate } from '../../../../src/control-plane/aggregation/change-gate.js';
import type { ClusterSnapshot } from '../../../../src/control-plane/apis/cluster-snapshot.js';
import type { AnyObject } from '../../../../src/control-plane/apis/objects.js';
import type { SourceGap } from '../../../../src/control-plane/apis/source-gaps.js';
import type { JsonObject } from '../../../../src/control-plane/kube/client/json.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';
import {
  FROM_ALL,
  gatewayManifest,
  HTTP_LISTENER,
  OUR_CLASS,
  routeManifest,
  trafficPolicyManifest,
  TranslatedManifests,
} from '../../../support/translation/manifests.js';
import { CONTROLLER_NAME } from '../../../support/translation/settings.js';

const GAP: readonly SourceGap[] = [{ kind: 'TricksterTrafficPolicy', state: 'stale', blocksChanges: true }];
const ADMIN_URL = 'http://shop.test/admin';
const EDGE = gatewayManifest('shop/edge');
const BASE = [OUR_CLASS, k8s.ingressClass('web', CONTROLLER_NAME), k8s.service('shop/web')];
const backendRefs = [{ name: 'web', port: 80 }];

const route = (id: string, value: string, uid = id) =>
  routeManifest(id, 'shop.test', ['shop/edge'], {
    metadata: { uid },
    rules: [{ matches: [{ path: { value } }], backendRefs }],
  });
const ingress = (id: string, path: string, uid = id) => {
  const spec = { ingressClassName: 'web', rules: [k8s.ingressRule('shop.test', 'web', path)] };
  return k8s.dated('Ingress', id, spec, { uid });
};

describe('deletions while a source is not current', () => {
  const parsed = new WeakMap<JsonObject, AnyObject>();
  let gate: ChangeGate;

  beforeEach(() => (gate = new ChangeGate()));

  function admit(gaps: readonly SourceGap[], ...objects: readonly JsonObject[]): ClusterSnapshot {
    const all = [...BASE, ...objects].map((raw) => {
      const object = parsed.get(raw) ?? objectFrom(raw, 'tolerant');
      parsed.set(raw, object);
      return object;
    });
    return gate.admit(clusterFrom(all), gaps) ?? expect.fail('nothing is admitted');
  }

  const serverOf = (...input: Parameters<typeof admit>): string =>
    new TranslatedManifests(admit(...input)).serverOf(ADMIN_URL);

  for (const make of [route, ingress]) {
    const [open, admin] = [make('shop/open', '/'), make('shop/admin', '/admin')];

    it(`close a deleted ${make.name} instead of handing its requests to another`, () => {
      expect(serverOf([], EDGE, open, admin)).to.equal('shop/admin');
      expect(serverOf(GAP, EDGE, open)).to.equal('closed');
      expect(serverOf([], EDGE, open)).to.equal('shop/open');
    });

    it(`close a replaced ${make.name} until its successor applies`, () => {
      const successor = make('shop/admin', '/admin', 'another');
      admit([], EDGE, open, admin);
      expect(serverOf(GAP, EDGE, open, successor)).to.equal('closed');
      expect(serverOf([], EDGE, open, successor)).to.equal('shop/admin');
    });

    it(`keep the hostname of a deleted ${make.name} from the next claimant`, () => {
      const claimant = make('blog/web', '/admin');
      admit([], EDGE, admin, claimant);
      expect(serverOf(GAP, EDGE, claimant)).to.equal('closed');
      expect(serverOf([], EDGE, claimant)).to.equal('blog/web');
    });
  }

  it('close a route only once', () => {
    admit([], EDGE, route('shop/admin', '/admin'));
    expect(admit(GAP, EDGE).HTTPRoute).to.equal(admit(GAP, EDGE).HTTPRoute);
  });

  it('close the port of a deleted TCPRoute instead of handing it to the next', () => {
    const gateway = gatewayManifest('shop/edge', {
      listeners: [{ name: 'tcp', port: 5432, protocol: 'TCP', ...FROM_ALL }],
    });
    const tcp = (id: string) =>
      k8s.dated('TCPRoute', id, { parentRefs: [{ name: 'edge' }], rules: [{ backendRefs }] });
    const [first, second] = [tcp('shop/first'), tcp('shop/second')];
    const upstreams = (...input: Parameters<typeof admit>): number =>
      new TranslatedManifests(admit(...input)).translation.configuration.upstreams.length;
    expect([
      upstreams([], gateway, first, second),
      upstreams(GAP, gateway, second),
      upstreams([], gateway, second),
    ]).to.deep.equal([1, 0, 1]);
  });

  it('keep a deleted Gateway, whose hostname would go to a wildcard', () => {
    const exact = gatewayManifest('shop/edge', { listeners: [{ ...HTTP_LISTENER, hostname: 'shop.test' }] });
    const others = [
      route('shop/admin', '/admin'),
      gatewayManifest('shop/any'),
      routeManifest('shop/open', '*.test', ['shop/any'], { rules: [{ backendRefs }] }),
    ];
    admit([], exact, ...others);
    expect(serverOf(GAP, ...others)).to.equal('shop/admin');
    expect(serverOf([], ...others)).to.equal('shop/open');
  });

  it('revoke the grant of a backend, but not that of a certificate', () => {
    const grant = (kind: string) =>
      k8s.manifest('ReferenceGrant', `shop/${kind.toLowerCase()}`, {
        from: [{ group: 'gateway.networking.k8s.io', kind: 'Gateway', namespace: 'blog' }],
        to: [{ group: '', kind }],
      });
    admit([], grant('Service'), grant('Secret'));
    expect([...admit(GAP).ReferenceGrant.keys()]).to.deep.equal(['shop/secret']);
  });
});

describe('new objects while a namespace is not current', () => {
  const INFRA: SourceGap = { kind: 'ConfigMap', namespace: 'infra', state: 'stale', blocksChanges: true };
  const parameters = { kind: 'ConfigMap', namespace: 'infra', name: 'class' };
  const tuned = k8s.gatewayClass('tuned', { parametersRef: { group: '', ...parameters } });
  const set = (namespace: string) =>
    k8s.dated('ListenerSet', 'shop/set', {
      parentRef: { namespace, name: 'edge' },
      listeners: [HTTP_LISTENER],
    });
  const viaSet = k8s.dated('HTTPRoute', 'shop/new', { parentRefs: [{ kind: 'ListenerSet', name: 'set' }] });
  const ofTuned = gatewayManifest('shop/edge', { gatewayClassName: 'tuned' });
  const tls = { certificateRefs: [{ namespace: 'infra', name: 'tls' }] };
  const secure = gatewayManifest('shop/edge', {
    listeners: [{ name: 'https', port: 443, protocol: 'HTTPS', tls }],
  });
  const ingressClass = k8s.manifest('IngressClass', 'web', {
    controller: CONTROLLER_NAME,
    parameters,
  });

  function waits(
    served: readonly JsonObject[],
    added: JsonObject,
    gap = INFRA,
    nginxConfigMap?: string,
  ): boolean {
    const gate = new ChangeGate();
    const before = [...BASE, ...served].map((one) => objectFrom(one, 'tolerant'));
    const object = objectFrom(added, 'tolerant');
    gate.admit(clusterFrom(before), []);
    const admitted = gate.admit(clusterFrom([...before, object]), [gap], nginxConfigMap)!;
    return ![...admitted[object.kind].values()].includes(object);
  }

  for (const [title, served, added, expected] of [
    ['a route of a ListenerSet of its Gateway', [gatewayManifest('infra/edge'), set('infra')], viaSet, true],
    ['a route of a ListenerSet of another Gateway', [EDGE, set('shop')], viaSet, false],
    ['a Gateway whose class has its parameters there', [tuned], ofTuned, true],
    ['a route of such a Gateway', [tuned, ofTuned], route('shop/new', '/'), true],
    ['a route of a ListenerSet of such a Gateway', [tuned, ofTuned, set('shop')], viaSet, true],
    ['a route of a Gateway that only has its certificate there', [secure], route('shop/new', '/'), false],
    ['an Ingress whose class has its parameters there', [ingressClass], ingress('shop/new', '/'), true],
    ['an Ingress of another class', [], ingress('shop/new', '/'), false],
  ] as const)
    it(`${expected ? 'hold back' : 'admit'} ${title}`, () => {
      expect(waits(served, added)).to.equal(expected);
    });

  it('hold back an Ingress whose defaults are there', () => {
    expect(waits([], ingress('shop/new', '/'), INFRA, 'infra/nginx')).to.equal(true);
  });
});

describe('restrictions while a change of their target waits', () => {
  const SYSTEM: SourceGap = { kind: 'HTTPRoute', namespace: 'system', state: 'stale', blocksChanges: true };
  const parse = (raw: JsonObject): AnyObject => objectFrom(raw, 'tolerant');
  const parametersRef = { group: '', kind: 'ConfigMap', namespace: 'system', name: 'class' };
  const policy = (id: string, spec: JsonObject) =>
    trafficPolicyManifest(id, { ipACL: { allow: ['192.0.2.0/24'] }, ...spec });
  const on = (kind: string, name: string) => ({ targetRefs: [{ kind, name }] });
  const filters = [
    {
      type: 'ExtensionRef',
      extensionRef: { group: 'trickstercache.org', kind: 'TricksterFilter', name: 'check' },
    },
  ];
  const SERVED = Object.entries({
    class: k8s.gatewayClass('tuned', { parametersRef }),
    gateway: gatewayManifest('infra/edge', { gatewayClassName: 'tuned' }),
    healthy: gatewayManifest('infra/other'),
    route: routeManifest('shop/admin', 'admin.test', ['infra/edge'], {
      metadata: { labels: { tier: 'admin' } },
      rules: [{ filters }],
    }),
    sibling: routeManifest('shop/web', 'web.test', ['infra/edge']),
    guest: routeManifest('system/web', 'system.test', ['infra/other']),
    ofGateway: policy('infra/a', on('Gateway', 'edge')),
    ofHealthy: policy('infra/b', on('Gateway', 'other')),
    ofRoute: policy('shop/a', on('HTTPRoute', 'admin')),
    ofSibling: policy('shop/b', on('HTTPRoute', 'web')),
    byLabel: policy('shop/c', { targetSelectors: [{ kind: 'HTTPRoute', matchLabels: { tier: 'admin' } }] }),
    filter: k8s.manifest('TricksterFilter', 'shop/check', {
      sourceFrom: { name: 'code' },
    }),
    source: { ...k8s.manifest('ConfigMap', 'shop/code', {}), data: {} },
  }).map(([name, raw]) => [name, parse(raw)] as const);
  const RESTRICTIONS = ['ofGateway', 'ofHealthy', 'ofRoute', 'ofSibling', 'byLabel', 'filter', 'source'];

  for (const [changed, expected] of [
    ['gateway', ['ofGateway', 'ofRoute', 'ofSibling', 'byLabel', 'filter', 'source']],
    ['class', ['ofGateway', 'ofRoute', 'ofSibling', 'byLabel', 'filter', 'source']],
    ['route', ['ofGateway', 'ofRoute', 'byLabel', 'filter', 'source']],
    ['guest', []],
    ['nothing', []],
  ] as const)
    for (const change of ['deleted', 'edited'])
      it(`invariant 11: stay only where they apply to the old form, if ${changed} is ${change}`, () => {
        const after = (names: readonly string[]) =>
          clusterFrom(
            SERVED.flatMap(([name, object]) => {
              if (!names.includes(name)) return [object];
              return change === 'deleted' ? [] : [{ ...object }];
            }),
          );
        const kept = SERVED.filter(([name, object]) => {
          if (!RESTRICTIONS.includes(name)) return false;
          const gate = new ChangeGate();
          gate.admit(after([]), []);
          gate.admit(after([changed]), [SYSTEM]);
          return [...gate.admit(after([changed, name]), [SYSTEM])![object.kind].values()].includes(object);
        });
        expect(kept.map(([name]) => name)).to.deep.equal(expected);
      });

  it('invariant 11: make a new route wait that the held edit of a policy would restrict', () => {
    const added = parse(routeManifest('shop/new', 'new.test', ['infra/other']));
    const isAdmitted = (...edited: readonly string[]): boolean => {
      const gate = new ChangeGate();
      gate.admit(clusterFrom(SERVED.map(([, object]) => object)), []);
      const objects = SERVED.map(([name, object]) => (edited.includes(name) ? { ...object } : object));
      return gate.admit(clusterFrom([...objects, added]), [SYSTEM])!.HTTPRoute.has('shop/new');
    };
    expect([isAdmitted('route'), isAdmitted('ofRoute'), isAdmitted('route', 'ofRoute')]).to.eql([
      true,
      true,
      false,
    ]);
  });
});
