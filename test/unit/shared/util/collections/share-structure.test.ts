import { expect } from 'chai';
import * as fc from 'fast-check';

import { shareStructure } from '../../../../../src/shared/util/collections/share-structure.js';

describe('shareStructure', () => {
  it('gives the previous value when nothing changed, whatever the order of keys', () => {
    const previous = { a: [1, { b: 'x' }], c: null };
    expect(shareStructure(previous, { c: null, a: [1, { b: 'x' }] })).to.equal(previous);
  });

  it('keeps the parts that did not change', () => {
    const previous = { rules: [{ name: 'a' }, { name: 'b' }], hostnames: ['x'] };
    const next = shareStructure(previous, { rules: [{ name: 'a' }, { name: 'c' }], hostnames: ['x'] });
    expect(next).to.not.equal(previous);
    expect(next.rules[0]).to.equal(previous.rules[0]);
    expect(next.hostnames).to.equal(previous.hostnames);
  });

  it('always equals the next value, and is the previous one exactly when both are equal', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), fc.jsonValue({ maxDepth: 4 }), (previous, next) => {
        expect(shareStructure<unknown>(previous, next)).to.deep.equal(next);
        const copy: unknown = structuredClone(previous);
        expect(shareStructure<unknown>(previous, copy)).to.equal(previous);
      }),
      {
        examples: [
          [{}, JSON.parse('{"__proto__":null}') as fc.JsonValue],
          [{ a: 1, b: 2 }, { a: 1 }],
        ],
      },
    );
  });

  it('keeps what only moved, and gives nothing of it to what replaced it', () => {
    const [a, b] = [
      { key: 'a', routes: ['r'] },
      { key: 'b', routes: ['r'] },
    ];
    const added = { key: 'c', routes: ['r'] };
    const kept = shareStructure([a, b], [added, a, b]);
    expect(kept[0]).to.equal(added);
    expect(kept[1]).to.equal(a);
    expect(kept[2]).to.equal(b);
  });

  it('knows only names of the objects themselves', () => {
    const named = JSON.parse('{"__proto__": {"a": 1}, "toString": "x"}') as object;
    const kept = shareStructure<object>({ e: 1, f: 2 }, named);
    expect(Object.entries(kept)).to.deep.equal(Object.entries(named));
    expect(Object.getPrototypeOf(kept)).to.equal(Object.prototype);
    const again = structuredClone(named);
    expect(Object.keys(again)).to.deep.equal(Object.keys(named));
    expect(shareStructure<object>(kept, again)).to.equal(kept);
  });

  it('tells a name without a value from another one', () => {
    const after = { b: undefined };
    expect(Object.keys(shareStructure<object>({ a: undefined }, after))).to.deep.equal(['b']);
  });

  it('does not look into instances', () => {
    const after = new Map([['a', 1]]);
    expect(shareStructure<unknown>(new Map([['a', 1]]), after)).to.equal(after);
  });
});
