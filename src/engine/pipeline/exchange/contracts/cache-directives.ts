import type { CacheReason } from '../../../../shared/ir/cache-reasons.js';
import type { Fields } from '../message/fields.js';

/** The configuration's part of a cache key: see `cacheOwnerOf`. */
export interface CacheOwner {
  readonly current: string;
  /** The rule matches more than the path, so other rules may serve the same URLs. */
  readonly sharesUrls?: boolean;
  /** The owner in 0.7.0, if it differs. */
  readonly previous?: string | undefined;
  /** The owner under which releases before 0.7.0 stored the responses of this configuration. */
  readonly former?: string | undefined;
}

/** How the `proxy_cache…` directives of snippets store a response. */
export interface SnippetStoring {
  /** Whether `storing` may depend on the request. */
  readonly hasConditions: boolean;
  /** The snippet's lifetimes replace those of the policy. */
  readonly setsLifetime: boolean;
  /** Returns the lifetime of a response, or why it is not stored. Undefined leaves that to the policy. */
  storing(
    response: { readonly status: number; readonly fields: Fields; readonly receivedAtMs: number },
    key: string,
  ): { readonly lifetimeMs: number; readonly ignoresSetCookie: boolean } | CacheReason | undefined;
}

/** What the filters and snippets of a request have decided about caching. It applies on top of the cache policy. */
export class CacheDirectives {
  /** If set, the request neither reads nor fills the cache. */
  bypass: CacheReason | undefined = undefined;
  /** The request goes to the backend, and its response may be stored. */
  isRefresh = false;
  /** If set, the response is not stored. */
  refusal: CacheReason | undefined = undefined;
  /** A digest of the variables in `proxy_cache_key`; `''` if the URL is the whole key. */
  snippetKey = '';
  /** The versions of the filters, a digest of what they have added to the key, and the client's location. */
  filterKey: string | undefined = undefined;
  /** The path and query that stand for the request in the key, and those of the request when a filter chose them. */
  keyUrl: { readonly target: string; readonly sent: string } | undefined = undefined;
  snippet: SnippetStoring | undefined = undefined;

  /** Adds a GeoIP value that the backend may get to the key, whether or not the backend sends `Vary`. */
  addLocation(name: string, value: string): void {
    const part = `g${JSON.stringify([name, value])}`;
    if (this.filterKey?.includes(part) !== true) this.filterKey = (this.filterKey ?? '') + part;
  }
}

export function directivesOf(exchange: { cacheDirectives?: CacheDirectives | undefined }): CacheDirectives {
  return (exchange.cacheDirectives ??= new CacheDirectives());
}
