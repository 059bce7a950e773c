import { MemoryLease } from '../../shared/util/memory-budget.js';
import { BodyChunk } from '../exchange/body/body-chunk.js';
import { BodyStore } from '../exchange/body/body-store.js';
import {
  CERTAIN,
  type EndpointConnector,
  type UpstreamHandler,
  type UpstreamStream,
} from '../exchange/contracts/upstream.js';
import type { RequestBodyTap } from '../exchange/exchange.js';
import type { RequestHead } from '../exchange/message/heads.js';
import { Timer, type TimerWheel } from '../time/timer-wheel.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../transport/transport.js';

/** How much of a body may wait for a mirror that is slower than the backend. */
const MAX_QUEUED_BYTES = 256 * 1024;
/** From the last byte that the client sent to the end of the mirror's response. */
const TIMEOUT_MS = 30_000;

/** One mirrored request. It is dropped as soon as it would cost more than its limits. */
export class MirroredRequest extends Timer implements UpstreamHandler, RequestBodyTap {
  readonly #wheel: TimerWheel;
  readonly #namespace: string;
  readonly #onEnd: (isCompleted: boolean) => void;
  readonly #queue: BodyStore;
  /** Bytes that the connection has accepted but not sent yet. */
  readonly #unsent: MemoryLease;
  #stream: UpstreamStream | undefined;
  #isBlocked = false;
  #isEndQueued = false;
  #isOver = false;

  constructor(wheel: TimerWheel, namespace: string, onEnd: (isCompleted: boolean) => void) {
    super();
    this.#wheel = wheel;
    this.#namespace = namespace;
    this.#onEnd = onEnd;
    this.#queue = new BodyStore('mirror', namespace);
    this.#unsent = new MemoryLease('mirror', namespace);
  }

  open(connector: EndpointConnector, head: RequestHead): void {
    const chunk = new BodyChunk().clear(head.contentLength === 0);
    this.#stream = connector.open({ head, chunk, reuse: CERTAIN, namespace: this.#namespace }, this);
    this.#wheel.arm(this, TIMEOUT_MS);
  }

  onBody(chunk: BodyChunk): void {
    if (this.#isOver) return;
    this.#wheel.arm(this, TIMEOUT_MS);
    if (!this.#isBlocked) this.#send(chunk.copy(), chunk.last);
    else if (this.#queue.bytes + chunk.length > MAX_QUEUED_BYTES || !this.#queue.add(chunk)) this.#drop();
    else this.#isEndQueued = chunk.last;
  }

  onBodyAbort(): void {
    this.#drop();
  }

  override expire(): void {
    this.#drop();
  }

  onUpstreamDrain(): void {
    this.#isBlocked = false;
    this.#unsent.release();
    const [bytes, isLast] = [this.#queue.join(), this.#isEndQueued];
    this.#queue.release();
    this.#isEndQueued = false;
    if (bytes.length > 0 || isLast) this.#send(bytes, isLast);
  }

  onUpstreamInformational(): void {
    // Responses are discarded.
  }

  onUpstreamHead(_head: unknown, chunk: BodyChunk): WriteOutcome {
    return this.onUpstreamData(chunk);
  }

  onUpstreamData(chunk: BodyChunk): WriteOutcome {
    if (this.#isOver) return FAILED;
    if (chunk.last) this.#end(true);
    return WRITTEN;
  }

  onUpstreamTrailers(): void {
    this.#end(true);
  }

  onUpstreamFailure(): void {
    this.#end(false);
  }

  #send(bytes: Buffer, isLast: boolean): void {
    this.#isBlocked = this.#stream?.sendData(new BodyChunk().set(bytes, 0, bytes.length, isLast)) === PENDING;
    if (this.#isBlocked && !this.#isOver && !this.#unsent.grow(bytes.length)) this.#drop();
  }

  #drop(): void {
    if (this.#isOver) return;
    this.#stream?.abort();
    this.#end(false);
  }

  #end(isCompleted: boolean): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#wheel.remove(this);
    this.#queue.release();
    this.#unsent.release();
    this.#onEnd(isCompleted);
  }
}
