import { randomBytes } from 'node:crypto';
import { createServer, type OutgoingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';

import { expect } from 'chai';

import { ObjectCache } from '../../../src/engine/cache/object-cache.js';
import type { CacheStore } from '../../../src/engine/cache/stores/cache-store.js';
import type { ResponseStep } from '../../../src/engine/pipeline/exchange/exchange.js';
import { TimerWheel } from '../../../src/engine/base/time/timer-wheel.js';
import { WeightedBackends } from '../../../src/engine/backends/upstream/weighted-backends.js';
import { DEFAULT_BUDGET_BYTES, memoryBudget } from '../../../src/shared/util/memory-budget.js';
import { CACHING_POLICY } from '../../support/engine/cache-harness.js';
import { Http1Fixture, TRANSPORTS } from '../../support/engine/http1-fixture.js';
import { privateStore } from '../../support/engine/private-store.js';
import { openResponse } from '../../support/send-request.js';
import { once, until } from '../../support/until.js';

const TEXT = randomBytes(150_000).toString('hex');
const GZIP = { 'accept-encoding': 'gzip' };

describe('compressed responses from the cache', function () {
  this.timeout(30_000);
  const wheel = new TimerWheel(5);
  const origin = createServer(({ url }, response) => {
    const fields = { 'cache-control': 'max-age=60', 'content-type': 'text/plain', etag: '"1"' };
    const body = url === '/small' ? TEXT.slice(0, 1_000) : TEXT;
    response.writeHead(200, { ...fields, 'content-length': body.length }).end(body);
  });
  let fixture: Http1Fixture;
  let store: CacheStore;
  let responseSteps: ResponseStep[];
  let usedBefore: number;

  before(() => once(origin.listen(0, '127.0.0.1'), 'listening'));
  after(() => origin.close());

  async function start(): Promise<void> {
    store = privateStore({ maxSizeBytes: 8e6, maxObjectBytes: 1e6 });
    const stores = new Map([['default', store]]);
    const cache = new ObjectCache({ stores, negativeCaches: new Map(), timers: wheel });
    fixture = await Http1Fixture.start({ transport: TRANSPORTS[0]!.make(() => undefined), cache });
    const key = 'Service/test/cached/80';
    const endpoints = [{ address: '127.0.0.1', port: (origin.address() as AddressInfo).port }];
    fixture.upstream({ key, protocol: 'http', endpoints, connectTimeoutMs: 2000 });
    const policy = { ...CACHING_POLICY, collapsedForwarding: 'progressive' } as const;
    const compression = { codings: ['gzip'], contentTypes: ['text/plain'], minBytes: 1 } as const;
    fixture.rule('/', {
      backends: new WeightedBackends([fixture.backend(key, { policy })]),
      compression,
      responseSteps,
    });
  }

  beforeEach(() => {
    responseSteps = [];
    usedBefore = memoryBudget.usedBytes();
  });

  afterEach(async () => {
    memoryBudget.setLimit(DEFAULT_BUDGET_BYTES);
    await until(() => memoryBudget.usedBytes() === usedBefore);
    // A body that is still leased would not be freed.
    await store.purge({ by: 'everything', isSoft: false, atMs: Infinity });
    await fixture.stop();
    expect(store.statistics.bytes).to.equal(0);
  });

  async function send(path: string, headers: OutgoingHttpHeaders = GZIP) {
    const response = await openResponse(fixture.port, { path, headers });
    const body = await buffer(response);
    const coding = response.headers['content-encoding'];
    return { coding, headers: response.headers, text: String(coding === 'gzip' ? gunzipSync(body) : body) };
  }

  it('are sent uncompressed while the memory budget is used up', async () => {
    await start();
    memoryBudget.setLimit(1);
    for (const path of ['/', '/', '/small', '/small']) {
      const { coding, headers, text } = await send(path);
      expect([coding, headers.vary, TEXT.startsWith(text)]).to.deep.equal([
        undefined,
        'Accept-Encoding',
        true,
      ]);
    }
    memoryBudget.setLimit(DEFAULT_BUDGET_BYTES);
    expect((await send('/')).coding).to.equal('gzip');
  });

  it('need no budget once their variant is stored', async () => {
    await start();
    for (let time = 0; time < 2; time++) await send('/');
    memoryBudget.setLimit(1);
    for (let time = 0; time < 8; time++) {
      const { coding, text } = await send('/');
      expect([coding, text === TEXT]).to.deep.equal(['gzip', true]);
    }
  });

  it('follow what response filters report about the body', async () => {
    let fields: Readonly<Record<string, string>> = { vary: 'Origin' };
    responseSteps.push({
      run: (_, head) => {
        for (const [name, value] of Object.entries(fields)) head.fields.set(name, value);
      },
    });
    await start();
    await send('/');
    expect((await send('/')).headers).to.include({
      'content-encoding': 'gzip',
      vary: 'Origin, Accept-Encoding',
    });
    for (fields of [{ 'cache-control': 'no-transform' }, { 'content-type': 'image/png' }]) {
      const { coding, text } = await send('/');
      expect([coding, text === TEXT]).to.deep.equal([undefined, true]);
    }
  });

  it('are complete when the cache has no room for the variant', async () => {
    await start();
    await send('/');
    store.begin = () => undefined;
    for (let time = 0; time < 2; time++) {
      const { coding, text } = await send('/');
      expect([coding, text === TEXT]).to.deep.equal(['gzip', true]);
    }
  });
});
