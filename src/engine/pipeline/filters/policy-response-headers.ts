import type { CachePolicy } from '../../../shared/ir/cache-policy.js';
import type { StepExchange, ResponseStep } from '../exchange/exchange.js';
import type { Fields } from '../exchange/message/fields.js';
import type { ResponseHead } from '../exchange/message/heads.js';
import { HeaderOperations } from './header-operations.js';

type HeaderPolicy = Pick<CachePolicy, 'responseHeaders' | 'corsMode' | 'corsHeaders'>;

/** A policy's changes to the head of a response. */
export interface ResponseChanges extends ResponseStep {
  apply(fields: Fields): void;
}

/** Returns undefined if the policy changes nothing. */
export function responseChangesOf(policy: HeaderPolicy): ResponseChanges | undefined {
  const { responseHeaders, corsMode, corsHeaders = [] } = policy;
  const own = corsMode === 'merge' || corsMode === 'replace' ? corsHeaders : [];
  const operations = [...own, ...responseHeaders];
  const headers = operations.length > 0 ? new HeaderOperations(operations) : undefined;
  const isCorsOurs = corsMode === 'replace' || corsMode === 'disable';
  return isCorsOurs ? new CorsReplacement(headers) : headers;
}

/** Removes the backend's own CORS headers first. */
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

  run(_exchange: StepExchange, head: ResponseHead): void {
    this.apply(head.fields);
  }
}
