import { expect } from 'chai';

import type { KnownFailure } from '../../../../src/operations/diagnostics/backend-failures.js';
import { EndpointStates } from '../../../../src/operations/diagnostics/endpoint-states.js';
import type { Upstream } from '../../../../src/shared/ir/upstream.js';

const PRIMARY: Upstream = {
  key: 'Service/ns/a/80',
  protocol: 'http',
  connectTimeoutMs: 1000,
  endpoints: [1, 2].map((port) => ({ address: '192.0.2.1', port })),
};

function isLostAfter(...kinds: readonly KnownFailure['kind'][]): boolean {
  const failures = kinds.map((kind, index) => ({
    kind,
    detail: '',
    backend: PRIMARY.key,
    endpoint: `192.0.2.1:${index + 1}`,
    atMs: 0,
  }));
  return new EndpointStates(failures, []).isLost(PRIMARY);
}

describe('a backend without recent failovers', () => {
  it('stays lost while all its endpoints are unreachable', () => {
    expect(isLostAfter('connect', 'tls')).to.equal(true);
  });

  it('is not lost while an endpoint accepts connections', () => {
    expect([isLostAfter('connect'), isLostAfter('connect', 'status')]).to.deep.equal([false, false]);
  });
});
