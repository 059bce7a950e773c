import type { Exchange } from '../../exchange/exchange.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { BodyChunk } from '../../exchange/body/body-chunk.js';
import type { CacheRequest } from '../cache-request.js';
import { describeResponse } from '../admin/describe-response.js';
import { assess } from '../semantics/storability.js';
import type { StoredResponse } from '../stored-response.js';
import type { BodyWriter, StoredObject } from '../stores/cache-store.js';
import { isStream } from './endless-responses.js';
import { putVariantIndex, variantKeyOf } from '../keys/variants.js';

/** The timing and circumstances of the response's arrival. */
export interface ArrivalTerms {
  readonly tags: readonly string[];
  readonly requestedAtMs: number;
  readonly receivedAtMs: number;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
}

/** A response that is being stored. Its body is written to the store while it is forwarded. */
export class ArrivingResponse {
  readonly description: Omit<StoredResponse, 'length'>;
  readonly #request: CacheRequest;
  readonly #writer: BodyWriter;
  readonly #maxBytes: number;
  #written = 0;

  private constructor(
    request: CacheRequest,
    description: Omit<StoredResponse, 'length'>,
    writer: BodyWriter,
    maxBytes: number,
  ) {
    this.#request = request;
    this.description = description;
    this.#writer = writer;
    this.#maxBytes = maxBytes;
  }

  /** Starts storing the response, or returns the reason why it is not stored. */
  static begin(
    request: CacheRequest,
    exchange: Exchange,
    head: ResponseHead,
    { tags, requestedAtMs, receivedAtMs, since }: ArrivalTerms,
  ): ArrivingResponse | string {
    const { plan, store, uriKey } = request;
    const { status, fields, contentLength } = head;
    const terms = assess({ status, fields, receivedAtMs }, request.authorized, plan.rules);
    if ('refusal' in terms) return terms.refusal;
    if (isStream(head)) return 'stream';
    const description = describeResponse(fields, {
      uri: plan.keys.uriOf(request.exchange),
      status,
      terms,
      tags,
      plan,
      // Does not use the request's own exchange, whose head is gone if the client has disconnected meanwhile.
      requestFields: exchange.request.fields,
      requestedAtMs,
      receivedAtMs,
    });
    const maxBytes = plan.policy.maxObjectBytes ?? Infinity;
    const length = contentLength < 0 ? undefined : contentLength;
    if (length !== undefined && length > maxBytes) return 'size';
    const writer = store.begin(variantKeyOf(uriKey, description.selectors), { length, since, description });
    return writer ? new ArrivingResponse(request, description, writer, maxBytes) : 'size';
  }

  /** Returns false, and discards the body, if the body turns out to be too large. */
  write(chunk: BodyChunk): boolean {
    const isFitting = this.#written + chunk.length <= this.#maxBytes;
    if (!isFitting) this.#writer.discard();
    if (!isFitting || !this.#writer.write(chunk.view())) return false;
    this.#written += chunk.length;
    return true;
  }

  /** Undefined if there was no room for it, or a purge matched it. */
  commit(): StoredObject | undefined {
    const stored = this.#writer.commit({ ...this.description, length: this.#written });
    if (!stored) return undefined;
    const { plan, store, uriKey } = this.#request;
    plan.record.recordStored();
    putVariantIndex(store, uriKey, stored.response);
    return stored;
  }

  discard(): void {
    this.#writer.discard();
  }
}
