import { expect } from 'chai';

import { tailHost, tailStatuses } from '../../../../src/operations/management/api/tail.js';

describe('the filters of the tail', () => {
  for (const [text, host] of [
    ['Shop.example.com:8443', 'shop.example.com'],
    ['https://shop.example.com/', 'shop.example.com'],
    ['[::1]:80', '[::1]'],
    ['https://shop.example.com/cart', undefined],
    ['*.example.com', undefined],
    ['two words', undefined],
  ] as const)
    it(`${host ? 'accept' : 'refuse'} the host ${text}`, () => {
      expect(tailHost(text)).to.equal(host);
    });

  it('combine statuses with commas or spaces', () => {
    for (const text of ['404,5xx', '404 5XX', '404, 5xx'])
      expect(tailStatuses(text)).to.deep.equal([
        [404, 404],
        [500, 599],
      ]);
    for (const text of [',', '4xx+5xx', '600']) expect(tailStatuses(text)).to.equal(undefined);
  });
});
