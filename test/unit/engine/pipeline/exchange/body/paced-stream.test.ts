import { expect } from 'chai';

import type { ResponsePace } from '../../../../../../src/engine/pipeline/exchange/body/byte-allowance.js';
import { FieldList } from '../../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../../src/engine/pipeline/exchange/message/heads.js';
import { PacedStream } from '../../../../../../src/engine/pipeline/exchange/body/paced-stream.js';
import { BodyChunk } from '../../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { TimerWheel } from '../../../../../../src/engine/base/time/timer-wheel.js';
import { FAILED, PENDING, WRITTEN } from '../../../../../../src/engine/transport/transport.js';
import { Client } from '../../../../../support/engine/exchange-between.js';

describe('PacedStream', () => {
  let now = 0;
  let calls: string[] = [];

  function paced(...paces: ResponsePace[]) {
    now = 0;
    calls = [];
    const client = new Client();
    const wheel = new TimerWheel(10, () => now);
    const exchange = {
      onResponseDrain: () => {
        calls.push('go on');
      },
      onRequestAbort: () => {
        calls.push('gone');
      },
    };
    const stream = new PacedStream(client, exchange, wheel, paces);
    /** What the client gets in so many ms. */
    const pass = (ms: number): string => {
      const before = client.received.length;
      for (const end = now + ms; now < end;) {
        now += 10;
        wheel.advance();
      }
      return client.received.slice(before).join('').replaceAll('data ', '');
    };
    return { client, stream, pass };
  }

  const chunk = (text: string, last = false): BodyChunk =>
    new BodyChunk().set(Buffer.from(text), 0, text.length, last);
  const text = (length: number): string => 'x'.repeat(length);

  it('sends what is too fast in parts, and holds its producer up until all of it has left', () => {
    const { client, stream, pass } = paced({ bytesPerSecond: 100, afterBytes: 0 });
    expect(stream.sendHead(new PlainResponseHead(200), chunk(text(100), true))).to.equal(PENDING);
    expect(client.received).to.deep.equal(['head 200', `data ${text(10)}`]);
    expect(pass(500).length).to.be.within(35, 50);
    expect(calls).to.deep.equal([]);
    expect(pass(600).at(-1)).to.equal('.');
    expect(calls).to.deep.equal(['go on']);
    expect(client.received.join('').match(/x/g)).to.have.length(100);
  });

  it('keeps what it holds when a filter sends its last bytes ahead of the trailers', () => {
    const { client, stream, pass } = paced({ bytesPerSecond: 100, afterBytes: 0 });
    stream.sendHead(new PlainResponseHead(200), chunk(text(50)));
    expect(stream.sendData(chunk('yy'))).to.equal(PENDING);
    stream.sendTrailers(new FieldList(['sum', '1']));
    pass(1000);
    expect(client.received.join('').replaceAll(/[^xy]/g, '')).to.equal(`${text(50)}yy`);
    expect(client.received.at(-1)).to.include('trailers');
  });

  it('lets the first bytes go', () => {
    const { client, stream } = paced({ bytesPerSecond: 100, afterBytes: 90 });
    expect(stream.sendHead(new PlainResponseHead(200), chunk(text(50)))).to.equal(WRITTEN);
    expect(stream.sendData(chunk(text(51)))).to.equal(PENDING);
    expect(client.received.at(-1)).to.equal(`data ${text(50)}`);
  });

  it('keeps to the strictest limit', () => {
    const { stream, pass } = paced(
      { bytesPerSecond: 1000, afterBytes: 0 },
      { bytesPerSecond: 10, afterBytes: 0 },
    );
    stream.sendHead(new PlainResponseHead(200), chunk(text(100)));
    expect(pass(1000).length).to.be.within(8, 10);
  });

  it('waits for a client that does not read, and for the time after that', () => {
    const { client, stream, pass } = paced({ bytesPerSecond: 100, afterBytes: 0 });
    client.outcome = PENDING;
    stream.sendHead(new PlainResponseHead(200), chunk(text(30), true));
    expect(pass(1000)).to.equal('');
    client.outcome = WRITTEN;
    expect(stream.drained()).to.equal(false);
    expect(pass(100)).to.equal(`${text(20)}.`);
    expect(stream.drained()).to.equal(true);
  });

  it('sends trailers behind the body', () => {
    const { stream, pass } = paced({ bytesPerSecond: 100, afterBytes: 0 });
    stream.sendHead(new PlainResponseHead(200), chunk(text(12)));
    stream.sendTrailers(new FieldList(['x-sum', '1']));
    expect(pass(200)).to.equal('xxtrailers x-sum 1');
  });

  it('notices that the client is gone, and is silent after its end', () => {
    const lost = paced({ bytesPerSecond: 100, afterBytes: 0 });
    lost.stream.sendHead(new PlainResponseHead(200), chunk(text(30)));
    lost.client.outcome = FAILED;
    lost.pass(200);
    expect(calls).to.deep.equal(['gone']);
    const released = paced({ bytesPerSecond: 100, afterBytes: 0 });
    released.stream.sendHead(new PlainResponseHead(200), chunk(text(30)));
    released.stream.release();
    expect(released.pass(200)).to.equal('');
  });
});
