import { gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib';

import { expect } from 'chai';

import { zlibOutput } from '../../../../src/engine/time-series/zlib-output.js';

describe('zlibOutput', () => {
  for (const [coding, encode, decode] of [
    ['gzip', gzipSync, gunzipSync],
    ['zstd', zstdCompressSync, zstdDecompressSync],
  ] as const)
    it(`leaves the engine of ${coding} without a reference to the output`, () => {
      const held = (result: unknown): readonly unknown[] =>
        Object.values((result as { engine: object }).engine).filter((value) => Buffer.isBuffer(value));
      const input = Buffer.from('points');
      let result: unknown;
      const output = zlibOutput(
        (bytes, options) => {
          result = encode(bytes, options);
          expect(held(result), 'what Node leaves').to.have.length(1);
          return result;
        },
        input,
        {},
      );
      expect(held(result)).to.deep.equal([]);
      expect(decode(output)).to.deep.equal(input);
    });
});
