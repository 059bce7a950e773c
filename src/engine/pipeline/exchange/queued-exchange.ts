import type { Place, Waiter } from './queue/backend-queue.js';
import type { WriteOutcome } from '../../transport/transport.js';
import type { BodyChunk } from './body/body-chunk.js';
import type { Fields } from './message/fields.js';
import type { ResponseHead } from './message/heads.js';
import type { UpstreamFailure, UpstreamTarget } from './contracts/upstream.js';
import { failureStatus, PROXY_STATUS } from './responses/proxy-status.js';
import { StagedExchange } from './staged-exchange.js';

/** A slot may be free at any moment, so clients are asked for no more than a pause. */
const RETRY_AFTER = ['retry-after', '1'];
const OVER_LIMIT = [...RETRY_AFTER, PROXY_STATUS, failureStatus({ kind: 'exhausted', detail: '' })];

/**
 * Holds a slot of the backend's concurrency limit from before the first attempt until the backend's response has ended,
 * and waits in the backend's queue if there is none. Only requests that are forwarded get here, so hits never count.
 */
export abstract class QueuedExchange extends StagedExchange implements Waiter {
  #place: Place | undefined = undefined;
  /** Why the request got no slot. */
  #shed: string | undefined = undefined;

  protected get queuedMs(): number {
    return this.#place?.waitedMs ?? 0;
  }

  /** Returns true if the request must not be forwarded now. `forward` is called again when it has a slot. */
  protected awaitSlot(): boolean {
    const target = this.backend?.upstream;
    return target?.hasQueue === true && this.#enterQueue(target);
  }

  #enterQueue(target: UpstreamTarget): boolean {
    if (this.#place && this.#place.state !== 'left') return this.#place.state === 'waiting';
    const entrance = this.services.queues?.entranceOf(target);
    if (!entrance) return false;
    this.#useUpstream(entrance.target);
    if (!entrance.queue || !entrance.concurrency) return false;
    // A collapsed request has already waited for the fetches before it. The time of an upload is the client's own.
    const waitedMs = this.body.bytes === 0 ? performance.now() - this.startedAt : 0;
    const place = entrance.queue.enter(this, entrance, entrance.concurrency, waitedMs);
    if (!place) {
      this.#giveUpWaiting("the backend's queue is full");
      return true;
    }
    this.#place = place;
    this.atEnd(() => {
      place.leave();
    });
    if (place.state === 'active') return false;
    this.body.detach();
    this.hold();
    return true;
  }

  onAdmitted(target: UpstreamTarget): void {
    this.#useUpstream(target);
    if (this.responded) this.#place?.leave();
    else this.forward();
  }

  onQueueTimeout(): void {
    this.#giveUpWaiting("timed out in the backend's queue");
  }

  /** The policy may have been edited since the request was routed. */
  #useUpstream(upstream: UpstreamTarget): void {
    if (this.backend && this.backend.upstream !== upstream) this.backend = { ...this.backend, upstream };
  }

  /** Fails like any attempt, so that the cache may send a stale response. */
  #giveUpWaiting(detail: string): void {
    this.#shed = detail;
    this.isUnavailable = true;
    this.giveUp(503, detail);
  }

  /** The cache would report a response that it must revalidate as 504, but 503 tells the client what to do. */
  override refuse(status: number, detail: string, fields?: readonly string[]): void {
    if (this.#shed === undefined) super.refuse(status, detail, fields);
    else super.refuse(503, this.#shed, this.shedFields);
  }

  get shedFields(): readonly string[] | undefined {
    if (this.#shed === undefined) return undefined;
    return this.backend?.upstream?.endpointCount === 0 ? RETRY_AFTER : OVER_LIMIT;
  }

  protected override relayHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    // A WebSocket would hold its slot for hours.
    if (chunk.last || head.status === 101) this.#place?.leave();
    return super.relayHead(head, chunk);
  }

  protected override relayData(chunk: BodyChunk): WriteOutcome {
    if (chunk.last) this.#place?.leave();
    return super.relayData(chunk);
  }

  protected override relayTrailers(trailers: Fields): void {
    this.#place?.leave();
    super.relayTrailers(trailers);
  }

  protected override giveUp(status: number, detail: string, failure?: UpstreamFailure): void {
    this.#place?.leave();
    super.giveUp(status, detail, failure);
  }

  protected override abandon(): void {
    this.#place?.leave();
    super.abandon();
  }
}
