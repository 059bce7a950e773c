import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { parseDirectives, secondsOf } from './directives.js';

/** The cache directives of a request (RFC 9111 §5.2.1). Durations are in ms. */
export interface RequestTerms {
  readonly noStore: boolean;
  /** Validate with the origin first. */
  readonly noCache: boolean;
  /** Respond from the store or not at all. */
  readonly onlyIfCached: boolean;
  readonly maxAgeMs: number | undefined;
  readonly minFreshMs: number;
  /** How long a response may have been stale. `Infinity` means no limit. */
  readonly maxStaleMs: number;
}

export const NO_TERMS: RequestTerms = {
  noStore: false,
  noCache: false,
  onlyIfCached: false,
  maxAgeMs: undefined,
  minFreshMs: 0,
  maxStaleMs: 0,
};

export function requestTermsOf(fields: Fields): RequestTerms {
  if (!fields.has('cache-control')) {
    // §5.4: Pragma applies only if there is no Cache-Control header.
    const pragma = fields.get('pragma');
    return pragma !== undefined && /(^|[\s,])no-cache($|[\s,])/i.test(pragma)
      ? { ...NO_TERMS, noCache: true }
      : NO_TERMS;
  }
  const directives = parseDirectives(fields.getAll('cache-control'));
  const maxStale = directives.get('max-stale');
  return {
    noStore: directives.has('no-store'),
    noCache: directives.has('no-cache'),
    onlyIfCached: directives.has('only-if-cached'),
    maxAgeMs: secondsOf(directives, 'max-age'),
    minFreshMs: secondsOf(directives, 'min-fresh') ?? 0,
    maxStaleMs: maxStale === true ? Infinity : (secondsOf(directives, 'max-stale') ?? 0),
  };
}
