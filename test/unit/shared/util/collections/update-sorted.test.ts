import { expect } from 'chai';
import * as fc from 'fast-check';

import { updateSorted } from '../../../../../src/shared/util/collections/update-sorted.js';
import { listDifference } from '../../../../../src/shared/util/collections/differences.js';
import type { List } from '../../../../../src/shared/util/collections/list.js';

interface Element {
  readonly key: string;
}

const key = fc.integer({ min: 0, max: 150 }).map((number) => `k${String(number)}`);
const keyOf = (element: Element): string => element.key;
/** Enough of them for both ways in which it is done. */
const changes = fc.array(fc.tuple(key, fc.boolean()), { maxLength: 120 });

describe('amendSorted', () => {
  it('gives what sorting anew gives, and others are told what differs', async () => {
    await fc.assert(
      fc.property(fc.array(changes, { maxLength: 6 }), (passes) => {
        let list: List<Element> = [];
        const all = new Map<string, Element>();
        for (const pass of passes) {
          const edits = new Map(pass.map(([name, isThere]) => [name, isThere ? { key: name } : undefined]));
          for (const [name, element] of edits) {
            if (element) all.set(name, element);
            else all.delete(name);
          }
          const before = list;
          list = updateSorted(before, edits, keyOf);
          expect(list).to.deep.equal([...all.values()].sort((a, b) => (a.key < b.key ? -1 : 1)));
          const { removed, added } = listDifference(before, list);
          expect(removed).to.have.members(before.filter((element) => ![...list].includes(element)));
          expect(added).to.have.members(list.filter((element) => ![...before].includes(element)));
        }
      }),
    );
  });
});
