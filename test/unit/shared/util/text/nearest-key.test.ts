import { expect } from 'chai';

import { nearestKey } from '../../../../../src/shared/util/text/nearest-key.js';

describe('nearestKey', () => {
  for (const [wanted, keys, expected] of [
    ['shop/edge', ['infra/edge', 'shop/egde'], 'infra/edge'],
    ['shop/edge', ['shop/egde', 'infra/egde'], 'shop/egde'],
    ['shop/edge', ['shop/something-else', 'infra/egde'], undefined],
    ['tricster', ['trickster', 'other'], 'trickster'],
    ['shop/edge', [], undefined],
  ] as const) {
    it(`takes ${wanted} for ${expected ?? 'nothing'} of ${keys.join(', ')}`, () => {
      expect(nearestKey(wanted, keys)?.key).to.equal(expected);
    });
  }
});
