import { performance } from 'node:perf_hooks';
import { PENDING, WRITTEN, type WriteOutcome } from '../../transport/transport.js';
import { BodyChunk } from './body/body-chunk.js';
import { DetachedStream } from './body/detached-stream.js';
import { SWALLOW } from './contracts/step-outcome.js';
import type { UpstreamFailure } from './contracts/upstream.js';
import type { Termination } from './exchange-record.js';
import type { ResponseSource, ResponseTap } from './exchange.js';
import type { Fields } from './message/fields.js';
import { PlainRequestHead, type ResponseHead } from './message/heads.js';
import { RespondingExchange, UNTIL_DRAINED } from './responding-exchange.js';
import { failureStatus, PROXY_STATUS } from './responses/proxy-status.js';

/**
 * Passes a backend's response through the tap to the client, and keeps a fetch for the tap alive without the client. This
 * class does not know how the response is obtained.
 */
export abstract class TappedExchange extends RespondingExchange {
  tap: ResponseTap | undefined = undefined;
  /** The response of the backend is for the tap alone. */
  #swallowing = false;
  /** See `Exchange.separateFetch`. */
  #isFetchSeparate = false;

  protected abstract resumeUpstream(): void;
  /** Abandons the backend request. */
  protected abstract abortUpstream(): void;

  divert(source: ResponseSource): void {
    this.#swallowing = true;
    this.source = source;
  }

  resumeBackend(): void {
    // A client that has not taken a relayed chunk still uses the backend's buffer.
    if (this.#swallowing || !this.isHeldUp) this.resumeUpstream();
  }

  separateFetch(): void {
    this.#isFetchSeparate = true;
  }

  respondWithoutBody(head: ResponseHead): void {
    this.separateFetch();
    // The client's connection may start its next request at once, while the backend's is still delivering a chunk.
    queueMicrotask(() => this.respondHead(head, new BodyChunk().clear(true), UNTIL_DRAINED));
  }

  abandonFetch(): void {
    this.#abortFetch();
    if (this.recorded) this.finish('complete', '');
  }

  /** Whether a response has started, for any recipient, so that no further attempt is possible. */
  protected get isCommitted(): boolean {
    return this.responded || this.#swallowing;
  }

  /** Ends a request that has outlived its client, unless its response has started. */
  protected cancelUnattended(): void {
    if (this.closed || this.isCommitted) return;
    this.stream.abort();
    this.onRequestAbort('the client closed before the response');
  }

  /** Another backend request follows one whose response was swallowed. */
  protected restartFetch(): void {
    this.#swallowing = this.#isFetchSeparate = false;
  }

  /** The backend's response has broken off. */
  protected fetchFailed(detail: string): void {
    if (this.#isFetchSeparate) this.abandonFetch();
    else this.breakOff(detail);
  }

  protected relayHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const isSwallowed = this.tap !== undefined && this.#swallows(this.tap, head, chunk);
    if (chunk.last) this.#endTap(undefined);
    if (isSwallowed) return this.tap?.isBehind === true ? PENDING : WRITTEN;
    this.responded = true;
    return this.relay(head, chunk, this.upstreamHeadAt);
  }

  #swallows(tap: ResponseTap, head: ResponseHead, chunk: BodyChunk): boolean {
    this.#swallowing = tap.onHead(this, head) === SWALLOW;
    if (chunk.length > 0) this.tap?.onData(chunk);
    return this.#swallowing;
  }

  /**
   * Relays to the client what the tap has seen. By the time the client has the last byte, other clients get
   * the same response.
   */
  protected relayData(chunk: BodyChunk): WriteOutcome {
    if (chunk.last && !this.tunnel) this.#endTap(undefined);
    const outcome = this.#swallowing ? WRITTEN : this.send(chunk);
    return outcome === WRITTEN && this.tap?.isBehind === true ? PENDING : outcome;
  }

  protected relayTrailers(trailers: Fields): void {
    this.#endTap(trailers);
    if (!this.#swallowing) this.respondTrailers(trailers);
  }

  /** Called when no attempt produced a response. */
  protected giveUp(status: number, detail: string, failure?: UpstreamFailure): void {
    const { tap } = this;
    this.tap = undefined;
    const isResponded = tap?.onFailure(this, status) ?? false;
    tap?.onAbort();
    if (!isResponded && !this.responded)
      this.refuse(status, detail, failure && [PROXY_STATUS, failureStatus(failure)]);
  }

  #endTap(trailers: Fields | undefined): void {
    const { tap } = this;
    this.tap = undefined;
    tap?.onEnd(trailers);
    if (this.recorded && this.#swallowing) this.finish('complete', '');
  }

  protected abandon(): void {
    this.abortUpstream();
    this.source?.cancel();
    this.#abortFetch();
  }

  #abortFetch(): void {
    const { tap } = this;
    this.abortUpstream();
    this.tap = undefined;
    tap?.onAbort();
  }

  /** The client's part is over, and the fetch continues for the store. */
  protected detach(termination: Termination, detail: string): void {
    const { stream, source } = this;
    this.record(termination, detail, performance.now());
    this.request = PlainRequestHead.of(this.request);
    this.responded = true;
    this.stream = new DetachedStream(this.context);
    if (this.#isFetchSeparate) this.stopClock();
    stream.release();
    // A source that waits for the client would never release its body.
    if (this.#swallowing) {
      this.source = undefined;
      source?.cancel();
    } else if (this.isHeldUp) source?.resume();
    this.resumeUpstream();
  }

  protected override finish(termination: Termination, detail: string, now = 0): void {
    if (this.closed) return;
    if (this.#isFetchSeparate && this.tap) {
      if (termination === 'complete' && !this.recorded && this.tap.wantsRest()) {
        this.detach(termination, detail);
        return;
      }
      this.#abortFetch();
    }
    super.finish(termination, detail, now);
  }
}
