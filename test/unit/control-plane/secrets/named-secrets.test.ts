import { expect } from 'chai';

import { NamedSecrets } from '../../../../src/control-plane/secrets/named-secrets.js';
import * as k8s from '../../../support/manifests.js';
import { planned } from '../../../support/status/plans.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

const SHOP = { name: 'shop', namespace: 'ns' };
const SERVED = [
  planned({ shape: 'ingress', addresses: [], conditions: [] }, 1, { kind: 'Ingress', ...SHOP }),
];

function clusterNaming(secretName: string) {
  return clusterFrom([
    objectFrom(k8s.manifest('Ingress', 'ns/shop', { tls: [{ secretName }], rules: [{ host: 'a.test' }] })),
  ]);
}

describe('NamedSecrets', () => {
  it('follows which Ingresses are served, what they name, and the configuration file', () => {
    const named = new NamedSecrets();
    const cluster = clusterNaming('one');
    expect([...named.of({ cluster, statuses: [] }, 'ours', [])]).to.deep.equal([]);
    const first = named.of({ cluster, statuses: SERVED }, 'ours', []);
    expect([...first]).to.deep.equal(['ns/one']);
    expect(named.of({ cluster: clusterNaming('one'), statuses: SERVED }, 'ours', [])).to.equal(first);
    const changed = { cluster: clusterNaming('two'), statuses: SERVED };
    expect([...named.of(changed, 'ours', [])]).to.deep.equal(['ns/two']);
    expect([...named.of(changed, 'ours', ['ns/usual'])]).to.have.members(['ns/two', 'ns/usual']);
  });
});
