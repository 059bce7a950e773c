import { expect } from 'chai';
import * as fc from 'fast-check';

import { changedKeys } from '../../../../../src/shared/util/collections/differences.js';
import { updateMap } from '../../../../../src/shared/util/collections/versioned-map.js';

const VALUES = Array.from({ length: 4 }, (_, index) => ({ index }));
/** Enough keys to outgrow a bucket. */
const key = fc.integer({ min: 0, max: 300 }).map((number) => `namespace/name-${String(number)}`);
const change = fc.tuple(key, fc.constantFrom(undefined, ...VALUES));
const versions = fc.array(fc.array(change, { maxLength: 200 }), { maxLength: 8 });

function applied(
  map: ReadonlyMap<string, object>,
  changes: readonly (readonly [string, object | undefined])[],
) {
  const changed = new Map(map);
  for (const [name, value] of changes) {
    if (value) changed.set(name, value);
    else changed.delete(name);
  }
  return changed;
}

/** How often the work reads or writes an element of any map. */
function countAccesses(work: () => void): number {
  const originals = Object.getOwnPropertyDescriptors(Map.prototype);
  let count = 0;
  for (const name of ['get', 'set'] as const) {
    const value = new Proxy(originals[name].value!, {
      apply: (method, map, values): unknown => {
        count++;
        return Reflect.apply(method, map, values);
      },
    });
    Object.defineProperty(Map.prototype, name, { value });
  }
  try {
    work();
    return count;
  } finally {
    Object.defineProperties(Map.prototype, { get: originals.get, set: originals.set });
  }
}

describe('VersionedMap', () => {
  it('holds what a plain map would after any changes, and leaves earlier versions alone', async () => {
    await fc.assert(
      fc.property(versions, (all) => {
        let plain: ReadonlyMap<string, object> = new Map();
        let versioned = plain;
        const earlier: (readonly [ReadonlyMap<string, object>, ReadonlyMap<string, object>])[] = [];
        for (const changes of all) {
          plain = applied(plain, changes);
          versioned = updateMap(versioned, changes);
          earlier.push([plain, versioned]);
        }
        for (const [expected, actual] of earlier) {
          expect(new Map(actual)).to.deep.equal(expected);
          expect([actual.size, new Set(actual.keys()).size, [...actual.values()].length]).to.deep.equal(
            Array.from({ length: 3 }, () => expected.size),
          );
          for (const [name, value] of expected)
            expect([actual.get(name), actual.has(name)]).to.deep.equal([value, true]);
          expect(actual.has('namespace/none')).to.equal(false);
        }
      }),
    );
  });

  it('tells what differs between any two of its versions', async () => {
    await fc.assert(
      fc.property(versions, fc.nat(), fc.nat(), (all, one, other) => {
        const made: ReadonlyMap<string, object>[] = [updateMap(new Map<string, object>(), [])];
        for (const changes of all) made.push(updateMap(made.at(-1)!, changes));
        const [before, after] = [made[one % made.length]!, made[other % made.length]!];
        expect([...changedKeys(before, after)]).to.have.members([
          ...changedKeys(new Map(before), new Map(after)),
        ]);
      }),
    );
  });

  it('touches few elements for a new one, however large it has grown', () => {
    let map = updateMap(new Map<string, object>(), []);
    let most = 0;
    for (let number = 0; number < 5_000; number++) {
      const [before, name] = [map, `namespace/name-${String(number)}`];
      const accesses = countAccesses(() => {
        map = updateMap(before, [[name, VALUES]]);
        if (!changedKeys(before, map).has(name)) throw new Error(`${name} is missing`);
      });
      most = Math.max(most, accesses);
    }
    expect(most).to.be.within(1, 1_000);
  });

  it('is the same map when nothing changes', () => {
    const map = updateMap(new Map<string, object>(), [['a', VALUES]]);
    expect(
      updateMap(map, [
        ['a', VALUES],
        ['b', undefined],
      ]),
    ).to.equal(map);
  });
});
