import type { Fields } from '../../exchange/message/fields.js';
import { cacheControlOf } from './cache-control.js';
import { type Directives, fieldNamesOf, secondsOf } from './directives.js';
import { type ArrivedResponse, type FreshnessRules, lifetimeOf } from './lifetime.js';

/** What a cache may do with a response, decided once when it arrives. Durations in ms. */
export interface StoringTerms {
  /** How long it is fresh, counted from its creation at the origin. */
  readonly lifetimeMs: number;
  /** Bare `no-cache`: not even fresh without validation. */
  readonly alwaysValidate: boolean;
  /** Not used once it is stale, whatever the client says or the origin fails at. */
  readonly mustRevalidate: boolean;
  /** RFC 5861; undefined: the origin does not say. */
  readonly staleWhileRevalidateMs: number | undefined;
  readonly staleIfErrorMs: number | undefined;
  /** Its lifetime comes from the negative cache. */
  readonly negative: boolean;
  /** Fields that must not be stored, in lower case (`private="x"`, `no-cache="x"`). */
  readonly withheld: readonly string[];
}

/** Whether the request has `Authorization`; `'identified'` if the gateway has authenticated it. */
export type Authorization = boolean | 'identified';

export interface StoringRules extends FreshnessRules {
  /** Status → lifetime in ms, for responses that say nothing themselves or otherwise. */
  readonly negativeTtls: ReadonlyMap<number, number>;
  /** Likewise, from the policy itself: these come first. */
  readonly statusTtls?: Readonly<Record<string, number>>;
  readonly storesWithoutCookies?: boolean;
}

/** Why not, in a word for `Cache-Status`; the terms otherwise. */
export type Storability = StoringTerms | { readonly refusal: string };

/** Codes whose meaning for caches we know, so that `must-understand` may lift `no-store` (RFC 9111 §5.2.2.3). */
const UNDERSTOOD: ReadonlySet<number> = new Set([
  200, 203, 204, 300, 301, 302, 303, 307, 308, 404, 405, 410, 414, 421, 451, 501,
]);

/** RFC 9111 §3, for a shared cache and a request whose method is GET. */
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
  const lifetimeMs = statusTtl ?? lifetimeOf(response, control, rules) ?? 0;
  const alwaysValidate = isBare(directives, 'no-cache');
  // Nothing to be fresh by and nothing to validate with: it could never be used.
  if ((lifetimeMs === 0 || alwaysValidate) && !hasValidator(fields))
    return { refusal: alwaysValidate ? 'no-cache' : 'no-lifetime' };
  return {
    lifetimeMs,
    alwaysValidate,
    negative: statusTtl !== undefined && status >= 300,
    withheld,
    ...staleTerms(directives),
  };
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
  // Partial content is not combined, and a 304 is no response of its own.
  if (status < 200 || status === 206 || status === 304) return 'status';
  if (directives.has('must-understand')) {
    if (!UNDERSTOOD.has(status)) return 'must-understand';
  } else if (directives.has('no-store')) {
    return 'no-store';
  }
  if (isBare(directives, 'private')) return 'private';
  // A cookie is for one client; the origin or the policy may say that the rest is for all (§7.3 leaves it to the cache).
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
