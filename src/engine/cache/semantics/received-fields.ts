import { BoundedMap } from '../../../shared/util/collections/bounded-map.js';
import type { Exchange } from '../../pipeline/exchange/exchange.js';
import { FieldBlock, type Fields } from '../../pipeline/exchange/message/fields.js';
import { explanationOf } from '../admin/explanation.js';
import type { CachePlan } from '../cache-plan.js';
import { type CacheResult, resultFields } from '../cache-result.js';
import type { CacheKey } from '../stores/cache-key.js';
import { tagsOf } from './response-tags.js';

/** Applies the policy's header changes to a backend response, before the cache checks it. */
export function applyPolicy({ responseOperations }: CachePlan, fields: Fields): void {
  responseOperations?.apply(fields);
  fields.remove('x-trickster-result');
}

/**
 * Applies the policy to a response that may be stored. Returns its tags, which the policy may hide from
 * clients.
 */
export function receiveFields(plan: CachePlan, fields: Fields, nowMs: number): readonly string[] {
  const tags = tagsOf(fields, plan.tagFields);
  applyPolicy(plan, fields);
  // RFC 9110 §6.6.1: a recipient with a clock adds a missing Date header.
  if (!fields.has('date')) fields.add('date', new Date(nowMs).toUTCString());
  return tags;
}

/** Reports the cache status to the client and to observers of the exchange. */
export function addResult(
  exchange: Exchange,
  fields: Fields,
  { status, cacheStatus }: CacheResult,
  { plan, key }: { readonly plan: CachePlan; readonly key?: CacheKey },
): void {
  exchange.cacheResult = status;
  const explanation = explanationOf(plan, cacheStatus, key);
  fields.addBlock(resultBlockOf({ status, cacheStatus, explanation }, plan.policy.resultHeader));
}

const MAX_BLOCKS = 256;
/** Misses have few different results, so their fields are encoded once. */
const blocks = new BoundedMap<{
  readonly result: CacheResult;
  readonly isExposed: boolean;
  readonly block: FieldBlock;
}>(MAX_BLOCKS);

function resultBlockOf(result: CacheResult, resultHeader: 'expose' | 'hide'): FieldBlock {
  const known = blocks.get(result.cacheStatus);
  const isExposed = resultHeader === 'expose';
  const isSame = known?.result.status === result.status && known.result.explanation === result.explanation;
  if (isSame && known.isExposed === isExposed) return known.block;
  const block = new FieldBlock(resultFields(result, resultHeader));
  blocks.set(result.cacheStatus, { result, isExposed, block });
  return block;
}

/** The request that a cache status refers to. */
interface MissedRequest {
  readonly plan: CachePlan;
  readonly uri: string;
  readonly key?: CacheKey;
  readonly nowMs: number;
}

/**
 * Reports the cache status of a request that went to the backend, and records the reason for later
 * inspection.
 */
export function markMiss(
  exchange: Exchange,
  fields: Fields,
  result: CacheResult,
  missed: MissedRequest,
): void {
  missed.plan.misses.record(missed.uri, result.cacheStatus, missed.nowMs);
  addResult(exchange, fields, result, missed);
}
