/**
 * Encodes a configured text as a header value. Headers are latin-1, so other characters become their UTF-8
 * bytes. (Otherwise a character above U+00FF would lose its high byte when sent, and U+010A would become a
 * line feed.)
 */
export function toFieldValue(text: string): string {
  return isAscii(text) ? text : Buffer.from(text, 'utf8').toString('latin1');
}

/**
 * Escapes a configured path for use in a request target. Characters that a path cannot hold are escaped, including `?`
 * and `#`.
 */
export function toPathLiteral(text: string): string {
  const path = toQueryLiteral(text).replaceAll('?', '%3F');
  return path.startsWith('/') || path === '' ? path : `/${path}`;
}

/** Escapes a configured query or fragment in the same way, except that both may contain `?`. */
export function toQueryLiteral(text: string): string {
  return text.replace(NOT_IN_A_TARGET, (part) =>
    part === '#' ? '%23' : encodeURIComponent(part.toWellFormed()),
  );
}

const NOT_IN_A_TARGET = /#|[^\x21-\x7e]+/g;

function isAscii(text: string): boolean {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return false;
  return true;
}
