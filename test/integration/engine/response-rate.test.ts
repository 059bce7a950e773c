import { createHash, randomBytes } from 'node:crypto';
import { connect } from 'node:http2';
import { buffer } from 'node:stream/consumers';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';

const hashOf = (body: string): string => createHash('sha1').update(body, 'latin1').digest('hex');

describe('a limited response rate', function () {
  this.timeout(30_000);
  const body = randomBytes(300 * 1024);
  let pool: CachingPool;

  before(async () => {
    pool = new CachingPool({
      workers: 2,
      accessControls: [
        { key: 'a', type: 'response-rate', bytesPerSecond: 500 * 1024, afterBytes: 100 * 1024 },
        { key: 'b', type: 'response-rate', bytesPerSecond: 100 * 1024 * 1024, afterBytes: 0 },
      ],
      origin: ({ url = '' }, response) => {
        if (url === '/stored') response.setHeader('cache-control', 'max-age=100');
        if (url === '/trailers') response.setHeader('trailer', 'x-sum');
        else response.setHeader('content-length', body.length);
        response.write(body.subarray(0, 1000));
        if (url === '/trailers') response.addTrailers({ 'x-sum': '1' });
        response.end(body.subarray(1000));
      },
    });
    await pool.start();
  });

  after(() => pool.close());

  const sent = hashOf(body.toString('latin1'));

  for (const [from, path] of [
    ['of a backend', '/'],
    ['with trailers', '/trailers'],
    ['that is stored meanwhile', '/stored'],
    ['from the cache', '/stored'],
  ] as const)
    it(`holds for a response ${from}, which arrives whole`, async () => {
      const start = performance.now();
      const reply = await pool.sendRequest(path);
      const seconds = (performance.now() - start) / 1000;
      expect(hashOf(reply.body)).to.equal(sent);
      // 100 KiB go at once, and a tenth of a second's worth.
      expect(seconds).to.be.at.least(0.3);
      const isHit = String(reply.headers['x-trickster-result']).includes('status=hit');
      expect(isHit).to.equal(from === 'from the cache');
    });

  it('holds for each stream of HTTP/2', async () => {
    const session = connect(`http://127.0.0.1:${String(pool.port)}`);
    const start = performance.now();
    const bodies = await Promise.all(
      ['/', '/stored'].map((path) => {
        const stream = session.request({ ':path': path, ':authority': 'a.test' });
        return buffer(stream);
      }),
    );
    expect((performance.now() - start) / 1000).to.be.at.least(0.3);
    expect(bodies.map((received) => hashOf(received.toString('latin1')))).to.deep.equal([sent, sent]);
    session.close();
  });
});
