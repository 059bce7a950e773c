import { INTERCEPT, type TapVerdict } from '../../pipeline/exchange/steps/step-outcome.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { CacheRequest } from '../cache-request.js';
import { renewWithVariants } from '../encodings/encoded-variants.js';
import { mayRefresh, mayValidate } from '../sharing/serving-gate.js';
import { isAboutRequest, isForOneUser } from '../sharing/storing-gate.js';
import { isSliced, slicedDescription, wholeOf } from '../slices/sliced-response.js';
import type { StoredResponse } from '../stored-response.js';
import type { StoredObject } from '../stores/cache-store.js';
import { BypassTap } from './bypass-tap.js';
import { renewResponse } from './describe-response.js';
import type { StaleFallback } from './stale-fallback.js';

/** Forwards a response without storing it, and replaces a failure with a stale response where that is allowed. */
export class FallbackTap extends BypassTap {
  readonly #request: CacheRequest;
  readonly #fallback: StaleFallback;

  constructor(
    request: CacheRequest,
    fallback: StaleFallback,
    reason: string,
    inspect?: (head: ResponseHead) => void,
  ) {
    super(request.plan, reason, inspect);
    this.#request = request;
    this.#fallback = fallback;
  }

  override onHead(exchange: Exchange, head: ResponseHead): TapVerdict {
    if (!this.#fallback.isError(this.#request, head.status)) this.#fallback.recordSuccess(this.#request);
    else if (this.#fallback.serve(this.#request)) return INTERCEPT;
    return super.onHead(exchange, head);
  }

  override onAbort(): void {
    this.#fallback.recordAbort(this.#request);
  }

  onOverQuota(): boolean {
    return this.#fallback.serveOverQuota(this.#request);
  }

  get hasFallback(): boolean {
    return this.#fallback.canServeWithoutBackend(this.#request, undefined);
  }

  override onFailure(): boolean {
    return this.#fallback.serveWithoutBackend(this.#request);
  }
}

/** Forwards the response to a HEAD, which either refreshes a stored GET or shows that it is outdated (RFC 9111 §4.3.5). */
export function headTap(
  request: CacheRequest,
  stored: StoredObject | undefined,
  { now, fallback }: { readonly now: () => number; readonly fallback: StaleFallback },
): FallbackTap {
  if (!stored) return new FallbackTap(request, fallback, 'uri-miss; detail=head');
  const { store, plan, exchange } = request;
  const requestedAtMs = now();
  const since = store.moment;
  const before = isSliced(stored) ? wholeOf(stored.response) : stored.response;
  const isOutdated = (refusal: Parameters<typeof isAboutRequest>[0], isCurrent: boolean): boolean =>
    isAboutRequest(refusal) ? !isCurrent && mayRefresh(request, before) : !isForOneUser(request, refusal);
  return new FallbackTap(request, fallback, 'stale', (head) => {
    const { status, fields } = head;
    if (status !== 200 || before.status !== 200) return;
    const arrival = {
      status,
      fields,
      tags: [],
      sent: exchange.request.fields,
      requestedAtMs,
      receivedAtMs: now(),
    };
    const { response, refusal } = renewResponse(request, before, arrival);
    const isCurrent = describes(head, before);
    if (refusal !== undefined) {
      if (isOutdated(refusal, isCurrent)) store.remove(stored);
    } else if (!isCurrent) store.remove(stored);
    // Without a validator, nothing has confirmed the stored body.
    else if (!mayValidate(request, before)) return;
    else if (isSliced(stored)) store.replace(stored, slicedDescription(response), since, plan.policy);
    else renewWithVariants(store, { stale: stored, response, since, plan });
  });
}

function describes(
  { fields, contentLength }: ResponseHead,
  { etag, lastModified, length }: StoredResponse,
): boolean {
  if (contentLength >= 0 && contentLength !== length) return false;
  return fields.get('etag') === etag && fields.get('last-modified') === lastModified;
}
