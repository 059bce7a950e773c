import {
  failureOf,
  type FailureOptions,
} from '../../../src/engine/pipeline/exchange/gateway-responses/failure.js';
import { refundCharges } from '../../../src/engine/pipeline/exchange/steps/rate-charges.js';
import type { CauseId, RefusalId } from '../../../src/shared/causes/causes.js';
import type { Caller } from '../../../src/engine/pipeline/exchange/authentication/caller.js';
import type { Client } from '../../../src/engine/pipeline/exchange/client-address/client.js';
import {
  alignWithClient,
  resolveClient,
} from '../../../src/engine/pipeline/exchange/client-address/resolve-client.js';
import { applyOwnResponseSteps } from '../../../src/engine/pipeline/exchange/steps/response-steps.js';
import type { UpstreamEndpoint } from '../../../src/shared/ir/upstream.js';
import { WRITTEN, type WriteOutcome } from '../../../src/engine/transport/transport.js';
import type { ResponsePace } from '../../../src/engine/pipeline/exchange/body/byte-allowance.js';
import type { DownstreamContext } from '../../../src/engine/pipeline/exchange/downstream/downstream.js';
import type { Termination } from '../../../src/engine/pipeline/exchange/exchange-record.js';
import type {
  Exchange,
  RequestBodyTap,
  ResponseSource,
  ResponseTap,
  BackendEntry,
  RouteEntry,
  RuleEntry,
} from '../../../src/engine/pipeline/exchange/exchange.js';
import { FieldList, type Fields } from '../../../src/engine/pipeline/exchange/message/fields.js';
import {
  PlainRequestHead,
  PlainResponseHead,
  type ResponseHead,
  type SharedResponseHead,
} from '../../../src/engine/pipeline/exchange/message/heads.js';
import type { BodyChunk } from '../../../src/engine/pipeline/exchange/body/body-chunk.js';
import type { TraceContext } from '../../../src/engine/pipeline/exchange/message/trace-context.js';
import { contextOf } from './exchange-fixture.js';
import { requestOf, type RequestFixture } from './routing-fixture.js';
import type { QueuedMirror } from '../../../src/engine/pipeline/exchange/mirror-queue.js';

/** An exchange without a connection: it notes what is done to it. */
export class FakeExchange implements Exchange {
  readonly context: DownstreamContext;
  readonly client: Client;
  request: PlainRequestHead;
  route: RouteEntry | undefined;
  backend: BackendEntry | undefined;
  closed = false;
  isHeldUp = false;
  cacheResult = '';
  cdnLoop = '';
  trace: TraceContext | undefined = undefined;
  caller: Caller | undefined;
  credentials: Exchange['credentials'];
  slots: Exchange['slots'];
  cpuMs = 0;
  tap: ResponseTap | undefined;

  readonly originalMethod: string;
  readonly originalAuthority: string;
  originalPath: string;
  routedPath: string;
  rule: RuleEntry | undefined = undefined;
  endpoint: UpstreamEndpoint | undefined;
  readonly attempts = 0;
  status = 0;
  readonly requestBytes = 0;
  readonly responseBytes = 0;
  readonly startedAt = 0;
  readonly upstreamStartedAt = 0;
  readonly upstreamHeadAt = 0;
  readonly responseHeadAt = 0;
  readonly endedAt = 0;
  readonly termination: Termination = 'complete';
  detail = '';

  /** The final head that the client was sent. */
  head: ResponseHead | undefined;
  body = '';
  ended = false;
  aborted = '';
  isFetchAbandoned = false;
  cause: CauseId | undefined;
  refusedWith:
    { readonly status: number; readonly detail: string; readonly fields?: readonly string[] } | undefined;
  readonly atEnds: (() => void)[] = [];
  readonly paces: ResponsePace[] = [];
  proceeded = 0;
  forwarded = 0;
  timeoutRestarts = 0;
  source: ResponseSource | undefined;
  bodyTap: RequestBodyTap | undefined;
  /** What `respondData` and `respondHead` return. */
  outcome: WriteOutcome = WRITTEN;
  /** Called once the response is complete, refused, aborted or forwarded. */
  onSettled: () => void = () => undefined;

  constructor(
    request: RequestFixture = {},
    rest: { context?: Partial<DownstreamContext>; matchedPrefix?: string } = {},
  ) {
    this.context = contextOf(rest.context);
    this.request = requestOf(request);
    if (this.context.secure) this.request.scheme = 'https';
    this.client = resolveClient(this.context, this.request);
    alignWithClient(this.request, this.client, this.context);
    this.request.fields.recordRemovals();
    this.originalMethod = this.request.method;
    this.originalAuthority = this.request.authority;
    this.originalPath = this.routedPath = this.request.path;
    if (rest.matchedPrefix !== undefined) this.route = routeEntryOf(rest.matchedPrefix);
  }

  redactUrl(redact: (url: string) => string): void {
    this.originalPath = redact(this.originalPath);
  }

  readonly warnAboutRule = (): void => undefined;

  proceed(): void {
    this.proceeded++;
    this.onSettled();
  }

  extendTimeout(): void {
    // It has no timeout.
  }

  restartTimeout(): void {
    this.timeoutRestarts++;
  }

