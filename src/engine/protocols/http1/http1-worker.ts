import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { DownstreamContext } from '../../pipeline/exchange/downstream/downstream.js';
import type { ExchangeRunner } from '../../pipeline/exchange/exchange-runner.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { Connection } from '../../transport/transport.js';
import { type BufferPool, READ_BYTES } from '../../transport/buffer-pool.js';
import { RequestHeadPool } from './raw-heads.js';
import { ResponseForm } from './response-encoder.js';
import { newScratch, nextScratch } from './scratch.js';

/** The worker's view of a client connection. */
interface ServedConnection {
  readonly context: DownstreamContext;
}

/** The bytes begin an HTTP/2 connection by prior knowledge; the callee takes the connection over. */
export type Http2Takeover = (transport: Connection, context: DownstreamContext, received: Buffer) => void;

/** The timeouts of client connections, in ms. */
export interface DownstreamTimeouts {
  /** The maximum wait for the next byte of a request body that is being read. */
  readonly bodyMs: number;
  /** The maximum wait for the client to accept another byte of the response. */
  readonly writeMs: number;
  /** The maximum wait for the client to close after the last response, if no upload is in progress. */
  readonly lingerMs: number;
}

export const DEFAULT_DOWNSTREAM_TIMEOUTS: DownstreamTimeouts = {
  bodyMs: 60_000,
  writeMs: 60_000,
  lingerMs: 2_000,
};

/** Fits nearly every head, followed by a small body. */
const SCRATCH_BYTES = 32 * 1024;
/** Fits a head of the maximum size with the headers that are added to it. */
export const LARGE_SCRATCH_BYTES = 192 * 1024;

/**
 * The state that a worker's client connections share. It is used within one call. Nothing is kept across returns to the
 * event loop, except buffers and heads that a connection has taken for itself.
 */
export class Http1Worker {
  /** The read buffer for all connections without a body in progress. It is consumed within `onRead`. */
  readonly readBuffer = Buffer.allocUnsafeSlow(READ_BYTES);
  /** The buffer that heads are written to. */
  scratch = newScratch(SCRATCH_BYTES);
  readonly heads = new RequestHeadPool();
  readonly chunk = new BodyChunk();
  readonly form = new ResponseForm();
  readonly runner: ExchangeRunner;
  readonly wheel: TimerWheel;
  readonly buffers: BufferPool;
  readonly timeouts: DownstreamTimeouts;
  readonly http2: Http2Takeover | undefined;
  /** Called with a connection that is no longer served. */
  readonly closed: (connection: ServedConnection) => void;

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

  /** The transport keeps the first `end` bytes of the scratch until its write is done. */
  leaveScratch(end: number): void {
    this.scratch = nextScratch(this.scratch, end);
  }
}
