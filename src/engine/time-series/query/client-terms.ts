import type { CachePlan } from '../../cache/cache-plan.js';
import { NO_TERMS, requestTermsOf } from '../../cache/semantics/request-terms.js';
import { bypassOf } from '../../cache/sharing/gate.js';
import type { Exchange } from '../../exchange/exchange.js';
import { signedHeadersOf } from '../../exchange/message/request-signature.js';

export interface ClientTerms {
  /** Forces a fetch from the backend. */
  readonly isReload: boolean;
  /** Why the request bypasses the store, or undefined if it does not. */
  readonly refusal: string | undefined;
}

const PLAIN: ClientTerms = { isReload: false, refusal: undefined };

/** The cache directives of a request, independent of its query. */
export function clientTermsOf(exchange: Exchange, plan: CachePlan): ClientTerms {
  const [{ fields }, { reloads }] = [exchange.request, plan];
  const refusal = refusalOf(exchange, plan);
  if (refusal !== undefined) return { ...PLAIN, refusal };
  const terms = reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(fields);
  if (terms === NO_TERMS) return PLAIN;
  if (terms.noStore) return { ...PLAIN, refusal: 'no-store' };
  return { isReload: terms.noCache || terms.maxAgeMs === 0, refusal: undefined };
}

/** Returns why the request bypasses the store. Otherwise it removes what the policy strips. */
function refusalOf(exchange: Exchange, { bypass, stripper }: CachePlan): string | undefined {
  const { request, cacheDirectives: directives } = exchange;
  const reason = bypassOf(exchange, bypass);
  if (reason !== undefined) return reason === 'policy' || reason === 'filter' ? reason : 'snippet';
  // Series are assembled from several responses, so only the plain policy can apply to them.
  if (
    directives &&
    (directives.isRefresh || directives.snippetKey !== '' || directives.snippet?.hasConditions === true)
  )
    return 'snippet';
  // Fetching only the missing points changes the query, which a signature covers.
  return signedHeadersOf(request) || stripper?.apply(request) === false ? 'signed' : undefined;
}
