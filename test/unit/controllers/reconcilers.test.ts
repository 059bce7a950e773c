import { expect } from 'chai';
import { Container } from 'inversify';
import { firstValueFrom, map, NEVER, of, startWith, toArray } from 'rxjs';

import { RECONCILERS } from '../../../controllers/reconcilers.js';
import { KINDS, type Kind } from '../../../src/control-plane/apis/kinds.js';
import type { ObjectsByKind } from '../../../src/control-plane/apis/objects.js';
import { parseObject } from '../../../src/control-plane/apis/validate.js';
import { reconcile } from '../../../controllers/reconcile.js';
import { createLibraries } from '../../../src/app/translation/libraries.js';
import type {
  ResourceSnapshot,
  ResourceSource,
} from '../../../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../../../src/control-plane/tokens.js';
import { marbles } from '../../support/marbles.js';

const GATEWAY = 'gateway.networking.k8s.io';

function parse<K extends Kind>(kind: K, fields: object, name = 'x'): ObjectsByKind[K] {
  const namespaced = KINDS.find((description) => description.kind === kind)?.namespaced === true;
  const parsed = parseObject(kind, {
    metadata: { name, ...(namespaced ? { namespace: 'ns' } : {}) },
    ...fields,
  });
  if ('object' in parsed) return parsed.object;
  throw new Error(JSON.stringify(parsed.problems));
}

function kept<K extends Kind>(kind: K, objects: readonly ObjectsByKind[K][]): readonly string[] {
  return [...reconciled(kind, objects).keys()];
}

/** What the reconciler of a kind emits, in the container that the operator builds. */
function reconciled<K extends Kind>(kind: K, objects: readonly ObjectsByKind[K][]): ResourceSnapshot {
  const container = new Container();
  container.bind(TOKENS.Libraries).toConstantValue(createLibraries(Date.now));
  const source: ResourceSource<ObjectsByKind[K]> = {
    kind,
    snapshots$: NEVER.pipe(startWith(new Map(objects.map((object) => [object.metadata.name, object])))),
  };
  container.bind<ResourceSource<ObjectsByKind[K]>>(TOKENS.sources[kind]).toConstantValue(source);
  container.bind<ResourceSource>(TOKENS.Reconciler).to(RECONCILERS[kind]);
  const reconciler = container.get<ResourceSource>(TOKENS.Reconciler);
  expect(reconciler.kind).to.equal(kind);
  let emitted: ResourceSnapshot = new Map();
  reconciler.snapshots$
    .subscribe({
      next: (snapshot) => {
        emitted = snapshot;
      },
      error: (error: unknown) => {
        throw error;
      },
    })
    .unsubscribe();
  return emitted;
}

