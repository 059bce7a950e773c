import { expect } from 'chai';

import { ingressSecrets } from '../../../../src/control-plane/secrets/named-secrets.js';
import type { PlannedStatus } from '../../../../src/control-plane/planning/status-plan.js';
import * as k8s from '../../../support/manifests.js';
import { clusterFrom, objectFrom } from '../../../support/translation/cluster.js';

function ingress(name: string, annotations: object) {
  const spec = {
    tls: [{ hosts: ['a.test'], secretName: `${name}-tls` }],
    defaultBackend: { service: { name: 'web', port: { number: 80 } } },
  };
  return objectFrom(k8s.manifest('Ingress', `shop/${name}`, spec, { annotations }), 'strict');
}

describe('ingressSecrets', () => {
  it('has what Ingresses that are served  name', () => {
    const nginx = 'nginx.ingress.kubernetes.io/';
    const cluster = clusterFrom([
      ingress('ours', {
        [`${nginx}auth-tls-secret`]: 'shop/ca',
        [`${nginx}auth-secret`]: 'users',
        [`${nginx}proxy-ssl-secret`]: 'other/backends',
      }),
      ingress('theirs', { [`${nginx}auth-secret`]: 'staff' }),
    ]);
    const status: PlannedStatus = {
      object: {
        kind: 'Ingress',
        namespace: 'shop',
        name: 'ours',
        uid: '',
      },
      generation: 0,
      status: { shape: 'ingress', addresses: [], conditions: [] },
    };
    expect(ingressSecrets({ cluster, statuses: [status] })).to.have.members([
      'shop/ours-tls',
      'shop/users',
      'shop/ca',
      'other/backends',
    ]);
  });
});
