import { expect } from 'chai';
import * as fc from 'fast-check';
import { isMeant, type Purge, scopeTag } from '../../../../../src/engine/cache/stores/purge.js';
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
    ...['^/x/1', 'x/2', '/1$', '[12]', '/y|/x'].map(
      (pattern) => ({ by: 'host', value: 'a.test', pattern }) as const,
    ),
    ...uris.map((value) => ({ by: 'uri', value }) as const),
    ...['http://a.test/x', 'http'].map((value) => ({ by: 'prefix', value }) as const),
    ...['A.test', 'b.test:81'].map((value) => ({ by: 'host', value }) as const),
    ...['red', 'green'].map((value) => ({ by: 'tag', value }) as const),
  );
  const purge: fc.Arbitrary<Purge> = fc
    .tuple(fc.nat(20), fc.boolean(), target, fc.constantFrom({}, { namespace: 'shop' }))
    .map(([atMs, isSoft, what, limits]) => ({ atMs, isSoft, ...what, ...limits }));

  it('knows what every single purge means', async () => {
    await fc.assert(
      fc.property(response, fc.array(purge, { maxLength: 8 }), (stored, purges) => {
        const list = new PurgeList();
        for (const each of purges) list.add(each);
        const meant = purges.filter((each) => isMeant(stored, each));
        const left = list.apply(stored, 20);
        if (meant.some(({ isSoft }) => !isSoft)) expect(left).to.equal(undefined);
        else if (meant.length === 0) expect(left).to.equal(stored);
        else expect(left?.terms.lifetimeMs).to.be.within(0, 20);
      }),
    );
  });

  it('tells patterns apart whose paths are escaped', () => {
    const list = new PurgeList();
    for (let i = 0; i < 2_000; i++)
      list.add({
        by: 'everything',
        pattern: String.raw`^\/blog\/post\-${i}(\?.*)?$`,
        isSoft: false,
        atMs: 9,
      });
    const isKept = (path: string) => list.apply(storedOf(path, 0, { arrivedAtMs: 1 }), 10) !== undefined;
    expect(['blog/post-7?a', 'blog/post-7000'].map(isKept)).to.deep.equal([false, true]);
  });

  it("keeps one namespace's flood of purges from the records of another", () => {
    const list = new PurgeList(3);
    list.add({ by: 'tag', value: 'red', namespace: 'shop', atMs: 1, isSoft: false });
    for (let i = 0; i < 100; i++)
      list.add({ by: 'tag', value: `t${i}`, scope: 'cms/p', atMs: 2, isSoft: false });
    const survives = (...tags: string[]) => list.apply(storedOf('', 0, { tags }), 20) !== undefined;
    expect([survives('t0'), survives('red'), survives('t0', scopeTag('cms/p'))]).to.deep.equal([
      true,
      false,
      false,
    ]);
  });

  it('compares a record with few of 20,000 patterns and prefixes', () => {
    const list = new PurgeList();
    let compared = 0;
    for (let i = 0; i < 20_000; i++)
      list.add({
        ...(i % 2 === 0
          ? { by: 'everything', pattern: `/post-${i}/.*` }
          : { by: 'prefix', value: `http://a.test/post-${i}/` }),
        isSoft: false,
        get atMs() {
          return ++compared;
        },
      });
    compared = 0;
    const survives = (path: string) => list.apply(storedOf(path, 0), 20) !== undefined;
    expect(['post-0/a', 'post-1/a', 'post-x/a'].map(survives)).to.deep.equal([false, false, true]);
    expect(compared).to.be.lessThan(10);
  });

  it('keeps for revalidation only what has a validator, and never serves it stale', () => {
    const list = new PurgeList();
    list.add({ by: 'everything', revalidates: true, atMs: 5, isSoft: false });
    expect(list.apply(storedOf('', 0), 20)).to.equal(undefined);
    expect(list.apply(storedOf('', 0, { etag: '"1"' }), 20)?.terms).to.include({
      lifetimeMs: 5,
      mustRevalidate: true,
    });
  });

  it('lets nothing come back when there are more purges than it remembers', () => {
    const list = new PurgeList(3);
    for (let i = 1; i <= 5; i++) list.add({ by: 'tag', value: `t${String(i)}`, atMs: i, isSoft: false });
    const tagged = (tag: string, arrivedAtMs: number) =>
      list.apply(storedOf('', 0, { arrivedAtMs, tags: [tag] }), 20);
    for (let i = 1; i <= 5; i++) expect(tagged(`t${String(i)}`, i)).to.equal(undefined);
    expect(tagged('other', 2), 'from the time of what is forgotten').to.equal(undefined);
    expect(tagged('other', 3)).to.not.equal(undefined);
  });
});
