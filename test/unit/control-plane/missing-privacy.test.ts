import { expect } from 'chai';

import { findMissingPrivacy } from '../../../src/control-plane/graph/addresses/address-scope.js';

const POOL = { 'metallb.io/address-pool': 'internal' };
const RANGES = { 'service.beta.kubernetes.io/load-balancer-source-ranges': '10.0.0.0/8' };

function missingFrom(actual: object): string | undefined {
  const annotations = { ...POOL, ...RANGES };
  const spec = { type: 'LoadBalancer' };
  const inputs = [
    { infrastructure: { annotations }, clusterAddresses: [] },
    { annotations, spec },
    { metadata: { annotations: actual }, spec },
  ];
  return findMissingPrivacy(...(inputs as Parameters<typeof findMissingPrivacy>));
}

describe('findMissingPrivacy', () => {
  it('keeps serving a private Gateway that gains source ranges', () => {
    expect(missingFrom(POOL)).to.equal(undefined);
  });

  it('waits for the private address pool', () => {
    for (const actual of [{}, RANGES]) expect(missingFrom(actual)).to.include('address-pool');
  });
});
