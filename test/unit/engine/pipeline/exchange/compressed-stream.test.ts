import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';

import { expect } from 'chai';
import * as fc from 'fast-check';

import { BLOCK_BYTES } from '../../../../../src/engine/pipeline/exchange/body/block-queue.js';
import { BodyChunk } from '../../../../../src/engine/pipeline/exchange/body/body-chunk.js';
import { CompressedStream } from '../../../../../src/engine/pipeline/exchange/compression/compressed-stream.js';
import { ENCODERS } from '../../../../../src/engine/pipeline/exchange/compression/encoders.js';
import { InlineEncoders } from '../../../../../src/engine/pipeline/exchange/compression/inline-encoders.js';
import { FieldList } from '../../../../../src/engine/pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../../../../src/engine/pipeline/exchange/message/heads.js';
import { PENDING, WRITTEN, type WriteOutcome } from '../../../../../src/engine/transport/transport.js';
import type { ContentCoding } from '../../../../../src/shared/ir/http.js';
import { Client } from '../../../../support/engine/exchange-between.js';

const CODINGS = ['gzip', 'br', 'zstd'] as const;
const warnings: unknown[] = [];
const logger = { warn: (...line: unknown[]) => void warnings.push(line) };

/** Like a socket, it reads the bytes of a pending write only when it drains. */
class SlowClient extends Client {
  readonly parts: Buffer[] = [];
  pending: Buffer | undefined;
  isEnded = false;

  constructor(readonly isSlow: () => boolean) {
    super();
  }

  override sendData(chunk: BodyChunk): WriteOutcome {
    expect([this.pending, this.isEnded]).to.deep.equal([undefined, false]);
    this.isEnded = chunk.last;
    if (this.isSlow()) this.pending = chunk.view();
    else this.parts.push(chunk.copy());
    return this.pending ? PENDING : WRITTEN;
  }

  drain(): boolean {
    const { pending } = this;
    this.pending = undefined;
    if (pending) this.parts.push(Buffer.from(pending));
    return pending !== undefined;
  }
}

interface Plan {
  readonly coding: ContentCoding;
  readonly sizes: readonly number[];
  readonly slowWrites: readonly boolean[];
  readonly hasTrailers: boolean;
  readonly isText: boolean;
}

/** A producer that reuses its buffer at once, and whose trailers do not wait for a drain. */
class Transfer {
  readonly client: SlowClient;
  readonly stream: CompressedStream;
  readonly sent: Buffer[] = [];
  isOver = false;
  causes: unknown[] = [];

  constructor(
    encoders: InlineEncoders,
    readonly plan: Plan,
  ) {
    let writes = 0;
    this.client = new SlowClient(() => plan.slowWrites[writes++ % plan.slowWrites.length] ?? false);
    this.stream = new CompressedStream(this.client, this, encoders.open(plan.coding)!);
  }

  onResponseDrain(): void {
    if (this.stream.drained()) this.produce();
  }

  onRequestAbort(_detail: string, cause?: string): void {
    this.causes.push(cause);
  }

  produce(): void {
    const { sizes, hasTrailers, isText } = this.plan;
    for (const size of sizes.slice(this.sent.length)) {
      const bytes = isText ? Buffer.from(randomBytes(size).toString('hex', 0, size >> 1)) : randomBytes(size);
      const isLast = this.sent.push(Buffer.from(bytes)) === sizes.length;
      const chunk = new BodyChunk().set(bytes, 0, bytes.length, isLast && !hasTrailers);
      const outcome =
        this.sent.length === 1
          ? this.stream.sendHead(new PlainResponseHead(200), chunk)
          : this.stream.sendData(chunk);
      bytes.fill(0);
      if (isLast && hasTrailers) this.stream.sendTrailers(new FieldList(['x-sum', '7']));
      if (outcome !== WRITTEN || (isLast && hasTrailers)) return;
    }
    this.isOver = true;
    this.stream.release();
  }
}

const FAST: Plan = { coding: 'gzip', sizes: [], slowWrites: [], hasTrailers: false, isText: true };

