import { expect } from 'chai';
import * as fc from 'fast-check';

import { renew, type Tables } from '../../../../../src/control-plane/graph/memory/lookup.js';
import { Memo, GenerationCache } from '../../../../../src/control-plane/graph/memory/memo.js';

describe('Memo', () => {
  it('computes again only for other inputs', () => {
    const memo = new Memo<{ readonly n: number }>();
    const input = {};
    let runs = 0;
    const compute = () => ({ n: ++runs });
    const first = memo.get('a', [input], compute);
    memo.endGeneration();
    expect(memo.get('a', [input], compute)).to.equal(first);
    expect(memo.get('a', [{}], compute)).to.deep.equal({ n: 2 });
    expect(memo.get('a', [{}, 1], compute)).to.deep.equal({ n: 3 });
  });
});

describe('GenerationCache', () => {
  it('finds what a map would, in whatever order it is queried', async () => {
    const key = fc.constantFrom('a', 'b', 'c', 'd');
    const step = fc.record({ key, isSet: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(fc.array(step, { maxLength: 8 }), { maxLength: 6 }), (passes) => {
        const cache = new GenerationCache<object>();
        let model = new Map<string, object>();
        for (const steps of passes) {
          const requests = new Map<string, object>();
          for (const { key, isSet } of steps) {
            const known = cache.find(key);
            expect(known).to.equal(model.get(key));
            const entry = isSet ? {} : known;
            if (!entry) continue;
            if (isSet) cache.set(key, entry);
            model.set(key, entry);
            requests.set(key, entry);
          }
          cache.endGeneration();
          model = requests;
        }
      }),
    );
  });
});

describe('renew', () => {
  interface Rows {
    readonly services: { readonly port: number };
  }
  const tables = (port: number | undefined): Tables<Rows> => ({
    services: new Map(port === undefined ? [] : [['a', { port }]]),
  });
  const compute = (lookup: { find: (table: 'services', key: string) => { port: number } | undefined }) => ({
    port: lookup.find('services', 'a')?.port ?? 0,
  });

  it('knows what a result was made from', () => {
    const same = tables(1);
    const first = renew<Rows, { port: number }>(undefined, ['x'], same, compute);
    expect(renew(first, ['x'], same, compute)).to.equal(first);
    expect(renew(first, ['y'], same, compute)).not.to.equal(first);
    expect(renew(first, ['x'], tables(2), compute).result).to.deep.equal({ port: 2 });
  });

  it('also when what it requested was not there', () => {
    const first = renew<Rows, { port: number }>(undefined, [], tables(undefined), compute);
    expect(renew(first, [], tables(undefined), compute)).to.equal(first);
    expect(renew(first, [], tables(3), compute).result).to.deep.equal({ port: 3 });
  });
});
