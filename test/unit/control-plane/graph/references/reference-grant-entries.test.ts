import { expect } from 'chai';

import type { ReferenceGrant } from '../../../../../src/control-plane/apis/gateway/reference-grant.js';
import { isPermitted } from '../../../../../src/control-plane/graph/references/reference-grant.js';
import { objectFrom } from '../../../../support/translation/cluster.js';

describe('the entries of a ReferenceGrant', () => {
  const route = { group: 'gateway.networking.k8s.io', kind: 'HTTPRoute', namespace: 'team-a' };
  const service = { group: '', kind: 'Service', namespace: 'team-b', name: 'web' };
  const grant = objectFrom({
    kind: 'ReferenceGrant',
    metadata: { name: 'grant', namespace: 'team-b' },
    spec: {
      from: [{ ...route, namespace: 'team-c' }, route],
      to: ['Secret', 'Service'].map((kind) => ({ group: '', kind })),
    },
  }) as ReferenceGrant;

  it('are alternatives', () => {
    expect(isPermitted(route, service, [grant])).to.equal(true);
  });

  it('permit nothing if one has an unknown field, which may be a restriction', () => {
    const newer = { ...grant, unsupportedFields: ['spec.to[1].selector'] };
    expect(isPermitted(route, service, [newer])).to.equal(false);
  });
});
