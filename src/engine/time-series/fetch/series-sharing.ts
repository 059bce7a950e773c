import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import { cacheControlOf } from '../../cache/semantics/cache-control.js';
import { fieldNamesOf } from '../../cache/semantics/directives.js';
import type { FieldList } from '../../exchange/message/fields.js';
import type { ResponseHead } from '../../exchange/message/heads.js';
import type { ClientQuery } from '../query/client-query.js';

const DEFAULT_HIT_FOR_MISS_MS = 5000;
const MAX_QUERIES = 1000;

/** The fields that other clients may get, or the reason why the response is only for its own client. */
export type SharedHead = { readonly fields: FieldList } | { readonly refusal: string };

/** Checks each backend response before it is stored or reaches a waiting request. */
export class SeriesSharing {
  readonly #refused = new BoundedMap<{ readonly reason: string; readonly endMs: number }>(MAX_QUERIES);
  readonly #now: () => number;

  constructor(now: () => number) {
    this.#now = now;
  }

  check({ plan, tenant }: ClientQuery, key: string, head: ResponseHead): SharedHead {
    const seen = head.fields.toList();
    plan.responseOperations?.apply(seen);
    const { directives } = cacheControlOf(seen);
    const varied = seen.getAll('vary').flatMap((line) => line.toLowerCase().split(','));
    const isUncovered = (name: string): boolean =>
      name === '*' || (plan.policy.vary !== 'ignore' && name !== 'accept-encoding' && !tenant.covers(name));
    let reason: string | undefined;
    if (directives.has('no-store')) reason = 'no-store';
    else if (directives.has('private') && fieldNamesOf(directives, 'private').length === 0)
      reason = 'private';
    else if (varied.some((name) => isUncovered(name.trim()))) reason = 'vary';
    if (reason !== undefined) {
      const endMs = this.#now() + (plan.policy.hitForMissMs ?? DEFAULT_HIT_FOR_MISS_MS);
      if (head.status === 200) this.#refused.set(key, { reason, endMs });
      return { refusal: reason };
    }
    const fields = head.fields.toList();
    for (const name of [
      'set-cookie',
      ...fieldNamesOf(directives, 'private'),
      ...fieldNamesOf(directives, 'no-cache'),
    ])
      fields.remove(name);
    return { fields };
  }

  /** Returns why the last response to a query could not be shared. Requests do not wait for each other meanwhile. */
  recentRefusal(key: string): string | undefined {
    const refused = this.#refused.get(key);
    return refused && refused.endMs > this.#now() ? refused.reason : undefined;
  }
}
