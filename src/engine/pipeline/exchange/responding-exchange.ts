import { performance } from 'node:perf_hooks';
import type { Compression, ContentCoding } from '../../../shared/ir/http.js';
import * as counter from '../../../shared/telemetry/engine-counters.js';
import { MemoryLease } from '../../../shared/util/memory-budget.js';
import { FAILED, PENDING, WRITTEN, type FileSpan, type WriteOutcome } from '../../transport/transport.js';
import type { BackendCheck } from './backend-checks.js';
import type { ResponsePace } from './body/byte-allowance.js';
import { CompressedStream } from './body/compressed-stream.js';
import { alignNotModified, CompressibleHead } from './compression/compressible-head.js';
import { ENCODERS, MAX_WHOLE_BYTES } from './compression/encoders.js';
import { codingFor } from './message/content-codings.js';
import type { Termination } from './exchange-record.js';
import type {
  Exchange,
  RequestBodyTap,
  ResponseSource,
  StoredBody,
  BodyFilter,
  ResponseTap,
} from './exchange.js';
import type { Fields } from './message/fields.js';
import type { ErrorResponse, PageCause } from './responses/error-pages.js';
import { gatewayResponse } from './responses/gateway-response.js';
import { grpcResponse, grpcTrailers, isGrpc } from './responses/grpc-response.js';
import { PlainResponseHead, type ResponseHead, type SharedResponseHead } from './message/heads.js';
import { addResponseFields, dateNow } from './message/own-fields.js';
import { PacedStream } from './body/paced-stream.js';
import { BodyChunk } from './body/body-chunk.js';
import { applyOwnResponseSteps, applyResponseSteps, changesResponses } from './responses/response-steps.js';
import { PROXY_STATUS, type RefusalCause, refusalStatus } from './responses/proxy-status.js';
import { TimedExchange } from './timed-exchange.js';
import type { Tunnel } from './tunnel.js';
import { CPU_LIMIT_EXCEEDED } from '../../../shared/util/cpu-meter.js';
import { MeteredStream } from './body/metered-stream.js';
import type { StepFailure } from './contracts/filter-effects.js';
import type { QueuedMirror } from './mirror-queue.js';

/** Passed down within one call, never kept. */
const scratch = new BodyChunk();

/**
 * Sends the response of an exchange to the client. The response is generated here, streamed by another layer,
 * or comes from a backend. The exchange ends with the response.
 */
export abstract class RespondingExchange extends TimedExchange implements Exchange {
  abstract tap: ResponseTap | undefined;
  isHeldUp = false;
  protected source: ResponseSource | undefined = undefined;
  /** A response was begun towards the client. */
  protected responded = false;
  /** Everything was written, but the client has not accepted the last chunk, which the source still owns. */
  protected isSent = false;
  /** No backend could be reached. */
  protected isUnavailable = false;
  /**
   * The error is known, and its page is being fetched from a service. Other results of the request are
   * ignored.
   */
  protected awaitsPage = false;
  /** Set after a 101, when the exchange becomes a tunnel. */
  protected tunnel: Tunnel | undefined = undefined;
  /** The pacing wrapper of the stream, if the response's bandwidth is limited. */
  protected paced: PacedStream | undefined = undefined;
  /** The compressing wrapper, if the response is compressed. Compression comes before pacing. */
  protected compressed: CompressedStream | undefined = undefined;
  #paces: readonly ResponsePace[] = NO_PACES;
  #onEnd: (() => void) | undefined = undefined;
  #bodyFilter: BodyFilter | undefined = undefined;

  abstract limitBody(maxBytes: number, setting: string): boolean;
  abstract proceed(): void;
  abstract reroute(): boolean;
  abstract matchingRule(): Exchange['rule'];
  abstract isFirstPass(key: string): boolean;
  abstract forward(): void;
  abstract forwardElsewhere(): boolean;
  abstract addCheck(check: BackendCheck): void;
  abstract addMirror(mirror: QueuedMirror): void;
  abstract respondForBackend(head: ResponseHead, body?: Buffer): void;
  abstract collectBody(limit: number, done: (body: Buffer | undefined, start?: Buffer) => void): void;
  abstract tapBody(tap: RequestBodyTap): void;
  /** Called when the client disconnects. */
  abstract onRequestAbort(detail: string): void;
  abstract onResponseDrain(): void;
  abstract divert(source: ResponseSource): void;
  abstract resumeBackend(): void;
  abstract separateFetch(): void;
  abstract respondWithoutBody(head: ResponseHead): void;
  abstract abandonFetch(): void;
  /** Cancels the producer of the response, because the rest is not needed. */
  protected abstract abandon(): void;

