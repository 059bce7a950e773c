import type { CachePlan } from '../../cache/cache-plan.js';
import { NO_TERMS, requestTermsOf } from '../../cache/semantics/request-terms.js';
import type { Exchange } from '../../exchange/exchange.js';

export interface ClientTerms {
  /** Forces a fetch from the backend. */
  readonly isReload: boolean;
  /** Why the request bypasses the store, or undefined if it does not. */
  readonly refusal: string | undefined;
}

const PLAIN: ClientTerms = { isReload: false, refusal: undefined };

/** The cache directives of a request, independent of its query. */
export function clientTermsOf(exchange: Exchange, { bypass, reloads }: CachePlan): ClientTerms {
  const { fields } = exchange.request;
  if (bypass?.concerns(fields) === true) return { ...PLAIN, refusal: 'policy' };
  const terms = reloads?.ignores(exchange) === true ? NO_TERMS : requestTermsOf(fields);
  if (terms === NO_TERMS) return PLAIN;
  if (terms.noStore) return { ...PLAIN, refusal: 'no-store' };
  return { isReload: terms.noCache || terms.maxAgeMs === 0, refusal: undefined };
}
