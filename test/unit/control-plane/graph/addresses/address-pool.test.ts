import { expect } from 'chai';

import type { SourceGap } from '../../../../../src/control-plane/apis/source-gaps.js';
import { DEFAULT_CLASS_PARAMETERS } from '../../../../../src/control-plane/graph/nodes/class-parameters.js';
import type { JsonObject } from '../../../../../src/control-plane/kube/client/json.js';
import { createTranslator } from '../../../../../src/control-plane/translation/translate.js';
import * as k8s from '../../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../../support/translation/fake-libraries.js';
import { OUR_CLASS, gatewayManifest } from '../../../../support/translation/manifests.js';
import { testInput, testSettings } from '../../../../support/translation/settings.js';

const POOL = k8s.addressPool('lab', ['10.0.0.1-10.0.0.9']);
const [OLDER, NEWER] = [gatewayManifest('shop/older'), gatewayManifest('shop/newer')];
const at = (gateway: JsonObject, value: string) => ({ ...gateway, status: { addresses: [{ value }] } });

/** One replica. Each pass returns, by Gateway, its planned address and whether it is bound. */
function replica(
  gaps: readonly SourceGap[] = [],
): (...gateways: readonly JsonObject[]) => Record<string, string> {
  const defaults = { ...DEFAULT_CLASS_PARAMETERS, addressing: 'pool' } as const;
  const translate = createTranslator(testSettings({ defaults, recordsAddresses: true }), fakeLibraries());
  return (...gateways) => {
    const cluster = clusterFrom([OUR_CLASS, POOL, ...gateways].map((one) => objectFrom(one, 'tolerant')));
    const entries = translate(testInput({ ...cluster, gaps })).statuses.flatMap(({ object, status }) => {
      if (status.shape !== 'gateway') return [];
      const state = status.listeners[0]?.sockets.length === 1 ? 'bound' : 'waits';
      return [[object.name, `${status.addresses[0]?.value ?? ''} ${state}`] as const];
    });
    return Object.fromEntries(entries);
  };
}

describe('pool addresses in a cluster', () => {
  it('depend on the objects alone in standalone mode', () => {
    const defaults = { ...DEFAULT_CLASS_PARAMETERS, addressing: 'pool' } as const;
    const start = () =>
      createTranslator(testSettings({ defaults, reassignsAddresses: true }), fakeLibraries());
    const inputOf = (...gateways: readonly JsonObject[]) =>
      testInput(clusterFrom([OUR_CLASS, POOL, ...gateways].map((one) => objectFrom(one, 'tolerant'))));
    const [running, both] = [start(), inputOf(OLDER, NEWER)];
    running(inputOf(NEWER));
    expect([...running(both).statuses]).to.deep.equal([...start()(both).statuses]);
  });

  it("follow the leader's status, although a replica saw the Gateways in another order", () => {
    const pass = replica();
    pass();
    expect(pass(NEWER)).to.deep.equal({ newer: '10.0.0.1 waits' });
    expect(pass(NEWER, OLDER)).to.deep.equal({ newer: '10.0.0.1 waits', older: '10.0.0.2 waits' });
    expect(pass(NEWER, at(OLDER, '10.0.0.1'))).to.deep.equal({
      newer: '10.0.0.2 waits',
      older: '10.0.0.1 bound',
    });
    const recorded = [at(NEWER, '10.0.0.2'), at(OLDER, '10.0.0.1')];
    expect(pass(...recorded)).to.deep.equal({ newer: '10.0.0.2 bound', older: '10.0.0.1 bound' });
    expect(replica()(...recorded)).to.deep.equal(pass(...recorded));
  });

  it('are not bound while two statuses have the same one, and the newer Gateway moves', () => {
    expect(replica()(at(NEWER, '10.0.0.1'), at(OLDER, '10.0.0.1'))).to.deep.equal({
      newer: '10.0.0.2 bound',
      older: '10.0.0.1 waits',
    });
  });

  it('are kept but not assigned while a namespace cannot be read', () => {
    const pass = replica([{ kind: 'Gateway', namespace: 'third', state: 'unreadable', blocksChanges: true }]);
    const fixed = gatewayManifest('shop/fixed', { addresses: [{ value: '10.0.0.1' }] });
    expect(pass(at(OLDER, '10.0.0.2'), NEWER, fixed)).to.deep.equal({
      older: '10.0.0.2 bound',
      newer: ' waits',
      fixed: ' waits',
    });
  });

  it('stay with a Gateway while it is refused', () => {
    const invalid = gatewayManifest('shop/older', {
      infrastructure: { parametersRef: { group: 'example.com', kind: 'Unknown', name: 'typo' } },
    });
    const pass = replica();
    expect(pass(at(invalid, '10.0.0.1'), NEWER)).to.deep.equal({
      older: '10.0.0.1 waits',
      newer: '10.0.0.2 bound',
    });
    expect(replica()(invalid)).to.deep.equal({ older: ' waits' });
  });

  it('are bound without a status at the start, or if the Gateway requests one', () => {
    const pass = replica();
    expect(pass(OLDER)).to.deep.equal({ older: '10.0.0.1 bound' });
    const fixed = gatewayManifest('shop/fixed', { addresses: [{ value: '10.0.0.5' }] });
    expect(pass(OLDER, fixed)).to.include({ fixed: '10.0.0.5 bound' });
  });
});

