import type { ObjectQuery } from '../provider.js';
import { JsonReader } from '../syntax/json-reader.js';
import { NotSplittable, TOO_COMPLEX } from '../syntax/statement-tokens.js';
import { readTime } from './times.js';
import { windowDependence } from './window-dependence.js';

/** Names and metadata change with what is scraped. */
const NAMES_MS = 30_000;
/** A query without a time is evaluated at the current time. */
const NOW_MS = 5000;
const IRRELEVANT = new Set(['timeout', '_']);

/**
 * Requests that are cached as a whole: instant queries, series, labels and their values, metadata and
 * exemplars.
 */
export function objectQuery(endpoint: string, parameters: URLSearchParams): ObjectQuery {
  const relevant = [...parameters].filter(([name]) => !IRRELEVANT.has(name));
  relevant.sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
  return {
    key: JSON.stringify([endpoint, relevant]),
    text: parameters.get('query') ?? parameters.getAll('match[]').join(', '),
    ttlMs: endpoint === 'query' ? NOW_MS : NAMES_MS,
    settledAtMs: endpoint === 'query' ? lastRead(parameters) : undefined,
    isWhole,
  };
}

/** The latest data that an instant query reads, in ms since 1970; undefined when that is not certain. */
function lastRead(parameters: URLSearchParams): number | undefined {
  const timeMs = readTime(parameters.get('time') ?? '');
  const dependence = windowDependence(parameters.get('query') ?? '');
  if (!dependence.splittable && dependence.reason === TOO_COMPLEX) throw new NotSplittable(TOO_COMPLEX);
  if (timeMs === undefined || !dependence.splittable) return undefined;
  return Math.max(timeMs + dependence.lookaheadMs, dependence.pinnedMs ?? timeMs);
}

/** Valid JSON that reports success, without warnings and not partial. */
function isWhole(body: Buffer): boolean {
  const reader = new JsonReader(body);
  const members = new Map<string, string>();
  try {
    reader.members((name) => {
      if (DECIDING.has(name)) members.set(name, reader.raw().toString());
      else reader.skip();
    });
    reader.end();
  } catch {
    return false;
  }
  const hasWarnings = !['[]', 'null'].includes(members.get('warnings') ?? 'null');
  return members.get('status') === '"success"' && members.get('isPartial') !== 'true' && !hasWarnings;
}

const DECIDING = new Set(['status', 'warnings', 'isPartial']);