describe('compression on the event loop', function () {
  this.timeout(120_000);

  it('gives each of several slow clients exactly its own body', async () => {
    const encoders = new InlineEncoders(logger);
    const size = fc.oneof(fc.nat(100), fc.nat(200_000), fc.constant(BLOCK_BYTES));
    const plan = fc.record({
      coding: fc.constantFrom(...CODINGS),
      sizes: fc.array(size, { minLength: 1, maxLength: 4 }),
      slowWrites: fc.array(fc.boolean(), { maxLength: 4 }),
      hasTrailers: fc.boolean(),
      isText: fc.boolean(),
    });
    const property = fc.property(fc.array(plan, { minLength: 2, maxLength: 7 }), async (plans) => {
      const transfers = plans.map((each) => new Transfer(encoders, each));
      for (const transfer of transfers) transfer.produce();
      for (let turn = 0; turn < 200 && transfers.some(({ isOver }) => !isOver); turn++) {
        await nextTurn();
        for (const [index, transfer] of transfers.entries())
          if ((turn + index) % 3 === 0 && transfer.client.drain()) transfer.onResponseDrain();
      }
      for (const { client, sent, isOver, plan: own } of transfers) {
        expect([isOver, client.isEnded, client.received.includes('trailers x-sum 7')]).to.deep.equal([
          true,
          !own.hasTrailers,
          own.hasTrailers,
        ]);
        expect(ENCODERS[own.coding].decode(Buffer.concat(client.parts)).equals(Buffer.concat(sent))).to.equal(
          true,
        );
      }
    });
    await fc.assert(property, { numRuns: 40 });
    expect(warnings).to.deep.equal([]);
  });

  for (const sizes of [[2_000_000], Array<number>(100).fill(20_000)])
    it(`takes at most one block of ${sizes.length} chunks in each iteration`, async () => {
      const transfer = new Transfer(new InlineEncoders(logger), { ...FAST, sizes, isText: false });
      const steps: number[] = [];
      transfer.produce();
      while (!transfer.isOver) {
        steps.push(Buffer.concat(transfer.client.parts.splice(0)).length);
        await nextTurn();
      }
      // Random bytes do not shrink, so the output measures the input.
      expect(Math.max(...steps)).to.be.within(BLOCK_BYTES / 2, BLOCK_BYTES * 1.05);
    });

  it('sends nothing after the client has left, and does not reuse the encoder', async () => {
    const encoders = new InlineEncoders(logger);
    const left = new Transfer(encoders, { ...FAST, sizes: [1000, 500_000] });
    left.produce();
    left.stream.release();
    const next = new Transfer(encoders, { ...FAST, sizes: [1000] });
    next.produce();
    await nextTurn();
    expect(left.client.parts).to.have.length(1);
    expect(ENCODERS.gzip.decode(Buffer.concat(next.client.parts))).to.deep.equal(next.sent[0]);
  });

  it('aborts the response if the encoder fails', () => {
    const encoder = new InlineEncoders(logger).open('gzip')!;
    const transfer = new Transfer({ open: () => encoder } as unknown as InlineEncoders, {
      ...FAST,
      sizes: [10],
    });
    encoder.close();
    transfer.produce();
    expect([transfer.causes, transfer.client.received]).to.deep.equal([['compression-failed'], ['abort']]);
  });

  for (const [what, change] of Object.entries({
    'is missing': { _handle: undefined },
    'reports its state elsewhere': { _writeState: new Uint32Array([81_900, 0]) },
    'cannot be reset': { reset: () => undefined },
  }))
    it(`is not used, with one warning, if the handle ${what}`, () => {
      const lines: unknown[] = [];
      const encoders = new InlineEncoders({ warn: (...line: unknown[]) => void lines.push(line) });
      const { stream } = ENCODERS.gzip;
      Object.assign(ENCODERS.gzip, { stream: () => Object.assign(stream(), change) });
      try {
        expect([encoders.open('gzip'), encoders.open('gzip')]).to.deep.equal([undefined, undefined]);
      } finally {
        Object.assign(ENCODERS.gzip, { stream });
      }
      expect(lines).to.have.length(1);
      expect(encoders.open('br')).not.to.equal(undefined);
    });
});
