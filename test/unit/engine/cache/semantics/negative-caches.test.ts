import { expect } from 'chai';

import {
  type NegativeCaches,
  updateNegativeCaches,
} from '../../../../../src/engine/cache/semantics/negative-caches.js';

describe('updateNegativeCaches', () => {
  it('reaches who holds the lifetimes of a name', () => {
    const caches: NegativeCaches = new Map();
    updateNegativeCaches(caches, { main: { 404: 3000, 500: 1000 } });
    const held = caches.get('main');
    expect(held?.get(404)).to.equal(3000);
    updateNegativeCaches(caches, { main: { 404: 5000 }, other: {} });
    expect([...(held ?? [])]).to.deep.equal([[404, 5000]]);
    updateNegativeCaches(caches, {});
    expect(held?.size).to.equal(0);
  });
});
