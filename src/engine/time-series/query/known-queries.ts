import type { CachePlan } from '../../cache/cache-plan.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { Provider, Reading } from '../provider.js';
import { TextMemo } from '../text-memo.js';
import type { SeriesIdentity } from './client-query.js';
import { queryRequestOf } from './query-request.js';
import { readQuery } from './read-query.js';
import { type Tenant, Tenants } from './tenants.js';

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
  tenantOf(plan: CachePlan, exchange: Exchange): Tenant | undefined {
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
      tenant.key,
      exchange.cacheDirectives?.filterKey ?? '',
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
  readonly tenant: Tenant;
  readonly provider: Provider;
}

function textOf({ request: { fields } }: Exchange, body: Buffer | undefined): string {
  return body ? `${fields.get('content-type') ?? ''}\n${body.toString('latin1')}` : '';
}
