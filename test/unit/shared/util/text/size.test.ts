import { expect } from 'chai';

import { parseSize } from '../../../../../src/shared/util/text/size.js';

describe('parseSize', () => {
  for (const [text, bytes] of [
    ['0', 0],
    ['10485760', 10_485_760],
    ['12B', 12],
    ['512Mi', 512 * 1024 ** 2],
    ['512MiB', 512 * 1024 ** 2],
    ['10MB', 10_000_000],
    ['10mb', 10_000_000],
    ['10M', 10_000_000],
    ['1.5 GiB', 1.5 * 1024 ** 3],
    ['2k', 2000],
    ['1Ti', 1024 ** 4],
    ['10m', undefined],
    ['10i', undefined],
    ['-1', undefined],
    ['', undefined],
    ['MB', undefined],
    ['10 parsecs', undefined],
  ] as const) {
    it(`takes "${text}" for ${String(bytes)}`, () => {
      expect(parseSize(text)).to.equal(bytes);
    });
  }
});
