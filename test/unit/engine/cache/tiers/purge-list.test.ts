import { expect } from 'chai';
import fc from 'fast-check';
import { isMeant, type Purge } from '../../../../../src/engine/cache/stores/purge.js';
import { PurgeList } from '../../../../../src/engine/cache/tiers/purge-list.js';
import { storedOf } from '../../../../support/engine/cache-store-contract.js';

describe('PurgeList', () => {
  const uris = ['http://a.test/x/1', 'http://a.test/x/2', 'https://b.test:81/'];
  const response = fc
    .record({
      uri: fc.constantFrom(...uris),
      arrivedAtMs: fc.nat(20),
      tags: fc.subarray(['red', 'green']),
      namespace: fc.constantFrom('shop', 'blog'),
    })
    .map(({ uri, arrivedAtMs, tags, namespace }) => storedOf('', 0, { uri, arrivedAtMs, tags, namespace }));
  const target = fc.constantFrom(
    { by: 'everything' } as const,
    ...uris.map((value) => ({ by: 'uri', value }) as const),
    ...['http://a.test/x', 'http'].map((value) => ({ by: 'prefix', value }) as const),
    ...['A.test', 'b.test:81'].map((value) => ({ by: 'host', value }) as const),
    ...['red', 'green'].map((value) => ({ by: 'tag', value }) as const),
  );
  const purge: fc.Arbitrary<Purge> = fc
    .tuple(fc.nat(20), fc.boolean(), target, fc.constantFrom({}, { namespace: 'shop' }))
    .map(([atMs, isSoft, what, limits]) => ({ atMs, isSoft, ...what, ...limits }));

  it('knows what every single purge means', () => {
    fc.assert(
      fc.property(response, fc.array(purge, { maxLength: 8 }), (stored, purges) => {
        const list = new PurgeList();
        for (const each of purges) list.add(each);
        const meant = purges.filter((each) => isMeant(stored, each));
        const left = list.apply(stored);
        if (meant.some(({ isSoft }) => !isSoft)) expect(left).to.equal(undefined);
        else if (meant.length === 0) expect(left).to.equal(stored);
        else expect(left?.terms.lifetimeMs).to.be.within(0, 20);
      }),
    );
  });

  it('lets nothing come back when there are more purges than it remembers', () => {
    const list = new PurgeList(3);
    for (let i = 1; i <= 5; i++) list.add({ by: 'tag', value: `t${String(i)}`, atMs: i, isSoft: false });
    const tagged = (tag: string, arrivedAtMs: number) =>
      list.apply(storedOf('', 0, { arrivedAtMs, tags: [tag] }));
    for (let i = 1; i <= 5; i++) expect(tagged(`t${String(i)}`, i)).to.equal(undefined);
    expect(tagged('other', 2), 'from the time of what is forgotten').to.equal(undefined);
    expect(tagged('other', 3)).to.not.equal(undefined);
  });
});
