import { BodyChunk } from '../exchange/body/body-chunk.js';
import type { DownstreamContext } from '../exchange/contracts/downstream.js';
import type { ExchangeRunner } from '../exchange/exchange-runner.js';
import type { TimerWheel } from '../time/timer-wheel.js';
import type { Connection } from '../transport/transport.js';
import { type BufferPool, READ_BYTES } from '../transport/buffer-pool.js';
import { RawRequestHead } from './raw-heads.js';
import { ResponseForm } from './response-encoder.js';
import { newScratch, nextScratch } from './scratch.js';

/** A client connection, as far as its worker knows it. */
interface ServedConnection {
  readonly context: DownstreamContext;
}

/** The bytes begin an HTTP/2 connection by prior knowledge; the callee takes the connection over. */
export type Http2Takeover = (transport: Connection, context: DownstreamContext, received: Buffer) => void;

/** Waits of client connections, in ms. */
export interface DownstreamTimeouts {
  /** Without a byte of a request body that is wanted. */
  readonly bodyMs: number;
  /** Without the client taking a byte of the response. */
  readonly writeMs: number;
  /** For the client to close after the last response. */
  readonly lingerMs: number;
}

export const DEFAULT_DOWNSTREAM_TIMEOUTS: DownstreamTimeouts = {
  bodyMs: 60_000,
  writeMs: 60_000,
  lingerMs: 2_000,
};

/** Nearly every head, with a small body behind it. */
const SCRATCH_BYTES = 32 * 1024;
/** A head of the largest size and what is added to it. */
export const LARGE_SCRATCH_BYTES = 192 * 1024;
/** Heads that wait for a request; each keeps a few KiB. */
const KEPT_HEADS = 256;

/**
 * What the client connections of a worker share. Everything here is used within one call and nothing is kept across
 * returns to the event loop, except buffers and heads that a connection has taken for itself.
 */
export class Http1Worker {
  /** Where reads of all connections without a body in progress land; consumed within `onRead`. */
  readonly landing = Buffer.allocUnsafeSlow(READ_BYTES);
  /** Where heads are written. */
  scratch = newScratch(SCRATCH_BYTES);
  readonly chunk = new BodyChunk();
  readonly form = new ResponseForm();
  readonly runner: ExchangeRunner;
  readonly wheel: TimerWheel;
  readonly buffers: BufferPool;
  readonly timeouts: DownstreamTimeouts;
  readonly http2: Http2Takeover | undefined;
  /** Called with a connection that is no longer served. */
  readonly closed: (connection: ServedConnection) => void;
  /** Connections close after the response in progress. */
  draining = false;
  readonly #heads: RawRequestHead[] = [];

  constructor(options: {
    readonly runner: ExchangeRunner;
    readonly wheel: TimerWheel;
    readonly buffers: BufferPool;
    readonly timeouts: DownstreamTimeouts;
    readonly http2?: Http2Takeover;
    closed(connection: ServedConnection): void;
  }) {
    this.runner = options.runner;
    this.wheel = options.wheel;
    this.buffers = options.buffers;
    this.timeouts = options.timeouts;
    this.http2 = options.http2;
    this.closed = options.closed.bind(undefined);
  }

  takeHead(): RawRequestHead {
    return this.#heads.pop() ?? new RawRequestHead();
  }

  giveHead(head: RawRequestHead): void {
    if (this.#heads.length < KEPT_HEADS) this.#heads.push(head);
  }

  /** The transport keeps the first `end` bytes of the scratch until its write is done. */
  leaveScratch(end: number): void {
    this.scratch = nextScratch(this.scratch, end);
  }
}
