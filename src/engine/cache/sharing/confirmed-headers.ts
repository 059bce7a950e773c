/** Which stored headers a 304 confirms, and which it may update. Only the gate exports these rules. */
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import type { Description } from '../stored-response.js';
import { isNeverFresh } from './usability.js';

/** Headers that describe the body or the server, and that many servers leave out of a 304. */
const IMPERSONAL_HEADERS: ReadonlySet<string> = new Set(
  `accept-ranges cache-control connection content-encoding content-language content-range content-type
  cross-origin-embedder-policy cross-origin-opener-policy cross-origin-resource-policy date etag expires last-modified
  referrer-policy server strict-transport-security vary via x-content-type-options x-frame-options x-powered-by
  x-xss-protection`.split(/\s+/),
);

/**
 * The stored headers that a 304 does not confirm. An `ETag` covers only the body, and the response to a user may carry a
 * token that the response to this request lacks. Any request may have been a user's, as credentials can be in any header.
 */
export function unconfirmedHeaders({ terms, fields }: Description, notModified: Fields): readonly string[] {
  if (!isNeverFresh(terms)) return [];
  // A file name may be chosen for each user.
  const isImpersonal = (name: string): boolean =>
    IMPERSONAL_HEADERS.has(name) || (name === 'content-disposition' && terms.isAnonymous);
  return fields.filter((name, at) => at % 2 === 0 && !isImpersonal(name) && !notModified.has(name));
}

const BROWSER_POLICY = /^(?:access-control-|content-security-policy|(?:permissions|feature|document)-policy)/;

/**
 * What a client gets for an unconfirmed header if its request cannot be repeated. Without its restrictions a page would be
 * unsafe, and without its CORS headers unreadable.
 */
export function unconfirmedValue(name: string, value: string): string | undefined {
  if (name === 'content-disposition') return value.split(';', 1)[0];
  return BROWSER_POLICY.test(name) ? value : undefined;
}

/** Whether the request must be repeated without validators. A backend that has set a cookie may not accept it twice. */
export function needsWholeResponse(response: Description, notModified: Fields): boolean {
  const canOmitHeaders = notModified.has('set-cookie') && response.status === 200;
  return !canOmitHeaders && unconfirmedHeaders(response, notModified).length > 0;
}

const FRESHNESS_HEADERS: ReadonlySet<string> = new Set(
  'age cache-control connection content-length date etag expires last-modified set-cookie'.split(' '),
);

/** Whether a 304 may update the stored response. One that sets a cookie may bring other headers of that session. */
export function mayUpdate(response: Description, notModified: Fields): boolean {
  if (unconfirmedHeaders(response, notModified).length > 0) return false;
  if (!notModified.has('set-cookie') || response.terms.withheld.includes('set-cookie')) return true;
  const stored = new FieldList([...response.fields]);
  let addsHeaders = false;
  notModified.forEach((name, value) => {
    if (!FRESHNESS_HEADERS.has(name)) addsHeaders ||= !stored.getAll(name).includes(value);
  });
  return !addsHeaders;
}