describe('the record of pool addresses', () => {
  const { controllerName } = testSettings();
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const INGRESS_CLASS = k8s.ingressClass('web', controllerName);
  const INGRESS = k8s.dated('Ingress', 'shop/web', {
    ingressClassName: 'web',
    defaultBackend: backend,
  });
  const OTHER = gatewayManifest('shop/other');
  /** The record that a new replica plans. */
  const start = (hostRecord: string, ...objects: readonly JsonObject[]): string => {
    const defaults = { ...DEFAULT_CLASS_PARAMETERS, addressing: 'pool' } as const;
    const translate = createTranslator(testSettings({ defaults, recordsAddresses: true }), fakeLibraries());
    const cluster = clusterFrom([OUR_CLASS, ...objects].map((one) => objectFrom(one, 'tolerant')));
    return translate({ ...testInput(cluster), hostRecord }).planHostRecord!();
  };
  const addressesIn = (record: string) =>
    [...record.matchAll(/^address \S+?(\w+) 10.0.0.(\d)$/gm)].map(([, name, last]) => `${name} ${last}`);

  it("keeps an Ingress class's address after a restart, although a lower one has become free", () => {
    const record = start('', POOL, INGRESS_CLASS, INGRESS, at(OLDER, '10.0.0.1'));
    expect(addressesIn(record)).to.deep.equal(['web 2', 'older 1']);
    expect(addressesIn(start(record, POOL, INGRESS_CLASS, INGRESS))).to.deep.equal(['web 2']);
  });

  it('reserves it until the class is deleted', () => {
    const record = start('', POOL, INGRESS_CLASS, INGRESS);
    expect(addressesIn(start(record, POOL, INGRESS_CLASS, OTHER))).to.deep.equal(['web 1', 'other 2']);
    expect(addressesIn(start(record, POOL, OTHER))).to.deep.equal(['other 1']);
  });

  it('keeps addresses while their pool is missing', () => {
    const record = start(start('', POOL, at(OLDER, '10.0.0.5')), OLDER);
    expect(addressesIn(start(record, POOL, OLDER))).to.deep.equal(['older 5']);
  });

  for (const [what, spec] of [
    ['its class is missing', { gatewayClassName: 'missing' }],
    ['it asks for an unsupported address', { addresses: [{ type: 'NamedAddress', value: 'x' }] }],
  ] as const)
    it(`reserves a Gateway's address while ${what}`, () => {
      const record = start(start('', POOL, OLDER), POOL, gatewayManifest('shop/older', spec), OTHER);
      expect(addressesIn(record)).to.deep.equal(['older 1', 'other 2']);
    });

  it('lets two Gateways exchange their addresses', () => {
    const asking = (name: string, value: string) => gatewayManifest(name, { addresses: [{ value }] });
    const record = start('', POOL, at(OLDER, '10.0.0.1'), at(NEWER, '10.0.0.2'));
    const next = start(record, POOL, asking('shop/older', '10.0.0.2'), asking('shop/newer', '10.0.0.1'));
    expect(addressesIn(next)).to.deep.equal(['newer 1', 'older 2']);
  });
});
