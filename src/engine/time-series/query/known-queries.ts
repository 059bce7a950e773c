import type { CachePlan } from '../../cache/cache-plan.js';
import { cacheKeyOf, RecentKeys } from '../../cache/stores/cache-key.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import type { Provider, Reading } from '../provider.js';
import { unpooledCopy } from '../store/unpooled-copy.js';
import { TextMemo } from '../text-memo.js';
import type { ClientQuery, SeriesIdentity } from './client-query.js';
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

const KEPT_QUERIES = 1024;
const RECENT_REQUESTS = 16_384;

/**
 * Caches parsed queries, because the viewers of a dashboard send the same ones. A query is cached at its second request:
 * those of a single viewer never recur, and would only fill the old generation.
 */
export class KnownQueries {
  readonly #recent = new RecentKeys(RECENT_REQUESTS);
  readonly #plans = new WeakMap<CachePlan, TextMemo<KnownQuery>>();

  find(
    { exchange, plan, permit, provider }: RequestedQuery,
    body: Buffer | undefined,
    requestedAtMs: number,
  ): KnownQuery {
    const read = (form: Buffer | undefined): KnownQuery => ({
      reading: readQuery(provider, queryRequestOf(exchange, form, requestedAtMs)),
      times: 1,
    });
    if (provider.isTimeless !== true) return read(body);
    const { request, context, originalAuthority } = exchange;
    const queries = this.#of(plan);
    // Only the body can contain a line feed.
    const text = [
      context.listener,
      originalAuthority,
      request.method,
      request.path,
      permit.tenant.key,
      exchange.cacheDirectives?.filterKey ?? '',
      textOf(exchange, body),
    ].join('\n');
    if (!queries.has(text) && !this.#recent.isRepeated(cacheKeyOf(text))) return read(body);
    const known = queries.get(text, () => read(body && unpooledCopy(body)));
    known.times += 1;
    return known;
  }

  #of(plan: CachePlan): TextMemo<KnownQuery> {
    const queries = this.#plans.get(plan) ?? new TextMemo<KnownQuery>(KEPT_QUERIES);
    this.#plans.set(plan, queries);
    return queries;
  }
}

interface RequestedQuery extends Pick<ClientQuery, 'exchange' | 'plan' | 'permit'> {
  readonly provider: Provider;
}

function textOf({ request: { fields } }: Exchange, body: Buffer | undefined): string {
  return body ? `${fields.get('content-type') ?? ''}\n${body.toString('latin1')}` : '';
}
