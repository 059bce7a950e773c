import { expect } from 'chai';
import * as frame from '../../../../../src/engine/protocols/http2/frame.js';
import {
  FrameDispatcher,
  type FrameListener,
} from '../../../../../src/engine/protocols/http2/frame-dispatcher.js';
import { HeaderEncoder } from '../../../../../src/engine/protocols/http2/hpack/header-encoder.js';
import { frameOf, settingsOf, uint32 } from '../../../../support/engine/raw-http2.js';

/** Notes what it is told. */
class Listener implements FrameListener<unknown> {
  readonly received: string[] = [];
  stopped = false;

  onDataBegin(id: number, length: number, overhead: number): boolean {
    this.received.push(`data of ${id}: ${length}, padding ${overhead}`);
    return true;
  }
  onData(buffer: Buffer, start: number, end: number, last: boolean): void {
    this.received.push(`${buffer.toString('latin1', start, end)}${last ? '.' : ''}`);
  }
  onHeaderBlock: FrameListener<unknown>['onHeaderBlock'] = (id, { fields }, form) => {
    const output = `${form.endsStream ? '.' : ''}${form.selfDependent ? ' on itself' : ''}`;
    this.received.push(`headers of ${id}: ${fields.join('=')}${output}`);
  };
  onResetFrame(id: number, code: number): void {
    this.received.push(`reset ${id}: ${code}`);
  }
  onWindowUpdate(id: number, increment: number): void {
    this.received.push(`window of ${id}: ${increment}`);
  }
  onSettingsFrame: FrameListener<unknown>['onSettingsFrame'] = ({ start, end }) => {
    this.received.push(`settings ${(end - start) / 6}`);
  };
  onPing: FrameListener<unknown>['onPing'] = ({ buffer, start, end }) => {
    this.received.push(`ping ${buffer.toString('latin1', start, end)}`);
  };
  onPingAck(): void {
    this.received.push('pong');
  }
  onGoAway(lastStreamId: number): void {
    this.received.push(`goaway ${lastStreamId}`);
  }
  onIdleFrame(): void {
    this.received.push('idle');
  }
  onStreamError(id: number, code: number): void {
    this.received.push(`error ${code} of ${id}`);
  }
  onConnectionError(code: number): void {
    this.received.push(`error ${code}`);
    this.stopped = true;
  }
}

const SETTINGS = settingsOf([frame.SETTINGS_ENABLE_PUSH, 0]);

function blockOf(name: string, value: string): Buffer {
  const encoder = new HeaderEncoder();
  encoder.begin();
  encoder.field(name, value);
  return Buffer.from(encoder.bytes.subarray(0, encoder.length));
}

function receive(...frames: Buffer[]): { received: string[]; awaitsHead: boolean } {
  const listener = new Listener();
  const dispatcher = new FrameDispatcher(listener);
  const bytes = Buffer.concat(frames);
  dispatcher.read(bytes, 0, bytes.length);
  return { received: listener.received, awaitsHead: dispatcher.awaitedHead !== 0 };
}

