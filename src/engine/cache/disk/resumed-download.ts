import { BodyChunk } from '../../pipeline/exchange/body/body-chunk.js';
import type { BackgroundFetcher } from '../../pipeline/exchange/caching/response-cache.js';
import { INTERCEPT, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { Exchange, ResponseSource, ResponseTap } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { PENDING } from '../../transport/transport.js';
import { signsConditions, unconditionalGet } from '../cache-request.js';
import type { ByteRange } from '../semantics/byte-ranges.js';
import { strongValidatorOf } from '../slices/sliced-response.js';
import { fieldOf, type StoredResponse } from '../stored-response.js';
import { BACKEND_QUOTA } from '../../pipeline/exchange/backend/backend-quota.js';

/** Each endpoint may have a validator of its own for the same file, so this many are asked for the stored version. */
const MAX_ATTEMPTS = 8;

/** Sends the rest of a response from the backend, when the file or the slices that the client was reading cannot provide it. */
export class ResumedDownload implements ResponseSource, ResponseTap {
  isBehind = false;
  /** A response that has begun is never cut. */
  readonly isOutsideQuota = true;
  readonly #client: Exchange;
  readonly #background: BackgroundFetcher;
  readonly #response: StoredResponse;
  readonly #range: ByteRange;
  readonly #chunk = new BodyChunk();
  #backend: Exchange | undefined;
  /** The offset of the backend's next byte. */
  #at = 0;
  #state: 'new' | 'fetching' | 'fetched' | 'over' = 'new';
  #attempts = 0;

  /** Returns undefined without a strong validator, because bytes of two versions must never be joined (RFC 9110 §13.1.5). */
  static of(
    client: Exchange,
    background: BackgroundFetcher | undefined,
    response: StoredResponse,
    range: ByteRange,
  ): ResumedDownload | undefined {
    if (!background || response.status !== 200 || strongValidatorOf(response) === undefined) return undefined;
    return signsConditions(client) ? undefined : new ResumedDownload(client, background, response, range);
  }

  private constructor(
    client: Exchange,
    background: BackgroundFetcher,
    response: StoredResponse,
    range: ByteRange,
  ) {
    this.#client = client;
    this.#background = background;
    this.#response = response;
    this.#range = range;
  }

  resume(): void {
    this.isBehind = false;
    if (this.#state === 'new') this.#fetch();
    else if (this.#state === 'fetched') this.#send(Buffer.alloc(0), true);
    else if (this.#state === 'fetching') this.#backend?.resumeBackend();
  }

  cancel(): void {
    const backend = this.#backend;
    this.#state = 'over';
    // The backend's connection may be delivering a chunk right now.
    if (backend) setImmediate(abandon, backend);
  }

  onHead(backend: Exchange, head: ResponseHead): TapVerdict {
    this.#backend = backend;
    this.#at = head.status === 206 ? this.#range.first : 0;
    if (this.#state === 'over') this.cancel();
    else if (this.#isSameBody(head)) return INTERCEPT;
    else if (head.status >= 300 || ++this.#attempts >= MAX_ATTEMPTS) this.onAbort();
    else this.#askAnother(backend);
    return INTERCEPT;
  }

  #askAnother(backend: Exchange): void {
    backend.tap = undefined;
    queueMicrotask(() => {
      backend.tap = this;
      if (this.#state === 'fetching' && !backend.forwardElsewhere()) this.onAbort();
    });
  }

  onData(chunk: BodyChunk): void {
    const { first, last } = this.#range;
    const at = this.#at;
    this.#at += chunk.length;
    if (this.#state !== 'fetching' || this.#at <= first) return;
    const bytes = chunk.view().subarray(Math.max(0, first - at), Math.min(chunk.length, last + 1 - at));
    this.#send(Buffer.from(bytes), this.#at > last);
  }

  onEnd(): void {
    if (this.#state !== 'fetching') return;
    if (this.#range.last !== Infinity || this.#at < this.#range.first) this.onAbort();
    else if (this.isBehind) this.#state = 'fetched';
    else this.#send(Buffer.alloc(0), true);
  }

  onAbort(): void {
    if (this.#state === 'over') return;
    this.cancel();
    this.#client.respondAbort(
      'cached-body-lost',
      'the cached body ends early, and the backend did not send the rest',
    );
  }

  onFailure(): boolean {
    return false;
  }

  wantsRest(): boolean {
    return true;
  }

  #fetch(): void {
    const { first, last } = this.#range;
    const head = unconditionalGet(this.#client);
    if (last !== Infinity) head.fields.set('range', `bytes=${first}-${last}`);
    this.#state = 'fetching';
    BACKEND_QUOTA.get(this.#client)?.charge();
    this.#background.fetch(this.#client, head, this);
  }

  #isSameBody({ status, fields, contentLength }: ResponseHead): boolean {
    const response = this.#response;
    const { etag, lastModified, length } = response;
    const { first, last } = this.#range;
    const isSameVersion =
      etag === undefined ? fields.get('last-modified') === lastModified : fields.get('etag') === etag;
    if (!isSameVersion || fields.get('content-encoding') !== fieldOf(response, 'content-encoding'))
      return false;
    if (status === 206) return fields.get('content-range') === `bytes ${first}-${last}/${length}`;
    return status === 200 && (contentLength < 0 || length < 0 || contentLength === length);
  }

  #send(bytes: Buffer, isLast: boolean): void {
    if (isLast) this.cancel();
    this.isBehind = this.#client.respondData(this.#chunk.set(bytes, 0, bytes.length, isLast)) === PENDING;
  }
}

function abandon(backend: Exchange): void {
  backend.respondAbort('shared-fetch-failed', 'the rest of the response is not needed');
}
