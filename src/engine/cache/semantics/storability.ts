import type { Fields } from '../../exchange/message/fields.js';
import { cacheControlOf } from './cache-control.js';
import { type Directives, fieldNamesOf, secondsOf } from './directives.js';
import { type ArrivedResponse, type FreshnessRules, lifetimeOf, takesDefaultLifetime } from './lifetime.js';

/** The caching rules for a response, determined once when it arrives. Durations are in ms. */
export interface StoringTerms {
  /** The freshness lifetime, measured from the response's creation at the origin. */
  readonly lifetimeMs: number;
  /** Set by a bare `no-cache`: the response must be validated even while it is fresh. */
  readonly alwaysValidate: boolean;
  /** The response is never served stale, even if the client allows it or the origin fails. */
  readonly mustRevalidate: boolean;
  /** From RFC 5861. Undefined if the origin does not specify it. */
  readonly staleWhileRevalidateMs: number | undefined;
  readonly staleIfErrorMs: number | undefined;
  /** The lifetime comes from the negative cache. */
  readonly negative: boolean;
  /** Fields that must not be stored, in lower case (`private="x"`, `no-cache="x"`). */
  readonly withheld: readonly string[];
}

/** Whether the request has `Authorization`; `'identified'` if the gateway has authenticated it. */
export type Authorization = boolean | 'identified';

export interface StoringRules extends FreshnessRules {
  /** Status → lifetime in ms. It applies whether or not the response specifies a lifetime itself. */
  readonly negativeTtls: ReadonlyMap<number, number>;
  /** The same mapping from the policy itself, which takes precedence. */
  readonly statusTtls?: Readonly<Record<string, number>>;
  readonly storesWithoutCookies?: boolean;
}

/** The terms for storing a response, or the reason for `Cache-Status` why it cannot be stored. */
export type Storability = StoringTerms | { readonly refusal: string };

/**
 * The status codes whose caching rules are implemented, so that `must-understand` may override `no-store` (RFC 9111
 * §5.2.2.3).
 */
const UNDERSTOOD: ReadonlySet<number> = new Set([
  200, 203, 204, 300, 301, 302, 303, 307, 308, 404, 405, 410, 414, 421, 451, 501,
]);

/** Decides whether a shared cache may store the response to a GET (RFC 9111 §3). */
export function assess(
  response: ArrivedResponse,
  authorized: Authorization,
  rules: StoringRules,
): Storability {
  const { status, fields } = response;
  const control = cacheControlOf(fields);
  const { directives } = control;
  const withheld = withheldBy(directives, rules);
  const refusal = refusalOf(response, directives, withheld) ?? authorizationRefusal(directives, authorized);
  if (refusal !== undefined) return { refusal };
  const statusTtl = rules.statusTtls?.[status] ?? rules.negativeTtls.get(status);
  const given = statusTtl ?? lifetimeOf(response, control, rules);
  const lifetimeMs = given ?? 0;
  const alwaysValidate = isBare(directives, 'no-cache');
  // A response with neither a freshness lifetime nor a validator could never be reused.
  if ((lifetimeMs === 0 || alwaysValidate) && !hasValidator(fields))
    return { refusal: alwaysValidate ? 'no-cache' : lifetimeRefusal(status, given) };
  return {
    lifetimeMs,
    alwaysValidate,
    negative: statusTtl !== undefined && status >= 300,
    withheld,
    ...staleTerms(directives),
  };
}

/** Each reason has another fix: `defaultTTL` changes neither a lifetime of zero nor a temporary redirect. */
function lifetimeRefusal(status: number, givenMs: number | undefined): string {
  if (status >= 400) return 'no-lifetime';
  if (givenMs !== undefined) return 'zero-lifetime';
  return takesDefaultLifetime(status) ? 'no-lifetime' : 'temporary-status';
}

function staleTerms(
  directives: Directives,
): Pick<StoringTerms, 'mustRevalidate' | 'staleWhileRevalidateMs' | 'staleIfErrorMs'> {
  if (directives.has('must-revalidate') || directives.has('proxy-revalidate')) {
    return { mustRevalidate: true, staleWhileRevalidateMs: 0, staleIfErrorMs: 0 };
  }
  const whileRevalidate = secondsOf(directives, 'stale-while-revalidate');
  const ifError = secondsOf(directives, 'stale-if-error');
  return {
    // §5.2.2.10: `s-maxage` forbids stale responses like `proxy-revalidate`, but explicit RFC 5861 directives
    // from the origin take precedence.
    mustRevalidate: directives.has('s-maxage') && whileRevalidate === undefined && ifError === undefined,
    staleWhileRevalidateMs: whileRevalidate,
    staleIfErrorMs: ifError,
  };
}

function refusalOf(
  { status, fields }: ArrivedResponse,
  directives: Directives,
  withheld: readonly string[],
): string | undefined {
  // Partial content is not combined, and a 304 is not a complete response.
  if (status < 200 || status === 206 || status === 304) return 'status';
  if (directives.has('must-understand')) {
    if (!UNDERSTOOD.has(status)) return 'must-understand';
  } else if (directives.has('no-store')) {
    return 'no-store';
  }
  if (isBare(directives, 'private')) return 'private';
  // A cookie belongs to one client. The origin or the policy may allow the rest of the response to be shared (§7.3
  // leaves this to the cache).
  if (fields.has('set-cookie') && !withheld.includes('set-cookie')) return 'set-cookie';
  return fields.getAll('vary').some((line) => line.includes('*')) ? 'vary' : undefined;
}

function isBare(directives: Directives, name: string): boolean {
  return directives.has(name) && fieldNamesOf(directives, name).length === 0;
}

/** Whether the backend says explicitly that a response is for all users. */
export function isShared(directives: Directives): boolean {
  return directives.has('public') || directives.has('s-maxage');
}

/** RFC 9111 §3.5. Backends that rely on the gateway for authentication do not mean `must-revalidate` as a mark. */
function authorizationRefusal(directives: Directives, authorized: Authorization): string | undefined {
  const shared = isShared(directives) || (authorized !== 'identified' && directives.has('must-revalidate'));
  return authorized !== false && !shared ? 'authorization' : undefined;
}

function withheldBy(directives: Directives, { storesWithoutCookies }: StoringRules): readonly string[] {
  return [
    ...fieldNamesOf(directives, 'no-cache'),
    ...fieldNamesOf(directives, 'private'),
    ...(storesWithoutCookies === true ? ['set-cookie'] : []),
  ];
}

function hasValidator(fields: Fields): boolean {
  return fields.has('etag') || fields.has('last-modified');
}
