/**
 * Compression on the event loop. Node's documented streams copy each chunk, send it to the thread pool and allocate its
 * output, which costs as much as compressing it. Their handle has a synchronous write, which is undocumented.
 */
import type { Transform } from 'node:stream';

import type { ContentCoding } from '../../../../shared/ir/http.js';
import type { Logger } from '../../../../shared/telemetry/logger.js';
import { messageOf } from '../../../../shared/util/errors.js';
import { Block, BLOCK_BYTES, BLOCK_END } from '../body/block-queue.js';
import { BodyChunk } from '../body/body-chunk.js';
import { ENCODERS } from './encoders.js';

interface ZlibStream extends Transform {
  readonly _handle: {
    writeSync(...call: [flush: number, ...input: Range, ...output: Range]): void;
  };
  /** The room that the last write has left in the output, and the input that it has not read. */
  readonly _writeState: Uint32Array;
  reset(): void;
}

type Range = [bytes: Buffer, start: number, length: number];

/** The finished encoders of each coding that a thread keeps for reuse. */
const MAX_IDLE = 4;
/** The smallest output buffer that a stream can have. It is not used. */
const UNUSED_OUTPUT = 64;

/** Compresses one body. */
export class InlineEncoder {
  readonly #coding: ContentCoding;
  readonly #idle: ZlibStream[];
  /** Undefined once the body has ended. */
  #stream: ZlibStream | undefined;

  constructor(coding: ContentCoding, idle: ZlibStream[]) {
    this.#coding = coding;
    this.#idle = idle;
    // `encode` throws the error.
    this.#stream =
      idle.pop() ?? (ENCODERS[coding].stream(UNUSED_OUTPUT).on('error', () => undefined) as ZlibStream);
  }

  /** Compresses at most `BLOCK_BYTES`, and flushes them, so that streamed events are not delayed. Throws if the library fails. */
  encode({ buffer, start, length, last }: BodyChunk): Block {
    const stream = this.#stream;
    if (!stream) throw new Error('the body has already ended');
    const { flush, finish } = ENCODERS[this.#coding];
    const block = new Block();
    stream._handle.writeSync(
      last ? finish : flush,
      buffer,
      start,
      length,
      block.buffer,
      block.end,
      BLOCK_END - block.end,
    );
    const room = stream._writeState[0] ?? 0;
    if (stream.destroyed || room === 0 || stream._writeState[1] !== 0)
      throw stream.errored ?? new Error('the output exceeds its buffer');
    block.end = BLOCK_END - room;
    if (last && this.#idle.length < MAX_IDLE) {
      stream.reset();
      if (stream.errored === null) this.#idle.push(stream);
      this.#stream = undefined;
    } else if (last) this.close();
    return block;
  }

  /** An encoder whose body is incomplete is never reused. */
  close(): void {
    this.#stream?.destroy();
    this.#stream = undefined;
  }
}

/** The encoders of a thread. Each coding is tested on first use. */
export class InlineEncoders {
  readonly #logger: Pick<Logger, 'warn'>;
  readonly #idle = new Map<ContentCoding, ZlibStream[] | 'unusable'>();

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger;
  }

  /** Undefined if the coding has failed its self-test. */
  open(coding: ContentCoding): InlineEncoder | undefined {
    const idle = this.#idle.get(coding) ?? this.#test(coding);
    return idle === 'unusable' ? undefined : new InlineEncoder(coding, idle);
  }

  #test(coding: ContentCoding): ZlibStream[] | 'unusable' {
    let idle: ZlibStream[] | 'unusable' = [];
    try {
      selfTest(coding, idle);
    } catch (error) {
      idle = 'unusable';
      this.#logger.warn(
        { node: process.version, reason: messageOf(error) },
        `the handle of ${coding} streams is unusable, compressing on the thread pool`,
      );
    }
    this.#idle.set(coding, idle);
    return idle;
  }
}

/** Throws unless bodies decode to their input, and a reused encoder produces what a new one does. */
function selfTest(coding: ContentCoding, idle: ZlibStream[]): void {
  const text = Buffer.from(Array.from({ length: BLOCK_BYTES >> 6 }, (_, n) => n * n).join(' '));
  const compress = (cuts: readonly number[]): Buffer => {
    const encoder = new InlineEncoder(coding, idle);
    const parts = cuts.map((end, index) => {
      const block = encoder.encode(new BodyChunk().set(text, cuts[index - 1] ?? 0, end, end === text.length));
      const bytes = block.toChunk(false).copy();
      block.release();
      return bytes;
    });
    const body = Buffer.concat(parts);
    if (!ENCODERS[coding].decode(body).equals(text)) throw new Error('the output is wrong');
    return body;
  };
  const first = compress([text.length]);
  compress([100, 3000, text.length]);
  if (!compress([text.length]).equals(first)) throw new Error('a reset changes the output');
}
