import { expect } from 'chai';

import { TrackedObjects } from '../../../../src/control-plane/ingress/tracked-objects.js';

describe('TrackedObjects', () => {
  it('reports a change only for objects that have been read', () => {
    const objects = new TrackedObjects(
      new Map([
        ['a', 1],
        ['b', 2],
      ]),
    );
    expect([objects.get('a'), objects.get('none')]).to.deep.equal([1, undefined]);
    expect(
      objects.areSameIn(
        new Map([
          ['a', 1],
          ['b', 3],
        ]),
      ),
    ).to.equal(true);
    expect(objects.areSameIn(new Map([['a', 2]]))).to.equal(false);
    expect(
      objects.areSameIn(
        new Map([
          ['a', 1],
          ['none', 1],
        ]),
      ),
    ).to.equal(false);
  });
});
