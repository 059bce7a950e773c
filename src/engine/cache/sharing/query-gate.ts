/** The part of the gate that decides which time-series queries share data. */
import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { CacheReason } from '../../../shared/ir/cache-reasons.js';
import { hasConnectionLogin } from '../../pipeline/exchange/authentication/connection-logins.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { FieldList, type Fields } from '../../pipeline/exchange/message/fields.js';
import { signedHeadersOf } from '../../pipeline/exchange/message/request-signature.js';
import type { CacheKeys } from '../keys/cache-keys.js';
import { varyNamesOf } from '../keys/vary.js';
import type { Bypass, ReloadRules, RequestStripper } from '../semantics/request-rules.js';
import { NO_TERMS, requestTermsOf } from '../semantics/request-terms.js';
import { bypassOf } from './serving-gate.js';
import { assessResult, type SentResponse } from './storability.js';
import { tenantOf } from './tenants.js';
import type { QueryPermit, ResponseTerms, SharedResult, StoringTerms } from './verdicts.js';
import { FILTER_EFFECTS } from '../../pipeline/exchange/steps/step-slots.js';

interface QueryPlan {
  readonly policy: CachePolicy;
  readonly bypass: Bypass | undefined;
  readonly stripper: RequestStripper | undefined;
  readonly reloads: ReloadRules | undefined;
  readonly keys: Pick<CacheKeys, 'hiddenPart'>;
  readonly responseOperations: { apply(fields: Fields): void } | undefined;
}

/**
 * Permits a database query to share data, or returns why it bypasses the cache. The key includes everything that may
 * identify the client, so a query with credentials needs no `public`. As a side effect, the parts that the policy
 * strips are removed from the request.
 */
export function permitQuery(exchange: Exchange, plan: QueryPlan): QueryPermit | CacheReason {
  const { request } = exchange;
  const bypass = queryBypassOf(exchange, plan.bypass);
  if (bypass !== undefined) return bypass;
  // A signed request bypasses the cache, because fetching only the missing points would change the signed
  // query.
  if (signedHeadersOf(request) || plan.stripper?.apply(request) === false) return 'signed';
  const terms = plan.reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(request.fields);
  if (terms.noStore) return 'no-store';
  if (hasConnectionLogin(request.fields)) return 'authorization';
  const tenant = tenantOf(exchange, plan.policy, plan.keys.hiddenPart(request.fields));
  return tenant
    ? ({ tenant, isReload: terms.noCache || terms.maxAgeMs === 0 } as QueryPermit)
    : 'authorization';
}

function queryBypassOf(exchange: Exchange, rules: Bypass | undefined): CacheReason | undefined {
  const bypass = bypassOf(exchange, rules);
  if (bypass !== undefined) return bypass.startsWith('proxy-') ? 'snippet' : bypass;
  // Series are assembled from several responses, so a snippet's cache settings for one response cannot apply to them.
  const { isRefresh = false, snippetKey = '', snippet } = exchange.cacheDirectives ?? {};
  return isRefresh || snippetKey !== '' || snippet?.hasConditions === true ? 'snippet' : undefined;
}

/** Permits sharing the backend's response to a query, or returns why only the requesting client may get it. */
export function permitResult(
  query: { readonly permit: QueryPermit; readonly plan: QueryPlan },
  fetch: Exchange,
  { status, fields }: SentResponse,
): SharedResult | CacheReason {
  const {
    permit: { tenant },
    plan,
  } = query;
  // A background fetch has the filter decisions of the client request that started it.
  const refusal = (fetch.cacheDirectives ?? FILTER_EFFECTS.get(fetch)?.cache)?.refusal;
  if (refusal !== undefined) return refusal;
  const changed = fields.toList();
  plan.responseOperations?.apply(changed);
  const withheld = assessResult({ status, fields: changed });
  if (typeof withheld === 'string') return withheld;
  // Series have no variants, so each header in `Vary` must already be in the key. `Accept-Encoding` is exempt,
  // because the cache handles content codings itself.
  const isKeyed = (name: string): boolean => name === 'accept-encoding' || tenant.covers(name);
  if (plan.policy.vary !== 'ignore' && !varyNamesOf(changed.getAll('vary')).every(isKeyed))
    return 'series-vary';
  const shared = fields.toList();
  for (const name of withheld) shared.remove(name);
  return { fields: shared } as SharedResult;
}

/**
 * Restores the permission to share a stored result. The `StoringTerms` argument proves that the gate has approved
 * the result.
 */
export function storedResult(_terms: StoringTerms, fields: string[]): SharedResult {
  return { fields: new FieldList(fields) } as SharedResult;
}

/**
 * The terms for storing a query result, or a part of one. Its HTTP lifetime is 0, because the time-series
 * cache decides how long the data is used.
 */
export function resultTerms(_result: SharedResult, keepMs: number): StoringTerms {
  const terms: ResponseTerms = {
    lifetimeMs: 0,
    alwaysValidate: false,
    mustRevalidate: false,
    // The second tier keeps the record for this long.
    staleWhileRevalidateMs: keepMs,
    staleIfErrorMs: 0,
    negative: false,
    withheld: [],
    isAnonymous: false,
    isCookieless: false,
  };
  return terms as StoringTerms;
}
