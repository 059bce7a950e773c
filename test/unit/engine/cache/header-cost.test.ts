import { expect } from 'chai';
import { CacheHarness } from '../../../support/engine/cache-harness.js';

/** Long enough that a quadratic parser would need minutes, and fail the test by its timeout. */
const LENGTH = 400_000;
const SHAPES = [' ', '0', '"', '\\', ',', ';q=0.', '; a', 'W/', '-', '%'].map(
  (unit) => `a;q=0.${unit.repeat(LENGTH / unit.length)}1 (`,
);
const REQUEST = [
  'accept-encoding',
  'user-agent',
  'cache-control',
  'pragma',
  'if-none-match',
  'range',
  'if-modified-since',
];
const RESPONSE = ['cache-control', 'cdn-cache-control', 'cache-tag', 'expires', 'age', 'content-type'];

describe('the cache with very long headers', function () {
  this.timeout(60_000);
  const headers = { 'cache-control': 'max-age=60', etag: '"a"', vary: 'accept-encoding, user-agent' };

  it('responds to any request header in linear time', () => {
    const harness = new CacheHarness();
    harness.sendRequest({}, { headers, body: 'x' });
    for (const name of REQUEST)
      for (const value of SHAPES)
        expect(harness.sendRequest({ headers: { [name]: value } }, { headers, body: 'x' }).body).to.equal(
          'x',
        );
  });

  it('reads any response header in linear time', () => {
    for (const name of RESPONSE)
      for (const value of SHAPES)
        expect(
          new CacheHarness().sendRequest({}, { headers: { ...headers, [name]: value }, body: 'x' }).body,
        ).to.equal('x');
  });
});
