/**
 * HTTP/3 towards clients (RFC 9114).
 *
 * In: the streams of a QUIC connection. Out: exchanges. Requests are checked by the rules of HTTP/2, which are the same.
 */
import type { DownstreamContext } from '../../pipeline/exchange/contracts/downstream.js';
import type { ExchangeRunner } from '../../pipeline/exchange/exchange-runner.js';
import { MAX_HEADER_LENGTH } from '../http2/header-assembler.js';
import type { QuicConnection, QuicHandler, QuicStream } from '../quic/quic.js';
import { ControlStreams } from './control-streams.js';
import { ERROR, frame, GOAWAY, SETTINGS, varints } from './frames.js';
import { decodeSection } from './qpack/section-decoder.js';
import type { Section } from './request-input.js';
import { Http3RequestStream, type RequestHost } from './request-stream.js';

/** Cancelled and invalid requests that a client may be ahead of its completed ones (CVE-2023-44487). */
export const MAX_WASTED_REQUESTS = 1000;
/** Time after GOAWAY and the last response, for the client to read them and close the connection itself. */
const LINGER_MS = 500;
const REMEMBERED_BYTES = 1024;
const MAX_FIELD_SECTION_SIZE = 6;
const ENABLE_CONNECT_PROTOCOL = 8;
/** The type of the control stream, then our settings. Their defaults leave QPACK without a dynamic table. */
const PREFACE = Buffer.concat([
  varints(0),
  frame(SETTINGS, varints(MAX_FIELD_SECTION_SIZE, MAX_HEADER_LENGTH, ENABLE_CONNECT_PROTOCOL, 1)),
]);

export class Http3Connection implements QuicHandler, RequestHost {
  readonly context: DownstreamContext;
  readonly runner: ExchangeRunner;
  readonly #quic: QuicConnection;
  readonly #control: QuicStream | undefined;
  readonly #peerStreams = new ControlStreams((code) => {
    this.fail(code);
  });
  readonly #requests = new Set<Http3RequestStream>();
  #nextRequestId = 0;
  #wasted = 0;
  #isDraining = false;
  #isClosed = false;
  #isAdvancing = false;
  #current: Http3RequestStream | undefined = undefined;
  #idleSince: number | undefined = undefined;
  #last: { readonly bytes: Buffer; readonly section: Section } | undefined = undefined;

  constructor(quic: QuicConnection, context: DownstreamContext, runner: ExchangeRunner) {
    this.context = context;
    this.runner = runner;
    this.#quic = quic;
    this.#control = quic.openUnidirectional();
    if (this.#control?.write(PREFACE, false) !== PREFACE.length) this.fail(ERROR.general);
  }

  onActivity(): void {
    this.#isAdvancing = true;
    for (const request of this.#requests) this.#advance(request);
    this.#acceptStreams();
    this.#isAdvancing = false;
    this.#current = undefined;
    if (!this.#isClosed) this.#peerStreams.read();
  }

  onClock(now: number): void {
    for (const request of this.#requests) request.onClock(now);
    if (this.#control?.isStopped) this.fail(ERROR.closedCriticalStream);
    if (this.#requests.size > 0) return;
    const idleMs = now - (this.#idleSince ??= now);
    const { keepAliveTimeoutMs } = this.context.settings;
    if (this.#isDraining && idleMs >= LINGER_MS) this.fail(ERROR.none);
    else if (keepAliveTimeoutMs > 0 && idleMs >= keepAliveTimeoutMs) this.drain();
  }

  /** RFC 9114 section 5.2: requests that were accepted are served, and the client may repeat later ones elsewhere. */
  drain(): void {
    if (this.#isDraining) return;
    this.#acceptStreams();
    this.#isDraining = true;
    this.#idleSince = undefined;
    this.#control?.write(frame(GOAWAY, varints(this.#nextRequestId)), false);
    this.#quic.wake();
  }

  onOverload(): void {
    this.fail(ERROR.excessiveLoad);
  }

  onClose(): void {
    this.#isClosed = true;
    for (const request of this.#requests) request.onConnectionLost();
  }

  /** Clients repeat themselves, and without a dynamic table equal bytes mean the same. */
  readonly decode = (bytes: Buffer): Section | undefined => {
    if (this.#last?.bytes.equals(bytes)) return this.#last.section;
    const section: Section | undefined = decodeSection(bytes, MAX_HEADER_LENGTH);
    if (section && bytes.length <= REMEMBERED_BYTES) this.#last = { bytes: Buffer.from(bytes), section };
    return section;
  };

  wake(request: Http3RequestStream): void {
    // What the advancing stream writes is sent right afterwards.
    if (!this.#isAdvancing || request !== this.#current) this.#quic.wake();
  }

  fail(code: number): void {
    this.#isClosed = true;
    this.#quic.close(code);
  }

  forget(request: Http3RequestStream, isWasted: boolean): void {
    this.#requests.delete(request);
    this.#count(isWasted);
    this.wake(request);
  }

  #advance(request: Http3RequestStream): void {
    this.#current = request;
    if (!this.#isClosed) request.advance();
  }

  #count(isWasted: boolean): void {
    this.#wasted = Math.max(this.#wasted + (isWasted ? 1 : -1), 0);
    if (this.#wasted > MAX_WASTED_REQUESTS) this.fail(ERROR.excessiveLoad);
  }

  /** Streams beyond the limit wait in the transport, which gives the client no credit for more. */
  #acceptStreams(): void {
    while (!this.#isClosed && this.#requests.size < this.context.settings.maxConcurrentStreams) {
      const stream = this.#quic.acceptStream();
      if (!stream) return;
      if (stream.id % 4 !== 0) this.#peerStreams.add(stream);
      else if (this.#isDraining && stream.id >= this.#nextRequestId) this.#reject(stream);
      else this.#open(stream);
    }
  }

  #open(stream: QuicStream): void {
    const request = new Http3RequestStream(this, stream);
    this.#requests.add(request);
    this.#nextRequestId = Math.max(this.#nextRequestId, stream.id + 4);
    this.#idleSince = undefined;
    this.#advance(request);
  }

  #reject(stream: QuicStream): void {
    stream.reset(ERROR.requestRejected);
    stream.release();
    this.#count(true);
  }
}
