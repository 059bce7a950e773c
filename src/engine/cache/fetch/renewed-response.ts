import { FieldList, type Fields } from '../../exchange/message/fields.js';
import type { CacheRequest } from '../cache-request.js';
import { updatedFields } from '../admin/describe-response.js';
import { dateOf, initialAge } from '../semantics/lifetime.js';
import { tagsOf } from '../semantics/response-tags.js';
import { assess } from '../semantics/storability.js';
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
  { authorized, plan }: CacheRequest,
  stored: StoredResponse,
  reply: Fields,
  { requestedAtMs, receivedAtMs }: RenewalTimes,
): Renewal {
  const fields = new FieldList(updatedFields(stored, reply));
  const storability = assess({ status: stored.status, fields, receivedAtMs }, authorized, plan.rules);
  const isWithdrawn = 'refusal' in storability;
  const tags = tagsOf(reply, plan.tagFields);
  const response: StoredResponse = {
    ...stored,
    terms: isWithdrawn ? stored.terms : storability,
    fields: fields.toFlat(),
    ageAtArrivalMs: initialAge(reply, requestedAtMs, receivedAtMs),
    arrivedAtMs: receivedAtMs,
    dateMs: dateOf(fields, receivedAtMs),
    etag: fields.get('etag'),
    lastModified: fields.get('last-modified'),
    tags: tags.length > 0 ? tags : stored.tags,
  };
  return { response, isWithdrawn };
}
