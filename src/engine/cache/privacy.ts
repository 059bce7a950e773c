import { hash } from 'node:crypto';

import type { CachePolicy } from '../../ir/cache-policy.js';
import type { Caller } from '../exchange/client/caller.js';
import type { Exchange } from '../exchange/exchange.js';
import { FieldList } from '../exchange/message/fields.js';
import { cacheControlOf } from './semantics/cache-control.js';
import { type Authorization, isShared } from './semantics/storability.js';
import type { StoredResponse } from './stored-response.js';
import { type CacheKey, cacheKeyOf } from './stores/cache-key.js';

/** How a request that authenticators have seen shares the cache with others. */
export interface Privacy {
  readonly key: CacheKey;
  readonly authorized: Authorization;
}

/**
 * By default, an authenticated caller stores and gets only responses that are marked as shared. `key.authenticated` moves the
 * caller to a key of its own, or to one for all authenticated callers, where no such mark is needed.
 */
export function privacyOf(
  caller: Caller,
  { request }: Exchange,
  key: CacheKey,
  policy: CachePolicy,
): Privacy {
  const { principal, identity, credentialHeader } = caller;
  const { keyAuthenticated } = policy;
  if (principal === undefined)
    return { key, authorized: identity.length > 0 ? 'identified' : request.fields.has('authorization') };
  if (keyAuthenticated === 'shared') return { key: cacheKeyOf(`${key.text}u`), authorized: false };
  if (keyAuthenticated !== 'per-user' || principal === '') return { key, authorized: 'identified' };
  // Credentials that only the backend checks may belong to different users of one device.
  const unchecked = credentialHeader === 'authorization' ? [] : request.fields.getAll('authorization');
  const user = hash('sha256', JSON.stringify([principal, identity, unchecked]), 'base64url');
  return { key: cacheKeyOf(`${key.text}u${user}`), authorized: false };
}

const sharedResponses = new WeakMap<StoredResponse, boolean>();

/** A page that was stored for anonymous clients is not what the backend sends to a user, unless it is marked as shared. */
export function mayServe(response: StoredResponse, authorized: Authorization): boolean {
  if (authorized !== 'identified') return true;
  let isMarked = sharedResponses.get(response);
  if (isMarked === undefined) {
    isMarked = isShared(cacheControlOf(new FieldList([...response.fields])).directives);
    sharedResponses.set(response, isMarked);
  }
  return isMarked;
}
