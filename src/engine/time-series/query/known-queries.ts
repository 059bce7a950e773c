import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { CachePlan } from '../../cache/cache-plan.js';
import type { Caller } from '../../exchange/client/caller.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { Fields } from '../../exchange/message/fields.js';
import type { Provider, Reading } from '../provider.js';
import { TextMemo } from '../text-memo.js';
import type { SeriesIdentity } from './client-query.js';
import { queryRequestOf } from './query-request.js';
import { readQuery } from './read-query.js';

/** A previously seen request, with its cached analysis. */
export interface KnownQuery {
  readonly reading: Reading;
  /** Where its response is stored, once that has been computed. */
  identity?: SeriesIdentity;
  /** How often it was requested. */
  times: number;
}

interface KnownOfPlan {
  readonly tenants: Tenants;
  readonly queries: TextMemo<KnownQuery>;
}

const KEPT_QUERIES = 1024;

/** Caches parsed queries, because the viewers of a dashboard send the same ones. */
export class KnownQueries {
  readonly #plans = new WeakMap<CachePlan, KnownOfPlan>();

  /** See {@link Tenants.of}. */
  tenantOf(plan: CachePlan, exchange: Exchange): string | undefined {
    return this.#of(plan).tenants.of(exchange);
  }

  find(
    { exchange, plan, tenant, provider }: RequestedQuery,
    body: Buffer | undefined,
    requestedAtMs: number,
  ): KnownQuery {
    const read = (): KnownQuery => ({
      reading: readQuery(provider, queryRequestOf(exchange, body, requestedAtMs)),
      times: 0,
    });
    if (provider.isTimeless !== true) return { ...read(), times: 1 };
    const { request, context, originalAuthority } = exchange;
    const { queries } = this.#of(plan);
    // Only the body can contain a line feed.
    const text = [
      context.listener,
      originalAuthority,
      request.method,
      request.path,
      tenant,
      exchange.filterEffects?.cacheKey ?? '',
      textOf(exchange, body),
    ].join('\n');
    const known = queries.get(text, read);
    known.times += 1;
    return known;
  }

  #of(plan: CachePlan): KnownOfPlan {
    const known = this.#plans.get(plan);
    if (known) return known;
    const made = { tenants: new Tenants(plan.policy), queries: new TextMemo<KnownQuery>(KEPT_QUERIES) };
    this.#plans.set(plan, made);
    return made;
  }
}

interface RequestedQuery {
  readonly exchange: Exchange;
  readonly plan: CachePlan;
  readonly tenant: string;
  readonly provider: Provider;
}

function textOf({ request: { fields } }: Exchange, body: Buffer | undefined): string {
  return body ? `${fields.get('content-type') ?? ''}\n${body.toString('latin1')}` : '';
}

const CREDENTIALS = ['authorization', 'cookie'];
const SCOPES = `origin x-scope-orgid thanos-tenant x-clickhouse-user x-clickhouse-key x-clickhouse-database
  x-clickhouse-format`.split(/\s+/);
const ANONYMOUS: Caller = { user: '', identity: [] };

/** Computes the part of a series key that determines which callers may see the data. */
class Tenants {
  readonly #headers: readonly string[];
  /** Replaces the headers if all authenticated callers share the data. */
  readonly #sharedHeaders: readonly string[] | undefined;

  constructor({ keyHeaders, keyCookies = [], keyAuthenticated }: CachePolicy) {
    this.#headers = [...CREDENTIALS, ...SCOPES, ...keyHeaders];
    if (keyAuthenticated === 'shared')
      this.#sharedHeaders = [...(keyCookies.length > 0 ? ['cookie'] : []), ...SCOPES, ...keyHeaders];
  }

  /** `''` for an anonymous request. Undefined for an authenticated caller without a distinct identity. */
  of({ request: { fields }, caller = ANONYMOUS }: Exchange): string | undefined {
    const { identity, principal } = caller;
    const valuesOf = (names: readonly string[]): unknown => names.map((name) => fields.getAll(name));
    if (principal !== undefined && this.#sharedHeaders)
      return JSON.stringify([valuesOf(this.#sharedHeaders)]);
    const headers = this.#headers;
    if (principal === '' && identity.length === 0 && !CREDENTIALS.some((name) => fields.has(name)))
      return undefined;
    if (this.#needsPrincipal(caller, fields)) return JSON.stringify([valuesOf(headers), identity, principal]);
    if (identity.length === 0 && !headers.some((name) => fields.has(name))) return '';
    return JSON.stringify([valuesOf(headers), identity]);
  }

  /**
   * The principal is omitted if the credentials or user name are already in the key, which keeps stored series usable.
   */
  #needsPrincipal(
    { principal = '', credentialHeader = '', user, identity }: Caller,
    fields: Fields,
  ): boolean {
    const hasCredentials = this.#headers.includes(credentialHeader) && fields.has(credentialHeader);
    return (
      principal !== '' && !hasCredentials && !identity.some((text, index) => index % 2 === 1 && text === user)
    );
  }
}
