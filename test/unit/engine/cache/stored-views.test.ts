import { expect } from 'chai';
import { PENDING } from '../../../../src/engine/transport/transport.js';
import { DEFAULT_BUDGET_BYTES, memoryBudget } from '../../../../src/shared/util/memory-budget.js';
import { CacheHarness } from '../../../support/engine/cache-harness.js';
import { FakeExchange } from '../../../support/engine/fake-exchange.js';

const BODY = '0123456789'.repeat(40_000);
const VIEW = 128 * 1024;
const RESPONSE = { headers: { 'cache-control': 'max-age=60', etag: '"1"' }, body: BODY };

describe('a stored body', () => {
  for (const headers of [{}, { range: 'bytes=0-0,2-' }])
    it(`leaves as small views, each after the one before has drained: ${JSON.stringify(headers)}`, () => {
      const harness = new CacheHarness({ maxObjectBytes: 1e6 });
      const { route, backend } = harness.sendRequest({}, RESPONSE);
      const slow = Object.assign(new FakeExchange({ headers }), { route, backend, outcome: PENDING });
      harness.cache.admit(slow);
      let received = 0;
      for (let drains = 0; drains < 20; drains++) {
        expect(slow.body.length - received).to.be.at.most(VIEW);
        received = slow.body.length;
        slow.source?.resume();
      }
      expect(slow.ended).to.equal(true);
      expect(slow.body.length).to.equal(Number(slow.sent['content-length']));
      expect(slow.body.includes(BODY.slice(2))).to.equal(true);
    });
});

describe('a range request', () => {
  afterEach(() => {
    memoryBudget.setLimit(DEFAULT_BUDGET_BYTES);
  });

  it('goes to the backend as it is while the memory budget has no room for a slice', () => {
    const harness = new CacheHarness();
    memoryBudget.setLimit(1);
    harness.send({ headers: { range: 'bytes=5-9' } });
    expect(harness.pending.map(({ requests }) => requests.fields.get('range'))).to.deep.equal(['bytes=5-9']);
  });

  it('costs little whatever length the backend declares', () => {
    const harness = new CacheHarness({ maxObjectBytes: 16 });
    const headers = { ...RESPONSE.headers, 'content-range': `bytes 0-15/${10 ** 14}` };
    harness.sendRequest(
      { headers: { range: 'bytes=0-3' } },
      { status: 206, headers, body: BODY.slice(0, 16) },
    );
    harness.send({ headers: { range: 'bytes=32-' } });
    expect(harness.pending.map(({ requests }) => requests.fields.get('range'))).to.deep.equal(['bytes=32-']);
    harness.reply({ breaks: 'before' });
  });
});