  forward(): void {
    this.forwarded++;
    this.onSettled();
  }

  sendResponse(head: ResponseHead, body?: Buffer, isError = false): void {
    applyOwnResponseSteps(this, head, isError);
    this.#setHead(head);
    this.body = body?.toString('latin1') ?? '';
    this.#end();
  }

  limitBody(maxBytes: number): boolean {
    if (this.request.contentLength <= maxBytes) return true;
    this.refuse('body-too-large');
    return false;
  }

  filterBody(): void {
    throw new Error('the fake has no body');
  }

  addCheck(): void {
    throw new Error('a fake exchange runs no checks');
  }

  addMirror({ send }: QueuedMirror): void {
    send(PlainRequestHead.of(this.request));
  }

  respondForBackend(head: ResponseHead, body?: Buffer): void {
    this.sendResponse(head, body);
  }

  refundCharges(_refusal: unknown, detectingPolicy?: string): void {
    refundCharges(this, detectingPolicy);
  }

  isFirstPass(): boolean {
    return true;
  }

  matchingRule(): undefined {
    return undefined;
  }

  reroute(): boolean {
    return false;
  }

  limitPace(pace: ResponsePace): void {
    this.paces.push(pace);
  }

  atEnd(callback: () => void): void {
    this.atEnds.push(callback);
  }

  refuse(cause: RefusalId, given?: string, options?: FailureOptions): void {
    const { status, detail, fields = [] } = failureOf(cause, given, options);
    this.cause = cause;
    this.refusedWith = { status, detail, ...(fields.length > 0 && { fields }) };
    this.#setHead(new PlainResponseHead(status, new FieldList([...fields])));
    this.#end();
  }

  drop(cause: CauseId, detail: string): void {
    this.cause = cause;
    this.refusedWith = { status: 0, detail };
    this.#end();
  }

  respondHead(head: ResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    this.source = source;
    this.#setHead(head);
    return this.respondData(chunk);
  }

  respondShared(head: SharedResponseHead, chunk: BodyChunk, source: ResponseSource): WriteOutcome {
    return this.respondHead(head, chunk, source);
  }

  respondData(chunk: BodyChunk): WriteOutcome {
    // As codecs do: no body whatever is given.
    if (this.status !== 304 && this.request.method !== 'HEAD') this.body += chunk.view().toString('latin1');
    if (chunk.last) this.#end();
    return this.outcome;
  }

  respondTrailers(): void {
    this.#end();
  }

  respondFile(): undefined {
    return undefined;
  }

  divert(): void {
    throw new Error('a fake exchange has no backend to divert');
  }

  resumeBackend(): void {
    // Its backend is never paused.
  }

  separateFetch(): void {
    // The harness never ends a fetch with the client's response.
  }

  respondWithoutBody(head: ResponseHead): void {
    this.#setHead(head);
    this.#end();
  }

  abandonFetch(): void {
    const { tap } = this;
    this.tap = undefined;
    this.isFetchAbandoned ||= tap !== undefined;
    tap?.onAbort();
  }

  failOver(): boolean {
    return false;
  }

  forwardElsewhere(): boolean {
    return false;
  }

  respondAbort(cause: RefusalId, detail?: string): void {
    this.cause = cause;
    this.aborted = failureOf(cause, detail).detail;
    this.onSettled();
  }

  collectBody(_limit: number, done: (body: Buffer | undefined) => void): void {
    done(Buffer.alloc(0));
  }

  tapBody(tap: RequestBodyTap): void {
    this.bodyTap = tap;
  }

  /** The fields the client was sent, as text. */
  get sent(): Readonly<Record<string, string>> {
    return this.head ? fieldsOf(this.head.fields) : {};
  }

  #setHead(head: ResponseHead): void {
    if (this.head) throw new Error('a second head was sent');
    this.head = PlainResponseHead.of(head);
    this.status = head.status;
  }

  #end(): void {
    if (this.ended) throw new Error('the answer ended twice');
    this.ended = true;
    this.onSettled();
  }
}

/** Repeated names are joined by ` | `. */
export function fieldsOf(fields: Fields): Record<string, string> {
  const entries: Record<string, string> = {};
  fields.forEach((name, value) => {
    const before = entries[name];
    entries[name] = before === undefined ? value : `${before} | ${value}`;
  });
  return entries;
}

/** The status of `X-Trickster-Result` that the client was sent. */
export function trickResultOf(exchange: FakeExchange): string | undefined {
  return /status=([\w-]+)/.exec(exchange.sent['x-trickster-result'] ?? '')?.[1];
}

/** A rule without anything, met by the given prefix match. */
export function routeEntryOf(matchedPrefix: string | undefined, rule: Partial<RuleEntry> = {}): RouteEntry {
  return {
    matchedPrefix,
    rule: {
      route: 'HTTPRoute/ns/r@Gateway/ns/gw',
      namespace: 'ns',
      index: 0,
      name: undefined,
      refusal: undefined,
      requestSteps: [],
      responseSteps: [],
      backends: { entries: [], next: () => undefined },
      requestMs: 0,
      backendRequestMs: 0,
      awaitHeadMs: 0,
      retry: undefined,
      affinity: undefined,
      ...rule,
    },
  };
}
