import { isRecord } from '../../shared/util/is-record.js';

const REDACTED = 'redacted';

/**
 * The configuration as the management port shows it. Values of headers and query parameters are often credentials, and
 * the port serves all namespaces, so only their names remain. Matching is by shape, which also covers future fields.
 */
export function redactConfiguration(configuration: unknown): unknown {
  return JSON.parse(JSON.stringify(configuration, redactField));
}

function redactField(key: string, value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item: unknown) => redactItem(key, item));
  if (!isRecord(value)) return value;
  // nginx snippets have header values in conditions, variables and replacements too.
  if (key === 'program' || key === 'snippet') return REDACTED;
  // FastCGI parameters reach the application as headers do.
  if (key === 'params') return Object.fromEntries(Object.keys(value).map((name) => [name, REDACTED]));
  return 'name' in value && 'value' in value ? { ...value, value: REDACTED } : value;
}

function redactItem(list: string, item: unknown): unknown {
  // Values that a header ACL or a request rule compares with.
  if (typeof item === 'string') return list === 'patterns' || list === 'matches' ? REDACTED : item;
  if (!Array.isArray(item)) return item;
  const shown = shownWords(list, item[0]);
  return item.map((word: unknown, index) => (index < shown ? word : REDACTED));
}

/** How many words of a `[name, value]` pair or of a rewriter instruction hold no value. */
function shownWords(list: string, first: unknown): number {
  if (list.toLowerCase().endsWith('headers')) return 1;
  if (first === 'header' || first === 'param') return 3;
  return first === 'params' ? 2 : Infinity;
}
