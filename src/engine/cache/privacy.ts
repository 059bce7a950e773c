import { hash } from 'node:crypto';

import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { Caller } from '../exchange/client/caller.js';
import { isIdentified } from '../exchange/exchange-record.js';
import type { Exchange } from '../exchange/exchange.js';
import { FieldList } from '../exchange/message/fields.js';
import { cacheControlOf } from './semantics/cache-control.js';
import { type Authorization, isShared } from './semantics/storability.js';
import type { StoredResponse } from './stored-response.js';
import { type CacheKey, cacheKeyOf } from './stores/cache-key.js';

/**
 * By default, an authenticated caller stores and gets only responses that are marked as shared. `key.authenticated` moves the
 * caller to a key of its own, or to one for all authenticated callers, where no such mark is needed.
 */
export function hasOwnKey({ principal }: Caller, { keyAuthenticated }: CachePolicy): boolean {
  if (principal === undefined) return false;
  return keyAuthenticated === 'shared' || (keyAuthenticated === 'per-user' && principal !== '');
}

/** The key for this caller, given the key for anonymous clients. */
export function privateKeyOf({ caller, request }: Exchange, key: CacheKey, policy: CachePolicy): CacheKey {
  if (!caller || !hasOwnKey(caller, policy)) return key;
  if (policy.keyAuthenticated === 'shared') return cacheKeyOf(`${key.text}u`);
  const { principal, identity, credentialHeader } = caller;
  // Credentials that only the backend checks may belong to different users of one device.
  const unchecked = credentialHeader === 'authorization' ? [] : request.fields.getAll('authorization');
  const user = hash('sha256', JSON.stringify([principal, identity, unchecked]), 'base64url');
  return cacheKeyOf(`${key.text}u${user}`);
}

/** Determines which directives a response needs in order to be stored for this request and served to it. */
export function authorizationOf(exchange: Exchange, policy: CachePolicy): Authorization {
  if (exchange.caller && hasOwnKey(exchange.caller, policy)) return false;
  return isIdentified(exchange) ? 'identified' : exchange.request.fields.has('authorization');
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
