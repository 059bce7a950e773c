/** Who is asking: the facts about a request that decide which responses it may store and get. */
import { hash } from 'node:crypto';

import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { Caller } from '../../pipeline/exchange/client/caller.js';
import { isIdentified } from '../../pipeline/exchange/exchange-record.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { hasOrHad, hiddenValuesOf } from '../keys/hidden-fields.js';
import { type CacheKey, cacheKeyOf } from '../stores/cache-key.js';
import type { Authorization, Requester } from './verdicts.js';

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
  const unchecked =
    credentialHeader === 'authorization'
      ? []
      : [...request.fields.getAll('authorization'), ...hiddenValuesOf(request.fields, 'authorization')];
  const user = hash('sha256', JSON.stringify([principal, identity, unchecked]), 'base64url');
  return cacheKeyOf(`${key.text}u${user}`);
}

/** Determines which directives a response needs in order to be stored for this request and served to it. */
function authorizationOf(exchange: Exchange, policy: CachePolicy): Authorization {
  if (exchange.caller && hasOwnKey(exchange.caller, policy)) return false;
  return isIdentified(exchange) ? 'identified' : hasOrHad(exchange.request.fields, 'authorization');
}

const ANONYMOUS: Requester = { authorized: false, hasCookies: false, isPersonal: false };

/** Call it once the cookies in the policy's `strip` are removed. They cannot shape a response, so they do not count. */
export function requesterOf(exchange: Exchange, policy: CachePolicy): Requester {
  const authorized = authorizationOf(exchange, policy);
  const hasCookies = hasOrHad(exchange.request.fields, 'cookie');
  const isPersonal = hasCookies || authorized !== false || isIdentified(exchange);
  return isPersonal ? { authorized, hasCookies, isPersonal } : ANONYMOUS;
}
