import { connect, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';

import { expect } from 'chai';

import { DEFAULT_BUDGET_BYTES, memoryBudget } from '../../../src/shared/util/memory-budget.js';
import { CachingPool } from '../../support/engine/caching-pool.js';
import { once, until } from '../../support/until.js';

const MIB = 1024 * 1024;
const THEN = 1_700_000_000;

/** About 10 MB: more than the socket buffers of a client that does not read. */
const BODY = JSON.stringify({
  status: 'success',
  data: {
    resultType: 'matrix',
    result: [
      { metric: {}, values: Array.from({ length: 2_000 }, (_, step) => [THEN + step, '1'.repeat(5_000)]) },
    ],
  },
});
const pathOf = (query: string): string =>
  `/api/v1/query_range?query=${query}&start=${THEN}&end=${THEN + 1_999}&step=1`;
const used = (): number => memoryBudget.usedBytes('time-series');

describe('time series and the memory budget', function () {
  this.timeout(60_000);
  const compressed = gzipSync(BODY);
  const pool = new CachingPool({
    workers: 1,
    maxSizeBytes: 96 * MIB,
    // A response that is drawn for the self-check is assembled again, which adds one copy.
    policy: { provider: 'prometheus', selfCheckPercent: 0 },
    origin: ({ url = '' }, response) => {
      if (url.includes('gzip')) response.setHeader('content-encoding', 'gzip').end(compressed);
      else if (url.includes('chunked')) response.write(BODY, () => response.end());
      else response.end(BODY);
    },
  });
  const sockets: Socket[] = [];

  before(() => pool.start());
  after(() => pool.close());
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    memoryBudget.setLimit(DEFAULT_BUDGET_BYTES);
    await until(() => used() === 0);
  });

  async function statusOf(query: string): Promise<string> {
    const { headers, body } = await pool.sendRequest(pathOf(query), {
      headers: query === 'gzip' ? { 'accept-encoding': 'gzip' } : {},
    });
    if (headers['content-encoding'] === undefined)
      expect(body === BODY, 'the body is complete').to.equal(true);
    await until(() => used() === 0);
    return String(headers['cache-status']);
  }

  for (const framing of ['plain', 'chunked', 'gzip']) {
    it(`stream a response past the budget without storing it: ${framing}`, async () => {
      memoryBudget.setLimit(16 * MIB);
      await statusOf(framing);
      memoryBudget.setLimit(DEFAULT_BUDGET_BYTES);
      expect(await statusOf(framing)).to.contain('fwd=uri-miss');
      expect(await statusOf(framing)).to.contain('; hit');
    });
  }

  it('count what slow readers share once, and release it when they leave', async () => {
    for (let i = 0; i < 2; i++) await statusOf('slow');
    for (let i = 0; i < 8; i++) {
      const socket = connect(pool.port, '127.0.0.1');
      sockets.push(socket);
      socket.write(`GET ${pathOf('slow')}&_=${i % 2 === 0 ? i : 'same'} HTTP/1.1\r\nhost: a.test\r\n\r\n`);
      await once(socket, 'readable');
    }
    // The readers use five URLs, and must share across them.
    expect(used()).to.be.within(BODY.length, 3.5 * BODY.length);
  });

  it('leave a stored response that the budget cannot hold to the backend', async () => {
    await statusOf('stored');
    memoryBudget.setLimit(4 * MIB);
    expect(await statusOf('stored')).to.contain('detail=memory-budget');
  });
});
