import { expect } from 'chai';

import type { SourceGap } from '../../../../../src/control-plane/apis/source-gaps.js';
import { DEFAULT_CLASS_PARAMETERS } from '../../../../../src/control-plane/graph/nodes/class-parameters.js';
import type { JsonObject } from '../../../../../src/control-plane/kube/client/json.js';
import { createTranslator } from '../../../../../src/control-plane/translation/translate.js';
import { clusterFrom, objectFrom } from '../../../../support/translation/cluster.js';
import { fakeLibraries } from '../../../../support/translation/fake-libraries.js';
import { OUR_CLASS, gatewayManifest, manifest } from '../../../../support/translation/manifests.js';
import { testInput, testSettings } from '../../../../support/translation/settings.js';

const POOL = manifest('AddressPool trickstercache.org/v1alpha1', 'lab', { addresses: ['10.0.0.1-10.0.0.9'] });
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

describe('the pool address of an Ingress class', () => {
  const backend = { service: { name: 'web', port: { number: 80 } } };
  const ingresses = [
    manifest('IngressClass networking.k8s.io/v1', 'web', { controller: testSettings().controllerName }),
    manifest('Ingress networking.k8s.io/v1', 'shop/web', {
      ingressClassName: 'web',
      defaultBackend: backend,
    }),
  ];
  /** The record that a new replica plans. */
  const start = (hostRecord: string, ...gateways: readonly JsonObject[]): string => {
    const defaults = { ...DEFAULT_CLASS_PARAMETERS, addressing: 'pool' } as const;
    const translate = createTranslator(testSettings({ defaults, recordsAddresses: true }), fakeLibraries());
    const objects = [OUR_CLASS, POOL, ...ingresses, ...gateways].map((one) => objectFrom(one, 'tolerant'));
    return translate({ ...testInput(clusterFrom(objects)), hostRecord }).planHostRecord!();
  };

  it('survives a restart, although a lower one has become free', () => {
    const record = start('', at(OLDER, '10.0.0.1'));
    expect(record).to.match(/^address \S+ 10.0.0.2$/m);
    expect(start(record)).to.match(/^address \S+ 10.0.0.2$/m);
    expect(start('')).to.match(/^address \S+ 10.0.0.1$/m);
  });
});
