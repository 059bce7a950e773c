import type { ResponseHead } from '../../exchange/message/heads.js';
import { renewWithVariants } from '../encodings/encoded-variants.js';
import { BypassTap } from '../fetch/bypass-tap.js';
import type { CacheRequest } from '../cache-request.js';
import { renewedResponse, type RenewalTimes } from '../fetch/renewed-response.js';
import type { StoredObject } from '../stores/cache-store.js';

interface HeadResponse extends RenewalTimes {
  readonly head: ResponseHead;
  /** The value of `CacheStore.moment` when the backend request was sent. */
  readonly since: number;
}

/**
 * Forwards the response to a HEAD, which either refreshes a stored GET or shows that it is outdated (RFC 9111 §4.3.5).
 */
export function headTap(
  request: CacheRequest,
  stored: StoredObject | undefined,
  now: () => number,
): BypassTap {
  if (!stored) return new BypassTap(request.plan, 'uri-miss; detail=head');
  const timing = { requestedAtMs: now(), since: request.store.moment };
  return new BypassTap(request.plan, 'stale', (head) => {
    updateByHead(request, stored, { head, ...timing, receivedAtMs: now() });
  });
}

function updateByHead(
  request: CacheRequest,
  object: StoredObject,
  { head, since, ...times }: HeadResponse,
): void {
  const stored = object.response;
  if (head.status !== 200 || stored.status !== 200) return;
  const { fields, contentLength } = head;
  const isSame =
    fields.get('etag') === stored.etag &&
    fields.get('last-modified') === stored.lastModified &&
    (contentLength < 0 || contentLength === stored.length);
  const { store } = request;
  if (!isSame) {
    store.remove(object);
    return;
  }
  const { response, isWithdrawn } = renewedResponse(request, stored, fields, times);
  if (isWithdrawn) store.remove(object);
  else renewWithVariants(store, { stale: object, response, since, codings: request.plan.codings ?? [] });
}
