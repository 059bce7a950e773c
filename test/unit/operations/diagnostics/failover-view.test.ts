import { expect } from 'chai';

import type { KnownFailure } from '../../../../src/operations/diagnostics/backend-failures.js';
import { EndpointStates } from '../../../../src/operations/diagnostics/endpoint-states.js';
import { distributionOf, servingBackendsOf } from '../../../../src/operations/diagnostics/failover-view.js';
import type { Upstream } from '../../../../src/shared/ir/upstream.js';

const FAILED_AT_MS = 1_000_000;
const keyOf = (name: string): string => `Service/shop/${name}/80`;

interface Outage {
  /** The failure of each of the two endpoints of a Service. */
  readonly kinds: Readonly<Record<string, readonly KnownFailure['kind'][]>>;
  readonly ageMs?: number;
  readonly empty?: string;
  readonly replaced?: readonly string[];
  readonly weights?: Readonly<Record<string, number>>;
}

/** The last backend is the standby. */
function situationOf({ kinds, ageMs = 0, empty, replaced = [], weights = { a: 1, s: 0 } }: Outage) {
  const upstreams = Object.keys(weights).map((name): Upstream => ({
    key: keyOf(name),
    protocol: 'http',
    connectTimeoutMs: 1000,
    endpoints: name === empty ? [] : [0, 1].map((port) => ({ address: '192.0.2.1', port })),
  }));
  const failures = Object.entries(kinds).flatMap(([name, ofEndpoints]) =>
    ofEndpoints.map((kind, port) => ({
      kind,
      detail: '',
      backend: keyOf(name),
      endpoint: `192.0.2.1:${port}`,
      atMs: FAILED_AT_MS,
    })),
  );
  const backends = Object.entries(weights).map(([name, weight]) => ({
    upstream: keyOf(name),
    weight,
    filters: [],
  }));
  return {
    rule: { backends, failover: { standbys: [backends.length - 1] } },
    upstreams: new Map(upstreams.map((upstream) => [upstream.key, upstream])),
    states: new EndpointStates({
      failures,
      impaired: [],
      replaced: new Set(replaced.map(keyOf)),
      nowMs: FAILED_AT_MS + ageMs,
    }),
  };
}

const sharesOf = (outage: Outage, method?: string) => distributionOf(situationOf(outage), method).shares;

describe('the view of a rule with failover', () => {
  it('replaces a backend only if none of its endpoints accepts connections', () => {
    expect(sharesOf({ kinds: { a: ['connect', 'tls'] } })).to.deep.equal([0, 1]);
    expect(sharesOf({ kinds: { a: ['connect'] } })).to.deep.equal([1, 0]);
    expect(sharesOf({ kinds: { a: ['connect', 'status'] } })).to.deep.equal([1, 0]);
  });

  it('divides a lost share by weight', () => {
    const weights = { a: 4, b: 3, c: 1, s: 0 };
    expect(sharesOf({ kinds: {}, empty: 'a', weights })).to.deep.equal([0, 0.75, 0.25, 0]);
  });

  it('shows a failing standby if nothing else has an endpoint', () => {
    expect(sharesOf({ kinds: { s: ['connect', 'connect'] }, empty: 'a' })).to.deep.equal([0, 1]);
  });

  it('keeps writes on a backend that closes connections, but not on one that times out', () => {
    const dropping = { kinds: { a: ['early', 'early'] }, replaced: ['a'] } as const;
    expect([sharesOf(dropping, 'GET'), sharesOf(dropping, 'POST')]).to.deep.equal([
      [0, 1],
      [1, 0],
    ]);
    expect(sharesOf({ kinds: { a: ['timeout', 'timeout'] }, replaced: ['a'] }, 'POST')).to.deep.equal([0, 1]);
  });

  it('dates a failure that no request has confirmed, and blames no route for it', () => {
    const situation = situationOf({ kinds: { a: ['connect', 'connect'] }, ageMs: 70_000 });
    expect(distributionOf(situation)).to.deep.equal({
      shares: [1, 0],
      failover:
        'Failed over from Service shop/a:80 to Service shop/s:80. The next request tries Service shop/a:80 again.',
      failoverAtMs: FAILED_AT_MS,
      replaced: [situation.rule.backends[0]],
    });
    expect(servingBackendsOf(situation).map(({ upstream }) => upstream)).not.to.include(keyOf('a'));
  });
});
