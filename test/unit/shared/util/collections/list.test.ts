import { expect } from 'chai';
import * as fc from 'fast-check';
import { updateSorted, updateSortedArray } from '../../../../../src/shared/util/collections/update-sorted.js';
import { listDifference } from '../../../../../src/shared/util/collections/differences.js';
import { chunksIn, joinLists, spliceList, toList } from '../../../../../src/shared/util/collections/list.js';

const numbers = (length: number): number[] => Array.from({ length }, (_, index) => index);
const isOdd = (element: number): boolean => element % 2 === 1;

describe('a long list', () => {
  it('is what an array would be after runs of splices, and tells in what it differs', async () => {
    const run = fc.record({
      at: fc.nat(),
      count: fc.nat(300),
      removed: fc.constantFrom(0, 1),
      adds: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.nat(900), fc.array(run, { maxLength: 5 }), (length, runs) => {
        const [first, array] = [toList(numbers(length)), numbers(length)];
        let [list, next] = [first, length];
        for (const { at, count, removed, adds } of runs) {
          const position = at % (array.length + 1);
          for (let i = 0; i < count && position + removed <= array.length; i++) {
            const added = adds ? [next++] : [];
            array.splice(position, removed, ...added);
            list = spliceList(list, position, removed, ...added);
          }
        }
        expect(JSON.stringify(list)).to.equal(JSON.stringify(array));
        expect(numbers(list.length + 1).map((position) => list.at(position))).to.deep.equal([
          ...array,
          undefined,
        ]);
        expect([
          list.at(-1),
          list.find(isOdd),
          list.some(isOdd),
          list.filter(isOdd),
          list.map(String),
          list.flatMap((one) => [one]),
        ]).to.deep.equal([
          array.at(-1),
          array.find(isOdd),
          array.some(isOdd),
          array.filter(isOdd),
          array.map(String),
          array,
        ]);
        expect(joinLists([[-1], [], first, list]).at(1 + length)).to.equal(array[0]);
        expect(listDifference(first, list)).to.deep.equal({
          removed: numbers(length).filter((one) => !array.includes(one)),
          added: array.filter((one) => one >= length),
        });
      }),
    );
  });

  it('shares all chunks but one with its next version', () => {
    const before = toList(numbers(40_000).map(String).sort());
    const known = new Set(chunksIn(before));
    const after = updateSorted(before, [['5a', '5a']], String);
    expect(
      chunksIn(after)
        .filter((chunk) => !known.has(chunk))
        .map(({ length }) => length),
    ).to.deep.equal([129]);
  });

  it('stays an array where it has to', () => {
    const before = numbers(1_000).map(String).sort();
    expect(structuredClone(updateSortedArray(before, [['a', 'a']], String))).to.deep.equal([...before, 'a']);
  });
});