  limitPace(pace: ResponsePace): void {
    this.#paces = [...this.#paces, pace];
  }

  filterBody(filter: BodyFilter): void {
    const earlier = this.#bodyFilter;
    this.#bodyFilter = earlier ? (stream) => earlier(filter(stream)) : filter;
  }

  atEnd(callback: () => void): void {
    const earlier = this.#onEnd;
    this.#onEnd = earlier
      ? () => {
          earlier();
          callback();
        }
      : callback;
  }

  // — a whole response —

  sendResponse(head: ResponseHead, body = EMPTY, isError = false): void {
    if (this.closed || this.responded) return;
    this.credentials?.seal();
    const failure = applyOwnResponseSteps(this, head, isError);
    if (failure) this.refuse(failure.status, failure.message);
    else this.#respondWith(head, body, 'complete', '');
  }

  refuse(status: number, detail: string, fields: readonly string[] = NO_FIELDS): void {
    // Error pages and response steps may belong to a lower trust level.
    this.credentials?.seal();
    const cause = {
      status,
      isUnavailable: this.isUnavailable,
      isBlocked: this.checks?.refusal !== undefined,
    };
    const page: ErrorResponse = isGrpc(this.request)
      ? { head: grpcResponse(status, detail), body: EMPTY }
      : (this.errorPages?.pageFor(cause) ?? gatewayResponse(status, this.#publicCause(status, detail)));
    const send = ({ head, body }: ErrorResponse): void => {
      for (let i = 0; i + 1 < fields.length; i += 2) head.fields.add(fields[i] ?? '', fields[i + 1] ?? '');
      if (status >= 400 && !fields.includes(PROXY_STATUS))
        head.fields.add(PROXY_STATUS, refusalStatus(status, this.#refusalCause()));
      applyOwnResponseSteps(this, head, true);
      this.#respondWith(head, body, 'gateway', detail);
    };
    if (page.service) this.#awaitPage(page, cause, send);
    else send(page);
  }

  /** A 413 names the setting to change, and a check writes its refusal for the client. Other causes are only logged. */
  #publicCause(status: number, detail: string): string {
    return status === 413 || this.checks?.refusal?.detail === detail ? detail : '';
  }

  #refusalCause(): RefusalCause {
    if (!this.rule) return 'no-route';
    if (this.rule.refusal ?? this.backend?.refusal) return 'configuration';
    return this.isUnavailable ? 'no-endpoint' : 'request';
  }

  /**
   * Sends the page once its service has returned it. A failure of that service never triggers another page
   * request.
   */
  #awaitPage(page: ErrorResponse, cause: PageCause, send: (page: ErrorResponse) => void): void {
    if (this.closed || this.responded) return;
    this.responded = true;
    this.awaitsPage = true;
    this.abandon();
    this.source = undefined;
    this.stopClock();
    void page.service?.fetchPage(this, cause).then((given) => {
      if (this.closed) return;
      this.responded = false;
      send(given ?? page);
    });
  }

  drop(detail: string): void {
    if (this.closed || this.responded) return;
    this.responded = true;
    this.abandon();
    this.stream.abort();
    this.finish('gateway', detail);
  }

  #respondWith(head: ResponseHead, body: Buffer, termination: Termination, detail: string): void {
    if (this.closed || this.responded) return;
    this.responded = true;
    this.abandon();
    if (!head.fields.has('date')) head.fields.addBlock(dateNow());
    this.status = head.status;
    this.responseHeadAt = performance.now();
    scratch.set(body, 0, body.length, true);
    this.responseBytes = scratch.length;
    if (this.stream.sendHead(head, scratch) === FAILED) this.onRequestAbort('the client disconnected');
    else this.finish(termination, detail, this.responseHeadAt);
  }

  // — a response from another layer —

  respondHead(head: ResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    if (this.closed || this.responded) return FAILED;
    this.responded = true;
    this.source = source;
    return this.relay(head, chunk, performance.now());
  }

