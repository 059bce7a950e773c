import { expect } from 'chai';
import * as fc from 'fast-check';

import { LineQueue } from '../../../../src/shared/telemetry/line-queue.js';

function drain(queue: LineQueue): string[] {
  const writes: string[] = [];
  queue.writeTo((bytes) => {
    writes.push(bytes.toString());
    return bytes.length;
  });
  return writes;
}

describe('LineQueue', () => {
  it('uses only the start of its memory while the reader keeps up', () => {
    const memory = LineQueue.allocate(2 ** 20);
    const queue = new LineQueue(memory);
    for (let index = 0; index < 2_000; index++) {
      const line = `${index} ${'x'.repeat(1_000)}\n`;
      queue.append('access', line);
      expect(drain(queue)).to.deep.equal([line]);
    }
    expect(new Uint8Array(memory).findLastIndex((byte) => byte !== 0)).to.be.below(2 ** 16);
  });

  it('writes every line whole and in order, or counts it, however little each write takes', async () => {
    const step = fc.record({ thread: fc.nat(1), length: fc.nat(6_000), takes: fc.nat(5_000) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 80, size: 'max' }), (steps) => {
        const memory = LineQueue.allocate(16_384);
        const [first, second] = [new LineQueue(memory), new LineQueue(memory)];
        const output: Buffer[] = [];
        const kept: string[] = [];
        for (const [index, { thread, length, takes }] of steps.entries()) {
          const queue = thread === 0 ? first : second;
          const line = `${index} ${'é'.repeat(length / 2)}\n`;
          const dropped = queue.droppedLines('access');
          queue.append('access', line);
          if (queue.droppedLines('access') === dropped) kept.push(line);
          queue.writeTo((bytes) => {
            output.push(Buffer.from(bytes.subarray(0, takes)));
            return Math.min(takes, bytes.length);
          });
        }
        first.writeTo((bytes) => {
          output.push(Buffer.from(bytes));
          return bytes.length;
        });
        expect(Buffer.concat(output).toString()).to.equal(kept.join(''));
        expect(kept.length + first.droppedLines('access')).to.equal(steps.length);
      }),
    );
  });

  it('keeps room for the process log when the access log has filled it', () => {
    const queue = new LineQueue(LineQueue.allocate(1024));
    for (let i = 0; i < 100; i++) queue.append('access', 'request\nrequest\n');
    queue.append('process', 'warning\n');
    expect([queue.droppedLines('access'), queue.droppedLines('process')]).to.deep.equal([88, 0]);
    expect(drain(queue).join('')).to.equal(`${'request\n'.repeat(112)}warning\n`);
  });

  it('ends each write with a line, within the size that a pipe takes atomically', () => {
    const queue = new LineQueue(LineQueue.allocate(16_384));
    queue.append('access', `${'x'.repeat(999)}\n`.repeat(9));
    expect(drain(queue).map(({ length }) => length)).to.deep.equal([4000, 4000, 1000]);
  });

  it('lets one thread write at a time, and another take over from a terminated one', () => {
    const memory = LineQueue.allocate(1024);
    const [queue, other] = [new LineQueue(memory), new LineQueue(memory)];
    queue.append('process', 'line\n');
    queue.writeTo(() => {
      expect(drain(other)).to.deep.equal([]);
      other.releaseThread(0);
      expect(drain(other)).to.deep.equal(['line\n']);
      return 0;
    });
    expect(queue.waitingBytes).to.equal(0);
  });
});
