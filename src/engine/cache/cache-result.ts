/** The statuses in `X-Trickster-Result`, with Trickster's meanings. */
export type ResultStatus =
  'hit' | 'phit' | 'rhit' | 'rmiss' | 'kmiss' | 'nchit' | 'proxy-hit' | 'proxy-only' | 'proxy-error';

/** The cache status that is reported to the client. */
export interface CacheResult {
  readonly status: ResultStatus;
  /** Parameters of our member of `Cache-Status` (RFC 9211 §2): `hit; ttl=5`, `fwd=uri-miss; stored`. */
  readonly cacheStatus: string;
  /** Details in `X-Trickster-Result` after its two standard parameters. Usually absent. */
  readonly explanation?: string;
}

const CACHE_NAME = 'trickster-gateway';
/** One string for each status, which header compression recognizes without comparing characters. */
const results: Partial<Record<ResultStatus, string>> = {};

/** `flat` alternates names and values. The gateway's member follows those of upstream caches (RFC 9211 §2). */
export function resultFields(
  { status, cacheStatus, explanation = '' }: CacheResult,
  resultHeader: 'expose' | 'hide',
): string[] {
  const member = `${CACHE_NAME}; ${cacheStatus}`;
  if (resultHeader !== 'expose') return ['cache-status', member];
  const engine = status === 'proxy-only' ? 'HTTPProxy' : 'ObjectProxyCache';
  const result = (results[status] ??= `engine=${engine}; status=${status}`);
  return ['cache-status', member, 'x-trickster-result', result + explanation];
}
