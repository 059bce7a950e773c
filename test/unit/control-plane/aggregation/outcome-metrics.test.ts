import { X509Certificate } from 'node:crypto';

import { expect } from 'chai';
import { Registry } from 'prom-client';

import type { PassOutcome } from '../../../../src/control-plane/aggregation/control-pass.js';
import { registerOutcome } from '../../../../src/control-plane/aggregation/outcome-metrics.js';
import type { Condition } from '../../../../src/control-plane/apis/meta.js';
import { EMPTY_CONFIGURATION } from '../../../../src/shared/ir/proxy-configuration.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import { SecretBytes } from '../../../../src/shared/util/secret-bytes.js';
import { selfSigned } from '../../../support/certificates.js';

const condition = (type: string, status: 'True' | 'False'): Condition => ({
  type,
  status,
  reason: 'Reason',
  message: '',
});

const listener = (name: string, status: 'True' | 'False') => ({
  name,
  supportedKinds: [],
  attachedRoutes: 0,
  conditions: [condition('Programmed', status), condition('Conflicted', 'False')],
  sockets: [],
});

const object = (kind: 'Gateway' | 'HTTPRoute', name: string) => ({
  kind,
  namespace: 'shop',
  name,
  uid: name,
});

const STATUSES: readonly PlannedStatus[] = [
  {
    object: object('Gateway', 'gw'),
    generation: 1,
    status: {
      shape: 'gateway',
      conditions: [condition('Programmed', 'True')],
      addresses: [],
      listeners: [listener('http', 'True'), listener('https', 'False'), listener('more', 'True')],
    },
  },
  ...(['True', 'False'] as const).map((status, index) => ({
    object: object('HTTPRoute', `route-${String(index)}`),
    generation: 1,
    status: {
      shape: 'route' as const,
      parents: [
        {
          parentRef: { group: '', kind: 'Gateway', name: 'gw' },
          controllerName: 'ours',
          conditions: [condition('Accepted', 'True'), condition('ResolvedRefs', status)],
        },
      ],
    },
  })),
];

describe('registerOutcome', () => {
  it('reports how many objects are in order, and when certificates expire', async () => {
    const { certificate: chain, privateKey } = selfSigned(['a.test']);
    const certificates = [
      { key: 'Secret/shop/tls', chain, privateKey: new SecretBytes(privateKey) },
      { key: 'Secret/shop/broken', chain: 'no PEM', privateKey: new SecretBytes('') },
    ];
    let outcome: Pick<PassOutcome, 'configuration' | 'statuses'> | undefined;
    const registry = new Registry();
    registerOutcome(registry, () => outcome);
    const lines = async (): Promise<readonly string[]> =>
      (await registry.metrics()).split('\n').filter((line) => line !== '' && !line.startsWith('#'));
    expect(await lines(), 'before the first pass').to.deep.equal([]);

    outcome = { configuration: { ...EMPTY_CONFIGURATION, certificates }, statuses: STATUSES };
    const expiration = new X509Certificate(chain).validToDate.getTime() / 1000;
    expect(await lines()).to.deep.equal([
      'trickster_kgw_objects{kind="Gateway",state="ok"} 1',
      'trickster_kgw_objects{kind="Listener",state="ok"} 2',
      'trickster_kgw_objects{kind="Listener",state="bad"} 1',
      'trickster_kgw_objects{kind="HTTPRoute",state="ok"} 1',
      'trickster_kgw_objects{kind="HTTPRoute",state="bad"} 1',
      `trickster_tls_certificate_expiration_time_seconds{certificate="shop/tls"} ${String(expiration)}`,
    ]);

    outcome = { configuration: EMPTY_CONFIGURATION, statuses: [] };
    expect(await lines(), 'what is gone').to.deep.equal([]);
  });
});
