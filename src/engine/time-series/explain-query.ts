import type { CachePolicy } from '../../shared/ir/cache-policy.js';
import type { RequestHead } from '../pipeline/exchange/message/heads.js';
import type { Reading } from './provider.js';
import { PROVIDERS } from './providers.js';
import { isOneOff, sharedInstant } from './query/instant-queries.js';
import { measureQuery, readQuery } from './query/read-query.js';
import { exceededLimit } from './query/query-limits.js';
import { isUnsettled, settledBefore } from './store/volatile-window.js';

interface ExplainTerms {
  readonly requestedAtMs: number;
  /** Explains a reason that appears in Cache-Status. */
  readonly describeReason: (word: string) => string;
}

/** Whether the gateway refuses a query whose parameters are in its URL, because of a limit of the policy. */
export function exceedsQueryLimit(policy: CachePolicy, head: RequestHead, requestedAtMs: number): boolean {
  return readUrlQuery(policy, head, requestedAtMs)?.problem !== undefined;
}

/**
 * Explains to operators how a policy handles a query whose parameters are in its URL. Undefined if the
 * request is not a query.
 */
export function explainQuery(
  policy: CachePolicy,
  head: RequestHead,
  { requestedAtMs, describeReason }: ExplainTerms,
): string | undefined {
  const query = readUrlQuery(policy, head, requestedAtMs);
  if (!query) return undefined;
  const { reading, problem } = query;
  if (problem !== undefined) return `refused: ${problem}`;
  const reason = reasonToPass(reading, policy, requestedAtMs);
  if (reason !== undefined) return `not cached: ${describeReason(reason)}`;
  if (reading.type === 'object') return 'cached as a whole response';
  return 'cached incrementally: only missing points are fetched';
}

function readUrlQuery(
  policy: CachePolicy,
  { method, path, queryStart, fields }: RequestHead,
  requestedAtMs: number,
): { readonly reading: Reading; readonly problem: string | undefined } | undefined {
  const provider = policy.provider && PROVIDERS.get(policy.provider);
  const address = path.slice(0, queryStart);
  if (!provider?.concerns(method, address)) return undefined;
  const request = {
    method,
    path: address,
    search: path.slice(queryStart + 1),
    contentType: (fields.get('content-type') ?? '').toLowerCase(),
    body: undefined,
    stepAlignment: policy.stepAlignment ?? 'off',
    requestedAtMs,
  };
  const reading = readQuery(provider, request);
  return { reading, problem: exceededLimit(policy, reading, () => measureQuery(provider, request)) };
}

function reasonToPass(reading: Reading, policy: CachePolicy, requestedAtMs: number): string | undefined {
  if (reading.type === 'backend') return reading.reason;
  if (
    reading.type === 'object' &&
    !sharedInstant(reading.seriesQuery, policy, requestedAtMs) &&
    isOneOff(reading.seriesQuery, policy, requestedAtMs)
  )
    return 'volatile';
  if (reading.type !== 'range') return undefined;
  const { seriesQuery: query } = reading;
  return isUnsettled(query, settledBefore(query, policy, requestedAtMs)) ? 'at-modifier' : undefined;
}
