import { expect } from 'chai';
import * as fc from 'fast-check';

import { BackendFailover } from '../../../../../src/engine/backends/upstream/backend-failover.js';
import { WeightedBackends } from '../../../../../src/engine/backends/upstream/weighted-backends.js';

interface Backend {
  readonly weight: number;
  readonly state: 'usable' | 'lost' | 'closed' | 'missing';
  readonly returningShare?: number;
}

function failoverOf(backends: readonly Backend[], standbys: readonly number[]): BackendFailover<Backend> {
  const keys = backends.map((_, index) => `Service/shop/s${index}/80`);
  return new BackendFailover(backends, { standbys }, keys, (backend) =>
    backend.state === 'missing'
      ? undefined
      : {
          key: '',
          isClosed: backend.state === 'closed',
          isUsable: () => backend.state === 'usable',
          returningShare: () => backend.returningShare ?? 1,
        },
  );
}

const rules = fc
  .array(
    fc.record({
      weight: fc.constantFrom(0, 0, 1, 2, 3),
      state: fc.constantFrom<Backend['state']>('usable', 'usable', 'lost', 'lost', 'closed', 'missing'),
    }),
    { minLength: 2, maxLength: 6 },
  )
  .chain((backends) => {
    const idle = backends.flatMap(({ weight }, index) => (weight === 0 ? index : []));
    return fc.tuple(fc.constant(backends), fc.shuffledSubarray(idle));
  });

const weightOf = (backends: readonly Backend[]): number => backends.reduce((sum, one) => sum + one.weight, 0);

describe('BackendFailover', () => {
  it('gives every backend exactly the share that the rule in the manual describes', async () => {
    await fc.assert(
      fc.property(rules, ([backends, standbys]) => {
        const usable = weightOf(backends.filter(({ state }) => state === 'usable'));
        const lost = weightOf(backends.filter(({ state }) => state === 'lost'));
        const standby = usable > 0 ? undefined : standbys.find((at) => backends[at]?.state === 'usable');
        const rounds = Math.max(usable, 1);
        const expected = backends.map(({ weight, state }, index) => {
          if (index === standby) return lost;
          if (state === 'lost') return usable > 0 || standby !== undefined ? 0 : weight;
          return weight * rounds + (state === 'usable' ? lost * weight : 0);
        });
        const [failover, rotation] = [failoverOf(backends, standbys), new WeightedBackends(backends)];
        const chosen = Array.from({ length: weightOf(backends) * rounds }, () => {
          const own = rotation.next()!;
          return failover.choose(own, { key: undefined, isWrite: false, failed: [] }) ?? own;
        });
        expect(backends.map((one) => chosen.filter((other) => other === one).length)).to.deep.equal(expected);
      }),
    );
  });

  it('returns each key once during slow start, and keeps it there', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: -(2 ** 31), max: 2 ** 32 }), (key) => {
        const places = [0.1, 0.3, 0.5, 0.7, 0.9, 1].map((returningShare) => {
          const own: Backend = { weight: 1, state: 'usable', returningShare };
          const failover = failoverOf([own, { weight: 0, state: 'usable' }], [1]);
          return failover.choose(own, { key, isWrite: false, failed: [] }) === own ? 'o' : 's';
        });
        expect(places.join('')).to.match(/^s*o+$/);
      }),
    );
  });
});
