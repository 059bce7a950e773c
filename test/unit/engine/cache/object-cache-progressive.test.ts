import { expect } from 'chai';
import { FieldList } from '../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../src/engine/pipeline/exchange/message/heads.js';
import { BodyChunk } from '../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { INTERCEPT } from '../../../../src/engine/pipeline/exchange/steps/step-outcome.js';
import { CacheHarness, type PendingFetch } from '../../../support/engine/cache-harness.js';

describe('ObjectCache: progressive collapsed forwarding', () => {
  let harness: CacheHarness;
  beforeEach(() => {
    harness = new CacheHarness({ policy: { collapsedForwarding: 'progressive' } });
  });

  const begin = ({ tap, exchange }: PendingFetch, fields: Record<string, string> = {}): void => {
    const all = { 'cache-control': 'max-age=60', 'content-length': '10', ...fields };
    const head = new PlainResponseHead(200, new FieldList(Object.entries(all).flat()), 10);
    expect(tap.onHead(exchange, head)).to.equal(INTERCEPT);
  };
  const send = ({ tap }: PendingFetch, text: string): void => {
    tap.onData(new BodyChunk().set(Buffer.from(text), 0, text.length, false));
  };

  it('gives all who wait, and who come later, what has arrived, and the last byte once it is stored', () => {
    const waiting = [harness.send(), harness.send(), harness.send({ headers: { 'if-none-match': '"x"' } })];
    const fetch = harness.pending.shift()!;
    begin(fetch);
    send(fetch, '01234');
    waiting.push(harness.send());
    send(fetch, '567');
    expect(waiting.map(({ body }) => body)).to.deep.equal(['01234567', '01234567', '', '01234567']);
    expect(waiting[1]!.sent['content-length']).to.equal('10');
    send(fetch, '89');
    expect(waiting[0]!.body).to.equal('01234567');
    fetch.tap.onEnd(undefined);
    expect(waiting.map(({ body }) => body)).to.deep.equal(Array<string>(4).fill('0123456789'));
    expect(harness.fetches).to.equal(1);
    expect(harness.sendRequest().body).to.equal('0123456789');
  });

  it('gives no client what was purged before its request', () => {
    const early = harness.send();
    const fetch = harness.pending.shift()!;
    begin(fetch);
    send(fetch, '01234');
    void harness.store.purge({ by: 'host', value: 'a.test', isSoft: false, atMs: harness.nowMs });
    const late = harness.send();
    send(fetch, '56789');
    fetch.tap.onEnd(undefined);
    expect([early.body, late.body]).to.deep.equal(['0123456789', '']);
    begin(harness.pending.shift()!);
    expect(harness.fetches).to.equal(2);
  });

  it('breaks off with the backend, and fetches another variant separately', () => {
    const [leader, follower, other] = ['a', 'a', 'b'].map((accept) => harness.send({ headers: { accept } }));
    const fetch = harness.pending.shift()!;
    begin(fetch, { vary: 'accept' });
    send(fetch, '01234');
    fetch.tap.onAbort();
    expect([leader, follower].map((each) => each!.aborted)).to.deep.equal(
      Array(2).fill('the backend aborted its response'),
    );
    expect(harness.pending.map(({ exchange }) => exchange)).to.deep.equal([other]);
  });
});
