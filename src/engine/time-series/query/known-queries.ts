import type { CachePlan } from '../../cache/cache-plan.js';
import type { Exchange } from '../../exchange/exchange.js';
import type { SeriesIdentity } from './client-query.js';
import type { Provider, Reading } from '../provider.js';
import { TextMemo } from '../text-memo.js';
import { queryRequestOf } from './query-request.js';
import { readQuery } from './read-query.js';

/** A request that came before, with what was found out about it. */
export interface KnownQuery {
  readonly reading: Reading;
  /** Where its response is stored, once that was asked. */
  identity?: SeriesIdentity;
  /** How often it was asked. */
  times: number;
}

interface KnownOfPlan {
  /** Who asks decides what may be seen. */
  readonly tenantFields: readonly string[];
  readonly queries: TextMemo<KnownQuery>;
}

const TENANT_FIELDS = `authorization cookie origin x-scope-orgid thanos-tenant
  x-clickhouse-user x-clickhouse-key x-clickhouse-database x-clickhouse-format`.split(/\s+/);
const KEPT_QUERIES = 1024;
const NOBODY: readonly string[] = [];

/** The viewers of a dashboard ask for the same: what they ask is read once. */
export class KnownQueries {
  readonly #plans = new WeakMap<CachePlan, KnownOfPlan>();

  /** Who asks, as far as it decides what may be seen; '' when the request does not say. */
  tenantOf(plan: CachePlan, { request: { fields }, caller }: Exchange): string {
    const { tenantFields } = this.#of(plan);
    const identity = caller?.identity ?? NOBODY;
    if (identity.length === 0 && !tenantFields.some((name) => fields.has(name))) return '';
    return JSON.stringify([tenantFields.map((name) => fields.getAll(name)), identity]);
  }

  find(
    { exchange, plan, tenant, provider }: RequestedQuery,
    body: Buffer | undefined,
    askedAtMs: number,
  ): KnownQuery {
    const read = (): KnownQuery => ({
      reading: readQuery(provider, queryRequestOf(exchange, body, askedAtMs)),
      times: 0,
    });
    if (provider.isTimeless !== true) return { ...read(), times: 1 };
    const { request, context, originalAuthority } = exchange;
    const { queries } = this.#of(plan);
    // None of them has a line feed but the body.
    const text = [
      context.listener,
      originalAuthority,
      request.method,
      request.path,
      tenant,
      textOf(exchange, body),
    ].join('\n');
    const known = queries.get(text, read);
    known.times += 1;
    return known;
  }

  #of(plan: CachePlan): KnownOfPlan {
    const known = this.#plans.get(plan);
    if (known) return known;
    const tenantFields = [...TENANT_FIELDS, ...plan.policy.keyHeaders];
    const made = { tenantFields, queries: new TextMemo<KnownQuery>(KEPT_QUERIES) };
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
