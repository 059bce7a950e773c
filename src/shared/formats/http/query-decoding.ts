/**
 * Decodes queries and forms without exceptions. `decodeURIComponent` throws for a malformed escape, and so do
 * `URLSearchParams` and `node:querystring` internally, once for each parameter. An exception costs a hundred times as
 * much as a parameter, so whatever a client has sent is decoded here.
 */
import { escapeHighBytes } from './paths.js';
import { isSameName } from './header-names.js';

const TAIL = '%[89ab][\\da-f]';
/** The escapes of one character in UTF-8 (RFC 3629 section 4). */
const ESCAPED_CHARACTER = new RegExp(
  [
    '%[0-7][\\da-f]',
    `%(?:c[2-9a-f]|d[\\da-f])${TAIL}`,
    `%(?:e0%[ab]|ed%[89]|e[1-9a-cef]%[89ab])[\\da-f]${TAIL}`,
    `%(?:f0%[9ab]|f4%8|f[1-3]%[89ab])[\\da-f]${TAIL}${TAIL}`,
  ].join('|'),
  'iy',
);
const NEEDS_DECODING = /[%+\x80-\xff]/;

/** Whether every `%` is part of an escaped character in UTF-8, as `decodeURIComponent` requires. */
export function isDecodable(text: string): boolean {
  for (let at = text.indexOf('%'); at >= 0; at = text.indexOf('%', ESCAPED_CHARACTER.lastIndex)) {
    ESCAPED_CHARACTER.lastIndex = at;
    if (!ESCAPED_CHARACTER.test(text)) return false;
  }
  return true;
}

/**
 * Decodes a name or value once: `%xx`, and `+` as a space. A byte above 127 is read as its escape. If an escape is
 * malformed or invalid UTF-8, all escapes are left unchanged.
 */
export function decodeComponent(raw: string): string {
  if (!NEEDS_DECODING.test(raw)) return raw;
  const spaced = escapeHighBytes(raw).replaceAll('+', ' ');
  return isDecodable(spaced) ? decodeURIComponent(spaced) : spaced;
}

/** The decoded name of `name=value`. */
export function parameterNameOf(pair: string): string {
  const equals = pair.indexOf('=');
  return decodeComponent(equals < 0 ? pair : pair.slice(0, equals));
}

/**
 * Whether a backend may read a decoded name as `wanted`. PHP reads `user.id` and `user_id[]` as `user_id`, and ASP.NET
 * ignores case.
 */
export function mayBeReadAsVariable(name: string, wanted: string): boolean {
  const trimmed = name.trimStart();
  return (
    isSameName(trimmed.slice(0, wanted.length), wanted) && /^(?:$|[[\0])/.test(trimmed.slice(wanted.length))
  );
}

/** The decoded value of `name=value`, or `''` if it has none. */
export function parameterValueOf(pair: string): string {
  return decodeComponent(pair.slice(pair.indexOf('=') + 1 || pair.length));
}

/** A decodable query with the same parameters by WHATWG URL §5.1: a stray `%` is text, and invalid UTF-8 is U+FFFD. */
export function toDecodable(query: string): string {
  if (isDecodable(query)) return query;
  return query.replace(/(?:%[\da-f]{2})+|%/gi, (escapes) =>
    escapes === '%' ? '%25' : encodeURIComponent(Buffer.from(escapes.replaceAll('%', ''), 'hex').toString()),
  );
}

/** Use it instead of `new URLSearchParams` for a query or form that a client has sent. */
export function parseQuery(query = ''): URLSearchParams {
  return new URLSearchParams(toDecodable(query));
}
