import { gzipSync } from 'node:zlib';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { decodeBody } from '../../../../../src/engine/time-series/fetch/backend-response.js';

function decode(encoded: Buffer, maxBytes = Infinity): Promise<string | undefined> {
  let bytes = 0;
  return new Promise((resolve) => {
    decodeBody(
      'gzip',
      [encoded.subarray(0, 5), encoded.subarray(5)],
      (more) => (bytes += more) <= maxBytes,
      (chunks) => {
        resolve(chunks && Buffer.concat(chunks).toString());
      },
    );
  });
}

describe('decoding a gzip response', () => {
  const lengths = fc.constantFrom(0, 1, 5000, 131_072, 131_073, 300_000);

  it('gives the text of all members if it is within the limit, whatever size the last trailer states', async () => {
    await fc.assert(
      fc.property(fc.array(lengths, { minLength: 1, maxLength: 3 }), lengths, async (sizes, maxBytes) => {
        const texts = sizes.map((size, index) => String(index).repeat(size));
        const whole = texts.join('');
        const decoded = await decode(Buffer.concat(texts.map((text) => gzipSync(text))), maxBytes);
        expect(decoded === (whole.length <= maxBytes ? whole : undefined)).to.equal(true);
      }),
    );
  });

  it('gives nothing for a body that is truncated or has a wrong checksum', async () => {
    const encoded = gzipSync('a'.repeat(5000));
    const damaged = Buffer.concat([encoded.subarray(0, -8), Buffer.alloc(4), encoded.subarray(-4)]);
    for (const body of [encoded.subarray(0, 2), encoded.subarray(0, -2), damaged])
      expect(await decode(body)).to.equal(undefined);
  });
});
