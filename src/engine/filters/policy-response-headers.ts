import type { CachePolicy } from '../../ir/cache-policy.js';
import type { Exchange, ResponseStep } from '../exchange/exchange.js';
import type { Fields } from '../exchange/message/fields.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import { HeaderOperations } from './header-operations.js';

type HeaderPolicy = Pick<CachePolicy, 'responseHeaders' | 'corsMode' | 'corsHeaders'>;

/** What a policy changes in the head of a response. */
export interface ResponseChanges extends ResponseStep {
  apply(fields: Fields): void;
}

/** Undefined: nothing. */
export function responseChangesOf(policy: HeaderPolicy): ResponseChanges | undefined {
  const { responseHeaders, corsMode, corsHeaders = [] } = policy;
  const own = corsMode === 'merge' || corsMode === 'replace' ? corsHeaders : [];
  const operations = [...own, ...responseHeaders];
  const headers = operations.length > 0 ? new HeaderOperations(operations) : undefined;
  const isCorsOurs = corsMode === 'replace' || corsMode === 'disable';
  return isCorsOurs ? new CorsReplacement(headers) : headers;
}

/** Takes the backend's own CORS fields away first. */
class CorsReplacement implements ResponseChanges {
  readonly #then: HeaderOperations | undefined;

  constructor(then: HeaderOperations | undefined) {
    this.#then = then;
  }

  apply(fields: Fields): void {
    const names = new Set<string>();
    fields.forEach((name) => {
      if (name.startsWith('access-control-')) names.add(name);
    });
    for (const name of names) fields.remove(name);
    this.#then?.apply(fields);
  }

  run(_exchange: Exchange, head: ResponseHead): void {
    this.apply(head.fields);
  }
}
