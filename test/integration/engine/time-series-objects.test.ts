import type { IncomingMessage, ServerResponse } from 'node:http';
import { gunzipSync, zstdDecompressSync } from 'node:zlib';

import { expect } from 'chai';

import { CachingPool } from '../../support/engine/caching-pool.js';
import type { TestResponse } from '../../support/send-request.js';

const LONG = JSON.stringify({
  status: 'success',
  data: Array.from({ length: 500 }, (_, at) => `label_${String(at)}`),
});

describe('queries that are stored as a whole', function () {
  this.timeout(20_000);
  let requests: string[] = [];
  let respondWith = (): readonly [status: number, body: string] => [200, LONG];
  const origin = (request: IncomingMessage, response: ServerResponse): void => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const path = `${request.url ?? ''} ${Buffer.concat(chunks).toString()}`.trim();
      requests.push(path);
      const [status, body] = respondWith();
      response.writeHead(status, { 'content-type': 'application/json' }).end(body);
    });
  };
  const pool = new CachingPool({ workers: 2, origin, policy: { provider: 'prometheus' } });

  before(() => pool.start());
  after(() => pool.close());
  beforeEach(() => {
    requests = [];
    respondWith = () => [200, LONG];
  });

  const statusOf = ({ headers }: TestResponse): string | undefined =>
    /status=([\w-]+)/.exec(String(headers['x-trickster-result']))?.[1];
  const post = (path: string, body: string, headers = {}): Promise<TestResponse> =>
    pool.sendRequest(path, {
      method: 'POST',
      headers: {
        'content-type': 'application/x-www-form-urlencoded',
        'content-length': String(body.length),
        ...headers,
      },
      body,
    });

  for (const path of [
    '/prefix/api/v1/labels?start=1',
    '/api/v1/label/job/values',
    '/api/v1/series?match[]=up',
    '/api/v1/metadata',
    '/api/v1/query_exemplars?query=up',
    '/api/v1/query?query=up&time=1700000000',
  ]) {
    it(`queries the backend once for ${path}`, async () => {
      expect(statusOf(await pool.sendRequest(path))).to.equal('kmiss');
      const again = await pool.sendRequest(path);
      expect([statusOf(again), again.body]).to.deep.equal(['hit', LONG]);
      expect(requests).to.have.length(1);
    });
  }

  it('tells forms apart, and who sends them', async () => {
    await post('/api/v1/series', 'match[]=a');
    await post('/api/v1/series', 'match[]=b');
    await post('/api/v1/series', 'match[]=a', { authorization: 'Basic YTpi' });
    expect(statusOf(await post('/api/v1/series', 'match[]=a'))).to.equal('hit');
    expect(requests).to.deep.equal([
      '/api/v1/series match[]=a',
      '/api/v1/series match[]=b',
      '/api/v1/series match[]=a',
    ]);
  });

  it('never stores errors, warnings and what is no response', async () => {
    const bad: readonly (readonly [number, string])[] = [
      [200, '{"status":"success","data":[],"warnings":["a store is away"]}'],
      [200, '{"status":"error","errorType":"internal","error":"no"}'],
      [200, '<html>'],
      [200, ''],
      [422, '{"status":"error","errorType":"execution","error":"no"}'],
    ];
    for (const [index, reply] of bad.entries()) {
      const path = `/api/v1/query?query=bad${String(index)}`;
      respondWith = () => reply;
      const first = await pool.sendRequest(path);
      expect([first.status, first.body]).to.deep.equal(reply);
      respondWith = () => [200, LONG];
      expect((await pool.sendRequest(path)).body).to.equal(LONG);
    }
  });

  it('fetches once for what many want at the same time, whichever worker they are at', async () => {
    const responses = await pool.requestAll(40, '/api/v1/labels?match[]=together');
    expect(new Set(responses.map(({ body }) => body))).to.deep.equal(new Set([LONG]));
    expect(requests).to.have.length(1);
  });

  it('compresses for a client that takes that', async () => {
    const decoders = { gzip: gunzipSync, zstd: zstdDecompressSync };
    await pool.sendRequest('/api/v1/labels?c');
    for (const [coding, decode] of Object.entries(decoders)) {
      const { headers, body } = await pool.sendRequest('/api/v1/labels?c', {
        headers: { 'accept-encoding': coding },
      });
      expect(headers['content-encoding']).to.equal(coding);
      expect(decode(Buffer.from(body, 'latin1')).toString()).to.equal(LONG);
      expect(body.length).to.be.below(LONG.length);
    }
  });
});