  respondShared(head: SharedResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    if (this.closed || this.responded) return FAILED;
    this.responded = true;
    this.source = source;
    return this.#transmit(
      changesResponses(this) ? PlainResponseHead.of(head) : head,
      chunk,
      performance.now(),
    );
  }

  respondData(chunk: BodyChunk): WriteOutcome {
    return this.closed ? FAILED : this.send(chunk);
  }

  respondFile(span: FileSpan): WriteOutcome | undefined {
    if (this.closed) return FAILED;
    const { length } = span;
    const outcome = this.stream.sendFile?.(span);
    this.responseBytes += length - span.length;
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.onRequestAbort('the client disconnected');
    return outcome;
  }

  respondTrailers(trailers: Fields): void {
    if (this.closed) return;
    this.stream.sendTrailers(trailers);
    if (this.compressed || this.paced?.isHolding) this.isHeldUp = true;
    this.#complete(performance.now());
  }

  respondAbort(detail: string): void {
    this.source = undefined;
    if (!this.closed) this.breakOff(detail);
  }

  // — to the client —

  /** Sends the head of a backend's or stored response. */
  protected relay(head: ResponseHead, chunk: BodyChunk, now: number): WriteOutcome {
    addResponseFields(head);
    return this.#transmit(head, chunk, now);
  }

  /** Sends a head that already has the gateway's own headers, with the rule's changes applied. */
  #transmit(head: ResponseHead, chunk: BodyChunk, now: number): WriteOutcome {
    const page = this.errorPages?.replace(head);
    if (page && !isGrpc(this.request)) return this.#sendPage(page, head.status, chunk.last);
    const failure = applyResponseSteps(this, head);
    if (failure) return this.#refuseInstead(failure, chunk.last);
    if (this.#paces !== NO_PACES && head.status !== 101) this.#pace();
    this.status = head.status;
    this.responseHeadAt = now;
    const compression = this.rule?.compression;
    return compression && !this.recorded
      ? this.#negotiate(compression, head, chunk)
      : this.#sendHead(head, chunk);
  }

  /** Fails closed: the response steps that were cut short may remove or add headers that protect the client. */
  #refuseInstead({ status, message }: StepFailure, isOver: boolean): WriteOutcome {
    if (isOver) this.source = undefined;
    this.responded = false;
    this.refuse(status, message);
    return isOver ? WRITTEN : FAILED;
  }

  #sendHead(head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    const isOver = chunk.last;
    this.responseBytes += chunk.length;
    // The filter wraps the other streams, so it sees the body before compression.
    if (this.#bodyFilter) this.stream = new MeteredStream(this.#bodyFilter(this.stream), this);
    const outcome = this.stream.sendHead(head, chunk);
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.#writeFailed();
    else if (isOver) this.#complete(this.responseHeadAt);
    // A stored response is complete, so only the connection limits how slowly it is read.
    else if (this.source?.stored) this.stopClock();
    else this.awaitBytes();
    return outcome;
  }

  #pace(): void {
    this.paced = new PacedStream(this.stream, this, this.services.deadlines.wheel, this.#paces);
    this.stream = this.paced;
  }

  // — compression: `responseBytes` counts the bytes before it —

  #negotiate(compression: Compression, head: ResponseHead, chunk: BodyChunk): WriteOutcome {
    if (head.status === 304) {
      alignNotModified(compression, this.request, head, codingFor(compression, this.request) !== undefined);
      return this.#sendHead(head, chunk);
    }
    const heads = CompressibleHead.of(compression, head);
    const coding = heads && codingFor(compression, this.request);
    if (!coding) return this.#sendHead(heads?.plain ?? head, chunk);
    // RFC 9110 §9.3.2: HEAD gets the headers of GET, without a length that only compressing would tell.
    if (this.originalMethod === 'HEAD') return this.#sendHead(heads.encoded(coding, -1), chunk);
    // A stored compressed copy has the unfiltered body.
    const stored = this.#bodyFilter ? undefined : this.source?.stored;
    if (!stored) return this.#compress(heads, coding, chunk);
    return this.#sendEncoded(heads, coding, stored) ?? this.#awaitEncoded(heads, coding, stored);
  }

  /** Returns undefined if the cache has no copy in this coding. */
  #sendEncoded(heads: CompressibleHead, coding: ContentCoding, stored: StoredBody): WriteOutcome | undefined {
    const length = stored.useEncoded(coding);
    if (length === undefined) return undefined;
    this.responseBytes = heads.plain.contentLength - length;
    return this.#sendHead(heads.encoded(coding, length), stored.firstChunk());
  }

  #awaitEncoded(heads: CompressibleHead, coding: ContentCoding, stored: StoredBody): WriteOutcome {
    const isComing = stored.encode(coding, () => {
      if (this.closed) return;
      this.responseHeadAt = performance.now();
      const outcome =
        this.#sendEncoded(heads, coding, stored) ?? this.#compress(heads, coding, stored.firstChunk());
      if (outcome === WRITTEN) this.source?.resume();
    });
    return isComing ? PENDING : this.#compress(heads, coding, stored.firstChunk());
  }

  /** Compresses for this client alone. If memory or CPU time is short, the body is sent as it is. */
  #compress(heads: CompressibleHead, coding: ContentCoding, chunk: BodyChunk): WriteOutcome {
    const isWhole = chunk.last && chunk.length <= MAX_WHOLE_BYTES && !this.#bodyFilter;
    const memory = new MemoryLease('compression', this.rule?.namespace);
    if (
      this.services.shedder?.skipsOptionalWork === true ||
      !memory.grow(isWhole ? chunk.length : ENCODERS[coding].streamBytes)
    )
      return this.#sendHead(heads.plain, chunk);
    this.atEnd(() => {
      memory.release();
    });
    if (!isWhole) {
      this.compressed = new CompressedStream(this.stream, this, coding);
      this.stream = this.compressed;
      return this.#sendHead(heads.encoded(coding, -1), chunk);
    }
    const body = ENCODERS[coding].whole(chunk.view());
    this.source ??= UNTIL_DRAINED;
    this.responseBytes = chunk.length - body.length;
    return this.#sendHead(heads.encoded(coding, body.length), scratch.set(body, 0, body.length, true));
  }

  /** Sends a page instead of a response that has arrived. The body of that response is discarded. */
  #sendPage(page: ErrorResponse, status: number, isOver: boolean): WriteOutcome {
    if (isOver) this.source = undefined;
    this.responded = false;
    const send = ({ head, body }: ErrorResponse): void => {
      applyResponseSteps(this, head);
      this.#respondWith(head, body, 'complete', '');
    };
    if (page.service) this.#awaitPage(page, { status, isUnavailable: false }, send);
    else send(page);
    return isOver ? WRITTEN : FAILED;
  }

  get carried(): number {
    const { received = 0, sent = 0 } = this.tunnel ?? {};
    return this.requestBytes + this.responseBytes + (this.paced?.sent ?? 0) + received + sent;
  }

  onIdle(): void {
    this.breakOff('the stream idle timeout expired', 'timeout');
  }

  protected send(chunk: BodyChunk): WriteOutcome {
    const isOver = chunk.last;
    this.responseBytes += chunk.length;
    const outcome = this.stream.sendData(chunk);
    this.isHeldUp = outcome === PENDING;
    if (outcome === FAILED) this.#writeFailed();
    else if (isOver && this.tunnel?.endDirection() !== false) this.#complete(performance.now());
    return outcome;
  }

  #writeFailed(): void {
    if (this.stream instanceof MeteredStream && this.stream.isOverLimit) {
      this.abandon();
      this.finish('gateway', CPU_LIMIT_EXCEEDED);
    } else this.onRequestAbort('the client disconnected');
  }

  #complete(now: number): void {
    if (this.isHeldUp && (this.source || this.paced || this.compressed)) {
      this.isSent = true;
      this.stopClock();
    } else this.finish('complete', '', now);
  }

  // — ends —

  /** The response cannot be completed, and the client must see that. */
  protected breakOff(
    detail: string,
    termination: Termination = 'upstream',
    status = termination === 'timeout' ? 504 : 502,
  ): void {
    if (!this.responded) {
      this.abandon();
      this.refuse(status, detail);
      return;
    }
    // The stream copies the chunk that it still sends, so its producer must not have released it yet.
    this.stream.abort(
      this.status === 200 && !this.isSent ? grpcTrailers(this.request, status, detail) : undefined,
    );
    this.abandon();
    this.finish(termination, detail);
  }

  protected finish(termination: Termination, detail: string, now = 0): void {
    if (this.closed) return;
    this.closed = true;
    this.stopClock();
    if (this.body.bytes > 0) this.body.forget();
    if (this.tunnel) this.#leaveTunnel(this.tunnel);
    this.#onEnd?.();
    this.record(termination, detail, now === 0 ? performance.now() : now);
    this.stream.release();
  }

  #leaveTunnel({ received, sent }: Tunnel): void {
    this.recordForwarded(received, sent);
    this.count(counter.TUNNELS_ACTIVE, -1);
  }
}

const NO_FIELDS: readonly string[] = [];
/** A source keeps the exchange, and with it its share of the memory budget, until the client has taken the last byte. */
export const UNTIL_DRAINED: ResponseSource = { resume: () => undefined, cancel: () => undefined };
const NO_PACES: readonly ResponsePace[] = [];
const EMPTY: Buffer = Buffer.alloc(0);
