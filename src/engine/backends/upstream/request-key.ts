import type { RequestKey } from '../../../shared/ir/upstream.js';
import { cookieOf, cookiesForAffinity } from '../../pipeline/exchange/message/cookies.js';
import { queryParam } from '../../pipeline/routing/query-string.js';
import type { BalancingSubject } from '../../pipeline/exchange/backend/upstream.js';
import { hashText } from '../../../shared/util/hash.js';

const BY_ADDRESS: RequestKey = { source: 'client-ip' };

/**
 * The balancing key of a request. Falls back to the client IP if the header, cookie or parameter is missing.
 */
export function requestKeyOf(subject: BalancingSubject, key: RequestKey = BY_ADDRESS): string {
  if ('address' in subject) return subject.address;
  return valueOf(subject, key) ?? subject.client.address;
}

export function hashOf(subject: BalancingSubject, key: RequestKey | undefined): number {
  return hashText(requestKeyOf(subject, key));
}

function valueOf(
  subject: Extract<BalancingSubject, { request: unknown }>,
  key: RequestKey,
): string | undefined {
  const { request, client } = subject;
  switch (key.source) {
    case 'client-ip':
      return client.address;
    case 'joined':
      // As in nginx, a missing value is empty, and nothing separates the values.
      return key.parts.map((part) => valueOf(subject, part) ?? '').join('') || undefined;
    case 'path':
      return request.path.slice(0, request.queryStart);
    case 'host':
      return request.hostname;
    case 'uri':
      return request.path;
    case 'header':
      return request.fields.get(key.name.toLowerCase());
    case 'cookie':
      return cookieOf(cookiesForAffinity(request.fields), key.name);
    case 'query':
      return queryParam(request.path, key.name, request.queryStart + 1);
  }
}