describe('FrameDispatcher', () => {
  const block = blockOf('x-a', 'b');
  const opening = frameOf(frame.HEADERS, frame.FLAG_END_STREAM, 1, block.subarray(0, 2));

  for (const [what, bytes, received] of [
    [
      'DATA',
      frameOf(frame.DATA, frame.FLAG_END_STREAM, 1, Buffer.from('ab')),
      ['data of 1: 2, padding 0', 'ab.'],
    ],
    ['RST_STREAM', frameOf(frame.RST_STREAM, 0, 1, uint32(8)), ['reset 1: 8']],
    ['WINDOW_UPDATE', frameOf(frame.WINDOW_UPDATE, 0, 0, uint32(0x8000_0005)), ['window of 0: 5']],
    ['SETTINGS', SETTINGS, ['settings 1']],
    ['an acknowledgement', frameOf(frame.SETTINGS, frame.FLAG_ACK, 0), ['idle']],
    ['PING', frameOf(frame.PING, 0, 0, Buffer.from('12345678')), ['ping 12345678']],
    [
      'its acknowledgement',
      frameOf(frame.PING, frame.FLAG_ACK, 0, Buffer.from('12345678')),
      ['pong', 'idle'],
    ],
    ['GOAWAY', frameOf(frame.GOAWAY, 0, 0, Buffer.concat([uint32(7), uint32(0)])), ['goaway 7', 'idle']],
    ['PRIORITY', frameOf(frame.PRIORITY, 0, 1, Buffer.from('\0\0\0\x03\x10', 'latin1')), ['idle']],
    ['an unknown type', frameOf(0x42, 0, 1), ['idle']],
  ] as const) {
    it(`dispatches ${what}`, () => {
      expect(receive(SETTINGS, bytes).received).to.deep.equal(['settings 1', ...received]);
    });
  }

  it('tells a header block once it is whole', () => {
    expect(receive(SETTINGS, opening)).to.deep.equal({ received: ['settings 1'], awaitsHead: true });
    const rest = frameOf(frame.CONTINUATION, frame.FLAG_END_HEADERS, 1, block.subarray(2));
    expect(receive(SETTINGS, opening, rest)).to.deep.equal({
      received: ['settings 1', 'idle', 'headers of 1: x-a=b.'],
      awaitsHead: false,
    });
  });

  it('tells of a stream that depends on itself', () => {
    const flags = frame.FLAG_END_HEADERS | frame.FLAG_PRIORITY;
    const bytes = frameOf(frame.HEADERS, flags, 3, Buffer.concat([uint32(3), Buffer.from([16]), block]));
    expect(receive(SETTINGS, bytes).received).to.include('headers of 3: x-a=b on itself');
    const priority = frameOf(frame.PRIORITY, 0, 3, Buffer.concat([uint32(3), Buffer.from([16])]));
    expect(receive(SETTINGS, priority).received).to.include(`error ${frame.PROTOCOL_ERROR} of 3`);
  });

  it('does not repeat the last header block for a malformed frame', () => {
    const whole = frameOf(frame.HEADERS, frame.FLAG_END_HEADERS, 1, block);
    const { received } = receive(SETTINGS, whole, frameOf(frame.HEADERS, frame.FLAG_PADDED, 3, Buffer.of(9)));
    expect(received.at(-1)).to.equal(`error ${frame.PROTOCOL_ERROR}`);
  });

  it('awaits a head until settings have come', () => {
    expect(receive().awaitsHead).to.equal(true);
    expect(receive(SETTINGS).awaitsHead).to.equal(false);
  });

  it('takes PRIORITY of a wrong size for an error of its stream', () => {
    const bytes = frameOf(frame.PRIORITY, 0, 3, uint32(1));
    expect(receive(SETTINGS, bytes).received).to.include(`error ${frame.FRAME_SIZE_ERROR} of 3`);
  });

  for (const [what, code, frames] of [
    [
      'a first frame that is none of settings',
      frame.PROTOCOL_ERROR,
      [frameOf(frame.PING, 0, 0, Buffer.alloc(8))],
    ],
    ['DATA before settings', frame.PROTOCOL_ERROR, [frameOf(frame.DATA, 0, 1)]],
    [
      'an acknowledgement before settings',
      frame.PROTOCOL_ERROR,
      [frameOf(frame.SETTINGS, frame.FLAG_ACK, 0)],
    ],
    ['a header block with DATA in it', frame.PROTOCOL_ERROR, [SETTINGS, opening, frameOf(frame.DATA, 0, 1)]],
    [
      'one that another stream goes on with',
      frame.PROTOCOL_ERROR,
      [SETTINGS, opening, frameOf(frame.CONTINUATION, frame.FLAG_END_HEADERS, 3, block.subarray(2))],
    ],
    ['CONTINUATION of nothing', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.CONTINUATION, 0, 1)]],
    [
      'a block that cannot be decoded',
      frame.COMPRESSION_ERROR,
      [SETTINGS, frameOf(frame.HEADERS, 4, 1, Buffer.from([0xff]))],
    ],
    [
      'a reset of a wrong size',
      frame.FRAME_SIZE_ERROR,
      [SETTINGS, frameOf(frame.RST_STREAM, 0, 1, Buffer.alloc(5))],
    ],
    ['SETTINGS of a stream', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.SETTINGS, 0, 1)]],
    ['PING of a stream', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.PING, 0, 1, Buffer.alloc(8))]],
    ['GOAWAY of a stream', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.GOAWAY, 0, 1, Buffer.alloc(8))]],
    ['DATA of no stream', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.DATA, 0, 0)]],
    ['PUSH_PROMISE', frame.PROTOCOL_ERROR, [SETTINGS, frameOf(frame.PUSH_PROMISE, 0, 1, uint32(2))]],
    [
      'padding that is all of a frame',
      frame.PROTOCOL_ERROR,
      [SETTINGS, frameOf(frame.DATA, frame.FLAG_PADDED, 1, Buffer.from([1]))],
    ],
    [
      'a window of a wrong size',
      frame.FRAME_SIZE_ERROR,
      [SETTINGS, frameOf(frame.WINDOW_UPDATE, 0, 0, Buffer.alloc(3))],
    ],
    [
      'a frame that is too long',
      frame.FRAME_SIZE_ERROR,
      [SETTINGS, frameOf(frame.PING, 0, 0, Buffer.alloc(16_385))],
    ],
  ] as const) {
    it(`takes ${what} for an error of the connection, and receives nothing more`, () => {
      const { received } = receive(...frames, frameOf(frame.RST_STREAM, 0, 1, uint32(8)));
      expect(received.filter((text) => !/^(settings|idle)/.test(text))).to.deep.equal([`error ${code}`]);
    });
  }
});
