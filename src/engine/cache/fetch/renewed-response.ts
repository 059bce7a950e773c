import { FieldList, type Fields } from '../../exchange/message/fields.js';
import { type CacheRequest, storabilityOf } from '../cache-request.js';
import { updatedFields } from '../admin/describe-response.js';
import { dateOf, initialAge } from '../semantics/lifetime.js';
import { tagsOf, withScopeTag } from '../semantics/response-tags.js';
import type { StoredResponse } from '../stored-response.js';

interface Renewal {
  readonly response: StoredResponse;
  /** The origin no longer allows the response to be stored. */
  readonly isWithdrawn: boolean;
}

export interface RenewalTimes {
  readonly requestedAtMs: number;
  readonly receivedAtMs: number;
}

/** Updates a stored response after a 304 or a HEAD response confirmed that it is current (RFC 9111 §4.3.4, §4.3.5). */
export function renewedResponse(
  request: CacheRequest,
  stored: StoredResponse,
  reply: Fields,
  { requestedAtMs, receivedAtMs }: RenewalTimes,
): Renewal {
  const fields = new FieldList(updatedFields(stored, reply));
  const storability = storabilityOf(request, { status: stored.status, fields, receivedAtMs });
  const isWithdrawn = 'refusal' in storability;
  const tags = tagsOf(reply, request.plan.tagFields);
  const response: StoredResponse = {
    ...stored,
    terms: isWithdrawn ? stored.terms : storability,
    fields: fields.toFlat(),
    ageAtArrivalMs: initialAge(reply, requestedAtMs, receivedAtMs),
    arrivedAtMs: receivedAtMs,
    dateMs: dateOf(fields, receivedAtMs),
    etag: fields.get('etag'),
    lastModified: fields.get('last-modified'),
    tags: tags.length > 0 ? withScopeTag(tags, request.plan.policy) : stored.tags,
  };
  return { response, isWithdrawn };
}
