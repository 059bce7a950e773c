import type { ObjectQuery } from '../provider.js';
import { readTime } from './times.js';
import { windowDependence } from './window-dependence.js';

/** Names and metadata change with what is scraped. */
const NAMES_MS = 30_000;
/** A query without a time is about now. */
const NOW_MS = 5000;
const IRRELEVANT = new Set(['timeout', '_']);

/** Whatever is answered as a whole: instant queries, series, labels and their values, metadata, exemplars. */
export function objectQuery(endpoint: string, parameters: URLSearchParams): ObjectQuery {
  const relevant = [...parameters].filter(([name]) => !IRRELEVANT.has(name));
  relevant.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return {
    key: JSON.stringify([endpoint, relevant]),
    ttlMs: endpoint === 'query' ? NOW_MS : NAMES_MS,
    settledAtMs: endpoint === 'query' ? lastRead(parameters) : undefined,
    isWhole,
  };
}

/** The latest data that an instant query reads, in ms since 1970; undefined when that is not certain. */
function lastRead(parameters: URLSearchParams): number | undefined {
  const timeMs = readTime(parameters.get('time') ?? '');
  const dependence = windowDependence(parameters.get('query') ?? '');
  if (timeMs === undefined || !dependence.splittable) return undefined;
  return Math.max(timeMs + dependence.lookaheadMs, dependence.pinnedMs ?? timeMs);
}

const SUCCESS = Buffer.from('{"status":"success"');
const NEVER_STORED = ['"warnings":[', '"isPartial":true'];

function isWhole(body: Buffer): boolean {
  return (
    body.subarray(0, SUCCESS.length).equals(SUCCESS) &&
    body
      .toString('latin1', body.length - 2)
      .trimEnd()
      .endsWith('}') &&
    !NEVER_STORED.some((text) => body.includes(text))
  );
}