describe('controllers', () => {
  it('has a reconciler and a source for every kind', () => {
    const kinds = KINDS.map(({ kind }) => kind).sort();
    expect(Object.keys(RECONCILERS).sort()).to.deep.equal(kinds);
    expect(Object.keys(TOKENS.sources).sort()).to.deep.equal(kinds);
  });

  for (const { kind } of KINDS) {
    it(`builds the reconciler of ${kind} from the container, empty while there is nothing`, () => {
      expect(kept(kind, [])).to.deep.equal([]);
    });
  }

  for (const kind of ['HTTPRoute', 'GRPCRoute', 'TLSRoute', 'TCPRoute', 'UDPRoute'] as const) {
    it(`keeps ${kind}s that attach to a Gateway or a ListenerSet, not those of a mesh`, () => {
      const spec = (parentRefs: readonly object[]): object => ({
        spec: { parentRefs, rules: [{ backendRefs: [{ name: 'v1', port: 80 }] }], hostnames: ['a.test'] },
      });
      const routes = [
        parse(kind, spec([{ name: 'edge' }]), 'gateway'),
        parse(kind, spec([{ name: 'set', kind: 'ListenerSet', group: GATEWAY }]), 'set'),
        parse(kind, spec([{ name: 'svc', kind: 'Service', group: '' }]), 'mesh'),
        parse(kind, spec([{ name: 'svc', kind: 'Service', group: '' }, { name: 'edge' }]), 'both'),
        parse(kind, spec([]), 'none'),
      ];
      expect(kept(kind, routes)).to.deep.equal(['gateway', 'set', 'both']);
    });
  }

  it('emits an HTTPRoute with the fault of each invalid rule', () => {
    const rules = [{}, { matches: [{ path: { type: 'RegularExpression', value: '/(' } }] }];
    const route = parse('HTTPRoute', { spec: { parentRefs: [{ name: 'edge' }], rules } });
    const emitted = reconciled('HTTPRoute', [route]).get('x');
    expect(emitted).to.have.nested.property('check[0]', undefined);
    expect(emitted).to.have.nested.property('check[1].reason', 'UnsupportedValue');
  });

  it('emits a Gateway with the conditions of its listeners', () => {
    const listeners = [{ name: 'https', port: 443, protocol: 'HTTPS' }];
    const gateway = parse('Gateway', { spec: { gatewayClassName: 'any', listeners } });
    const emitted = reconciled('Gateway', [gateway]).get('x');
    expect(emitted).to.have.nested.property('check.listeners[0].invalidTls.status', 'False');
  });

  it('checks each version of an object once, and keeps the identity of unchanged objects', async () => {
    const [a, b, newB] = ['a', 'b', 'b'].map((name) => parse('Namespace', {}, name));
    const snapshots = [{ a: a!, b: b! }, { a: a!, b: newB! }, { b: newB! }].map(
      (all) => new Map(Object.entries(all)),
    );
    let checks = 0;
    const output$ = reconcile({ kind: 'Namespace', snapshots$: of(...snapshots) }, { check: () => ++checks });
    const [first, second, third] = await firstValueFrom(output$.pipe(toArray()), { defaultValue: [] });
    expect(second?.get('a')).to.equal(first?.get('a'));
    expect([...third!].map(([key, { check }]) => [key, check])).to.deep.equal([['b', 3]]);
    expect({ ...third!.get('b') }, 'a copy has no result').not.to.have.property('check');
  });

  it('keeps grants for referrers that it knows', () => {
    const grant = (group: string, name: string) =>
      parse(
        'ReferenceGrant',
        { spec: { from: [{ group, kind: 'K', namespace: 'a' }], to: [{ group: '', kind: 'Service' }] } },
        name,
      );
    const grants = [
      grant(GATEWAY, 'gateway'),
      grant('example.net', 'other'),
      grant('trickstercache.org', 'policy'),
    ];
    expect(kept('ReferenceGrant', grants)).to.deep.equal(['gateway', 'policy']);
  });

  it('keeps EndpointSlices of Services', () => {
    const slice = (labels: object, name: string) =>
      parse('EndpointSlice', {
        metadata: { name, namespace: 'ns', labels },
        addressType: 'IPv4',
        endpoints: [],
        ports: [],
      });
    const slices = [slice({ 'kubernetes.io/service-name': 'v1' }, 'of-service'), slice({}, 'by-hand')];
    expect(kept('EndpointSlice', slices)).to.deep.equal(['of-service']);
  });

  it('keeps everything of the kinds whose owner another object names', () => {
    expect(kept('Namespace', [parse('Namespace', {})])).to.deep.equal(['x']);
    expect(kept('ConfigMap', [parse('ConfigMap', { data: {} })])).to.deep.equal(['x']);
    expect(kept('Secret', [parse('Secret', {})])).to.deep.equal(['x']);
  });

  it(
    'shares one subscription of its source and gives its state to those who come later',
    marbles(({ hot, expectObservable, expectSubscriptions }) => {
      const one = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } };
      const source = hot<ResourceSnapshot>('-a--b--', {
        a: new Map([['a', one]]),
        b: new Map([
          ['a', one],
          ['b', one],
        ]),
      });
      const ours$ = reconcile({ kind: 'Service', snapshots$: source }, { select: () => true }).pipe(
        map(({ size }) => String(size)),
      );
      expectObservable(ours$, '  ^----!').toBe('-1--2');
      expectObservable(ours$, '  --^---!').toBe('--1-2');
      expectSubscriptions(source.subscriptions).toBe('^-----!');
    }),
  );
});
