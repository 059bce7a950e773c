import { expect } from 'chai';

import { ThreadMethod, ThreadChannel } from '../../../../../src/engine/base/threads/thread-channel.js';
import { deliver, FakePort } from '../../../../support/engine/fake-ports.js';

const DOUBLE = new ThreadMethod<number, number>('double');
const WAIT = new ThreadMethod<string, string>('wait');

const outcomeOf = (response: Promise<unknown>): Promise<unknown> =>
  response.catch((error: unknown) => (error instanceof Error ? error.message : error));

describe('ThreadChannel', () => {
  let mine: FakePort;
  let theirs: FakePort;
  let sending: ThreadChannel;
  let responding: ThreadChannel;

  beforeEach(() => {
    [mine, theirs] = [new FakePort(), new FakePort()];
    [sending, responding] = [new ThreadChannel(mine), new ThreadChannel(theirs)];
  });

  it('gives each of several open queries its own response, in whatever order they come', async () => {
    const waiting = new Map<string, (value: string) => void>();
    responding.respond(WAIT, (name) => new Promise((resolve) => waiting.set(name, resolve)));
    responding.respond(DOUBLE, (value) => value * 2);
    const [first, second] = [sending.call(WAIT, 'first'), sending.call(WAIT, 'second')];
    const doubled = sending.call(DOUBLE, 21);
    await deliver(mine, theirs);
    expect(await doubled).to.equal(42);
    waiting.get('second')?.('answer to second');
    waiting.get('first')?.('answer to first');
    await new Promise((resolve) => setImmediate(resolve));
    await deliver(mine, theirs);
    expect(await Promise.all([first, second])).to.deep.equal(['answer to first', 'answer to second']);
  });

  it('posts batched calls together, and lets no other message overtake them', async () => {
    sending = new ThreadChannel(mine, [DOUBLE.name]);
    const received: unknown[] = [];
    responding.respond(DOUBLE, (value) => (received.push(value), value * 2));
    responding.respond(WAIT, (value) => (received.push(value), value));
    const values = [1, 2, 'between', ...Array.from({ length: 20 }, (_, index) => index)];
    const calls = values.map((value) =>
      typeof value === 'string' ? sending.call(WAIT, value) : sending.call(DOUBLE, value),
    );
    await new Promise((resolve) => setImmediate(resolve));
    expect(mine.posted).to.have.length(4);
    await deliver(mine, theirs);
    expect(received).to.deep.equal(values);
    expect(await Promise.all(calls)).to.deep.equal(
      values.map((value) => (typeof value === 'string' ? value : value * 2)),
    );
  });

  it('fails a query with what the responder threw', async () => {
    responding.respond(DOUBLE, () => {
      throw new Error('too large');
    });
    const response = outcomeOf(sending.call(DOUBLE, 1));
    await deliver(mine, theirs);
    expect(await response).to.equal('too large');
  });

  it('fails a query that the other thread does not know', async () => {
    const response = outcomeOf(sending.call(DOUBLE, 1));
    await deliver(mine, theirs);
    expect(await response).to.equal('no responder for double');
  });

  it('fails a query whose response cannot be sent', async () => {
    responding.respond(new ThreadMethod<undefined, unknown>('odd'), () => () => 'functions are not cloned');
    const response = outcomeOf(sending.call(new ThreadMethod<undefined, unknown>('odd'), undefined));
    await deliver(mine, theirs);
    expect(await response).to.contain('could not be cloned');
  });

  it('leaves nobody waiting for a thread that is gone, nor whoever queries it later', async () => {
    const responses = [outcomeOf(sending.call(WAIT, 'a')), outcomeOf(sending.call(DOUBLE, 1))];
    sending.close(new Error('gone'));
    responses.push(outcomeOf(sending.call(DOUBLE, 2)));
    expect(await Promise.all(responses)).to.deep.equal(['gone', 'gone', 'gone']);
  });

  it('drops what is late: a response that came already, and all that a closed end receives', async () => {
    responding.respond(DOUBLE, (value) => value * 2);
    const received: unknown[] = [];
    sending.onBusMessage(({ value }) => received.push(value));
    const first = sending.call(DOUBLE, 1);
    mine.posted.splice(0).forEach((message) => {
      theirs.receive(message);
      theirs.receive(message);
    });
    await new Promise((resolve) => setImmediate(resolve));
    const [response, late] = theirs.posted.splice(0);
    mine.receive(response);
    const second = sending.call(DOUBLE, 5);
    mine.receive(late);
    await deliver(mine, theirs);
    expect(await Promise.all([first, second])).to.deep.equal([2, 10]);

    responding.notify({ topic: 'news', value: 'before', keepsLast: false });
    await deliver(mine, theirs);
    sending.close(new Error('gone'));
    responding.notify({ topic: 'news', value: 'after', keepsLast: false });
    await deliver(mine, theirs);
    expect(received).to.deep.equal(['before']);
  });
});
