import type { Counters } from '../../../shared/telemetry/engine-counters.js';
import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { TimerWheel } from '../../base/time/timer-wheel.js';
import type { Transport } from '../../transport/transport.js';
import type { BufferPool } from '../../transport/buffer-pool.js';
import { RawResponseHead } from './raw-heads.js';
import { newScratch, nextScratch } from './scratch.js';
import { IS_CHECKING_MODE, poison } from '../../transport/pool.js';

/** The buffer size for a request head followed by a small body. */
const SCRATCH_BYTES = 128 * 1024;

/**
 * The state that a worker's HTTP/1.1 backend connections share. It is used within one call. Nothing is kept across
 * returns to the event loop, except buffers that a connection has taken for itself.
 */
export class Http1UpstreamWorker {
  readonly transport: Transport;
  readonly wheel: TimerWheel;
  readonly counters: Counters;
  readonly buffers: BufferPool;
  /** The buffer that heads are written to. */
  scratch = newScratch(SCRATCH_BYTES);
  /** Valid only during the call that it is passed to. */
  head = new RawResponseHead();
  readonly chunk = new BodyChunk();
  /** The read buffer for idle connections that have no buffer. Any byte that arrives here is unsolicited. */
  readonly trap = Buffer.allocUnsafeSlow(64);

  constructor(options: {
    readonly transport: Transport;
    readonly wheel: TimerWheel;
    readonly counters: Counters;
    readonly buffers: BufferPool;
  }) {
    this.transport = options.transport;
    this.wheel = options.wheel;
    this.counters = options.counters;
    this.buffers = options.buffers;
  }

  count(cell: number, by: number): void {
    this.counters[cell] = (this.counters[cell] ?? 0) + by;
  }

  /** Called after the head was delivered. */
  expireHead(): void {
    if (!IS_CHECKING_MODE) return;
    poison(this.head.fields);
    poison(this.head);
    this.head = new RawResponseHead();
  }

  /** The transport keeps the first `end` bytes of the scratch until its write is done. */
  leaveScratch(end: number): void {
    this.scratch = nextScratch(this.scratch, end);
  }
}
