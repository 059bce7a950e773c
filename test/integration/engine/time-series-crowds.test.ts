import type { IncomingMessage, ServerResponse } from 'node:http';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import { serveModel } from '../../support/engine/model-databases.js';
import { MODEL_GRAPHITE } from '../../support/engine/model-graphite.js';

const THEN = 1_700_000_000;
const CROWD = 60;

describe('many clients with the same query', function () {
  this.timeout(60_000);
  let pool: CachingPool;
  let requests: string[];
  let reply: (request: IncomingMessage, response: ServerResponse) => void;

  beforeEach(async () => {
    requests = [];
    pool = new CachingPool({
      workers: 2,
      policy: { provider: 'prometheus' },
      origin: (request, response) => {
        requests.push(request.url ?? '');
        reply(request, response);
      },
    });
    await pool.start();
  });

  afterEach(() => pool.close());

  const rangeTo = (end: number): string =>
    `/api/v1/query_range?query=slow&start=${String(end - 60)}&end=${String(end)}&step=60`;
  /** A series with a point at both ends of what was requested. */
  const matrix = ({ url = '' }: IncomingMessage): string => {
    const { searchParams } = new URL(url, 'http://a.test');
    const ends = new Set(['start', 'end'].map((name) => Number(searchParams.get(name))));
    const values = [...ends].map((time) => [time, '1']);
    const result = values.some(([time]) => Number.isNaN(time)) ? ['a'] : [{ metric: { a: 'b' }, values }];
    return JSON.stringify(
      url.startsWith('/api/v1/labels')
        ? { status: 'success', data: ['a'] }
        : { status: 'success', data: { resultType: 'matrix', result } },
    );
  };
  const responseAfter = (ms: number) => (request: IncomingMessage, response: ServerResponse) => {
    setTimeout(() => response.setHeader('content-type', 'application/json').end(matrix(request)), ms);
  };

  it('cause one request of each worker for points that are never stored', async () => {
    reply = responseAfter(300);
    const responses = await pool.requestAll(CROWD, rangeTo(Math.floor(Date.now() / 1000)));
    expect(responses.every(({ status }) => status === 200)).to.equal(true);
    expect(requests.length).to.be.at.most(2);
  });

  it('all fail if the backend never responds, which gets no more requests than without the cache', async () => {
    reply = (_request, response) => {
      setTimeout(() => response.destroy(), 300);
    };
    const responses = await Promise.all([
      pool.requestAll(CROWD, rangeTo(THEN)),
      pool.requestAll(CROWD, '/api/v1/labels'),
    ]);
    expect(responses.flat().every(({ status }) => status >= 502)).to.equal(true);
    expect(requests.length).to.be.at.most(2 * CROWD);
  });

  for (const fault of ['reset', 503, 429] as const) {
    it(`do not share the ${String(fault)} of one request`, async () => {
      const succeed = responseAfter(0);
      // The last window is partly stored by then, so its fetch is a subquery.
      const longer = rangeTo(THEN + 60).replace(`start=${String(THEN)}`, `start=${String(THEN - 60)}`);
      for (const path of ['/api/v1/labels', rangeTo(THEN), longer]) {
        reply = (_request, response) => {
          reply = succeed;
          setTimeout(() => (fault === 'reset' ? response.destroy() : response.writeHead(fault).end()), 300);
        };
        const responses = await pool.requestAll(CROWD, path);
        expect(responses.filter(({ status }) => status !== 200).length, path).to.be.at.most(1);
      }
    });
  }
});

describe('many clients that query Graphite for the first time', function () {
  this.timeout(30_000);

  it('have each worker query once how far apart points are', async () => {
    const { listener, requests } = serveModel(MODEL_GRAPHITE);
    const pool = new CachingPool({
      workers: 2,
      policy: { provider: 'graphite' },
      origin: (request, response) => {
        setTimeout(() => {
          listener(request, response);
        }, 200);
      },
    });
    try {
      await pool.start();
      await pool.requestAll(
        CROWD,
        `/render?target=m.*&from=${String(THEN)}&until=${String(THEN + 600)}&format=json`,
      );
      // For an age before and one after that of the window; a minute may pass meanwhile.
      expect(requests.filter((query) => query.includes('format=raw')).length).to.be.within(1, 6);
    } finally {
      await pool.close();
    }
  });
});
