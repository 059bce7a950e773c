import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { Failover } from '../exchange/attempts/failover.js';
import { isUnanswered } from '../exchange/attempts/retry-rules.js';
import { BodyChunk } from '../exchange/body/body-chunk.js';
import { BodyStore } from '../exchange/body/body-store.js';
import {
  CERTAIN,
  type EndpointConnector,
  FRESH,
  type UpstreamFailure,
  type UpstreamHandler,
  type UpstreamStream,
  type UpstreamTarget,
} from '../exchange/contracts/upstream.js';
import type { RequestBodyTap } from '../exchange/exchange.js';
import type { RequestHead, ResponseHead } from '../exchange/message/heads.js';
import { Timer, type TimerWheel } from '../../base/time/timer-wheel.js';
import { FAILED, PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';

/** How much of a body may wait for a mirror that is slower than the backend. */
const MAX_QUEUED_BYTES = 256 * 1024;
/** From the last byte that the client sent to the end of the mirror's response. */
const TIMEOUT_MS = 30_000;
const NOTHING = Buffer.alloc(0);

interface Attempt {
  readonly upstream: UpstreamTarget;
  readonly connector: EndpointConnector;
  readonly head: RequestHead;
}

/** One mirrored request. It is dropped as soon as it would cost more than its limits. */
export class MirroredRequest extends Timer implements UpstreamHandler, RequestBodyTap {
  readonly #wheel: TimerWheel;
  readonly #namespace: string;
  readonly #onEnd: (isCompleted: boolean) => void;
  readonly #queue: BodyStore;
  /** Bytes that the connection has accepted but not sent yet. */
  readonly #unsent: MemoryLease;
  #stream: UpstreamStream | undefined;
  #attempt: Attempt | undefined;
  #failover: Failover | undefined;
  /** The body that a new connection was given, until that connection is known to be open. */
  #replay: BodyStore | undefined;
  /** The bytes given to the connection, and whether they were the last. */
  #sentBytes = 0;
  #isEndSent = false;
  #isBlocked = false;
  #isEndQueued = false;
  #hasResponse = false;
  #isOver = false;

  constructor(wheel: TimerWheel, namespace: string, onEnd: (isCompleted: boolean) => void) {
    super();
    this.#wheel = wheel;
    this.#namespace = namespace;
    this.#onEnd = onEnd;
    this.#queue = new BodyStore('mirror', namespace);
    this.#unsent = new MemoryLease('mirror', namespace);
  }

  open(upstream: UpstreamTarget, connector: EndpointConnector, head: RequestHead): void {
    this.#isEndSent = head.contentLength === 0;
    this.#open({ upstream, connector, head });
    if (!this.#isEndSent && this.#stream?.reused === false)
      this.#replay = new BodyStore('mirror', this.#namespace);
    this.#wheel.arm(this, TIMEOUT_MS);
  }

  #open(attempt: Attempt): void {
    const { connector, head } = attempt;
    const sent = this.#replay?.join() ?? NOTHING;
    const chunk = new BodyChunk().set(sent, 0, sent.length, this.#isEndSent);
    const reuse = this.#failover?.hasReplaced === true ? FRESH : CERTAIN;
    this.#attempt = attempt;
    connector.reachability?.requested();
    this.#stream = connector.open({ head, chunk, reuse, namespace: this.#namespace }, this);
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
    this.#blameEndpoint();
    this.#drop();
  }

  /** An endpoint that still waits for the body is not to blame. */
  #blameEndpoint(): void {
    if (this.#isEndSent && !this.#hasResponse) this.#attempt?.connector.reachability?.unanswered();
  }

  onUpstreamDrain(): void {
    this.#forgetReplay();
    this.#sendQueued();
  }

  #sendQueued(): void {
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

  onUpstreamHead({ status }: ResponseHead, chunk: BodyChunk): WriteOutcome {
    this.#hasResponse = true;
    this.#attempt?.connector.reachability?.responded(status);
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

  onUpstreamFailure(failure: UpstreamFailure): void {
    const attempt = this.#attempt;
    if (isUnanswered(failure, this.#stream?.reused ?? false)) this.#blameEndpoint();
    const next = attempt && this.#nextAfter(attempt, failure);
    if (!next) {
      this.#end(false);
      return;
    }
    this.#open({ ...attempt, connector: next });
    this.#sendQueued();
  }

  #nextAfter(
    { upstream, connector, head }: Attempt,
    failure: UpstreamFailure,
  ): EndpointConnector | undefined {
    if (this.#isOver || this.#hasResponse || this.#sentBytes !== (this.#replay?.bytes ?? 0)) return undefined;
    const failover = (this.#failover ??= new Failover());
    const outcome = { failure, method: head.method, reused: this.#stream?.reused ?? false };
    return failover.follow(failover.decide(undefined, outcome), upstream, connector.endpoint);
  }

  #forgetReplay(): void {
    this.#replay?.release();
    this.#replay = undefined;
  }

  #send(bytes: Buffer, isLast: boolean): void {
    const chunk = new BodyChunk().set(bytes, 0, bytes.length, isLast);
    this.#sentBytes += bytes.length;
    this.#isEndSent = isLast;
    this.#isBlocked = this.#stream?.sendData(chunk) === PENDING;
    if (this.#isBlocked && !this.#isOver && !this.#unsent.grow(bytes.length)) this.#drop();
    if (this.#sentBytes > MAX_QUEUED_BYTES || this.#replay?.add(chunk) === false) this.#forgetReplay();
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
    this.#forgetReplay();
    this.#onEnd(isCompleted);
  }
}
