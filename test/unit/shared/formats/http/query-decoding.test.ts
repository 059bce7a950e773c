import { expect } from 'chai';
import * as fc from 'fast-check';

import { isDecodable, parseQuery } from '../../../../../src/shared/formats/http/query-decoding.js';

/** The first and last byte of every range in RFC 3629 section 4. */
const EDGES = '00 25 26 2b 3d 7f 80 8f 90 9f a0 bf c0 c1 c2 df e0 e1 ec ed ee ef f0 f1 f3 f4 f5 ff'.split(
  ' ',
);
const ESCAPES = EDGES.map((hex) => `%${hex}`);

const query = fc
  .array(fc.constantFrom(...ESCAPES, '%C3%A4', '%EF%BB%BF', '%', '%4', '%zz', 'a', '1', '+', '&', '=', '?'))
  .map((parts) => parts.join(''));

function decodes(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}

describe('isDecodable', () => {
  it('agrees with decodeURIComponent at the edges of UTF-8', () => {
    const tails = ['', '%7f', '%80', '%BF', '%c0', '%80%80', '%BF%bf', '%80%c0', '%80%80%80'];
    for (const first of ESCAPES)
      for (const second of ['', ...ESCAPES])
        for (const text of tails.map((tail) => first + second + tail))
          expect(isDecodable(text), text).to.equal(decodes(text));
  });

  it('agrees with decodeURIComponent on any query', async () => {
    await fc.assert(
      fc.property(query, (text) => isDecodable(text) === decodes(text)),
      { numRuns: 2_000 },
    );
  });
});

describe('parseQuery', () => {
  it('finds the same parameters as URLSearchParams', async () => {
    await fc.assert(
      fc.property(query, (text) => {
        expect([...parseQuery(text)]).to.deep.equal([...new URLSearchParams(text)]);
      }),
      { numRuns: 2_000 },
    );
  });
});
