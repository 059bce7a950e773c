import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { type HeaderEdit, mergeEdits } from './header-edits.js';

type Spec = TricksterCachePolicy['spec'];

/** The caching and forwarding settings of one policy, or of several merged. An absent field sets nothing. */
export interface CacheSettings {
  readonly handler?: 'proxy' | 'proxycache';
  readonly provider?: NonNullable<Spec['provider']>;
  readonly volatileMs?: number;
  readonly seriesTtlMs?: number;
  readonly seriesIgnoredHeaders?: readonly string[];
  readonly retentionMs?: number;
  readonly retentionPoints?: number;
  readonly servePartial?: boolean;
  readonly maxQueryRangeMs?: number;
  readonly maxQueryPoints?: number;
  readonly rejectsUnknownRange?: boolean;
  readonly selfCheck?: boolean;
  readonly selfCheckPercent?: number;
  readonly reauthorizeMs?: number;
  readonly passThroughTtlMs?: number;
  readonly stepAlignment?: NonNullable<Spec['stepAlignment']>;
  readonly timeoutMs?: number;
  /** Sorted by lower-case name, each once. */
  readonly requestHeaders?: readonly HeaderEdit[];
  readonly responseHeaders?: readonly HeaderEdit[];
  readonly corsMode?: 'preserve' | 'merge' | 'replace' | 'disable';
  readonly corsHeaders?: readonly HeaderEdit[];
  readonly resultHeader?: 'expose' | 'hide';
  readonly explain?: boolean;

  readonly cacheName?: string;
  readonly negativeCacheName?: string;
  readonly keyQuery?: KeyQuery;
  /** Lower case. */
  readonly keyHeaders?: readonly string[];
  readonly keyCookies?: readonly string[];
  /** The scope in which responses to authenticated requests are shared. Default: `private`. */
  readonly keyAuthenticated?: 'private' | 'per-user' | 'shared';
  readonly vary?: 'honor' | 'ignore';
  readonly maxTtlMs?: number;
  readonly minTtlMs?: number;
  readonly defaultTtlMs?: number;
  readonly overrideTtlMs?: number;
  readonly statusTtls?: Readonly<Record<string, number>>;
  readonly heuristicPercent?: number;
  readonly heuristicMaxMs?: number;
  readonly staleWhileRevalidateMs?: number;
  readonly staleIfErrorMs?: number;
  readonly staleIfErrorCodes?: readonly number[];
  readonly serveOnOriginDown?: boolean;
  /** The clients whose Cache-Control applies: all, or those with these addresses. */
  readonly reloadsFrom?: 'all' | readonly string[];
  readonly bypassCookies?: readonly string[];
  readonly bypassExceptCookies?: readonly string[];
  readonly stripQuery?: readonly string[];
  readonly stripCookies?: readonly string[];
  readonly bypassHeaders?: readonly string[];
  readonly cookiesRequirePublic?: boolean;
  readonly storesWithoutCookies?: boolean;
  readonly collapsedForwarding?: 'basic' | 'progressive' | 'off';
  readonly collapseWaitMs?: number;
  readonly hitForMissMs?: number;
  readonly maxObjectBytes?: number;
  readonly tagHeaders?: readonly string[];
  readonly followsRollouts?: boolean;
  /** `scope` is the `namespace/name` of the policy that has the field. */
  readonly purgeRequests?: {
    readonly scope: string;
    readonly allowFrom: readonly string[];
    readonly tokenDigests: readonly string[];
  };
}

/** Which query parameters are in the key: those named, or all but those named. */
export interface KeyQuery {
  readonly mode: 'include' | 'exclude';
  /** A name that ends with `*` matches every name with that prefix. */
  readonly names: readonly string[];
  /** Whether the order of the parameters is ignored. */
  readonly isSorted: boolean;
}

/** The effective handler. Naming a cache or a provider implies caching. */
export function handlerOf({ handler, cacheName, provider }: CacheSettings): 'proxy' | 'proxycache' {
  return handler ?? (cacheName === undefined && provider === undefined ? 'proxy' : 'proxycache');
}

/** Settings that are combined instead of overridden: see {@link mergeEdits}. */
export const FOLDED = ['requestHeaders', 'responseHeaders', 'corsHeaders'] as const;

/** The more specific settings over the less specific ones, field by field. Lists replace as a whole. */
export function mergeCacheSettings(base: CacheSettings, specific: CacheSettings): CacheSettings {
  const folded = FOLDED.flatMap((name): [string, readonly HeaderEdit[]][] => {
    const edits = mergeEdits(base[name], specific[name]);
    return edits ? [[name, edits] as const] : [];
  });
  return { ...base, ...specific, ...Object.fromEntries(folded) };
}
