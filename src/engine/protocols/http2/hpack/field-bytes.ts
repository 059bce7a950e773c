/** Which bytes the names and values of fields may have in HTTP/2 and HTTP/3. */

export const NAME_BYTES = Uint8Array.from({ length: 256 }, (_, byte) =>
  /[!#$%&'*+\-.^_`|~0-9a-z]/.test(String.fromCharCode(byte)) ? 1 : 0,
);
/** RFC 9113 §8.2.1 forbids NUL, CR and LF; the other control characters are refused as in HTTP/1.1. */
export const VALUE_BYTES = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte === 9 || (byte >= 32 && byte !== 127) ? 1 : 0,
);
const COLON = 58;

export function isBad(bytes: Uint8Array, start: number, end: number, allowed: Uint8Array): boolean {
  if (start === end) return false;
  let at = start;
  if (allowed === NAME_BYTES) {
    // Only pseudo-header fields begin with a colon; whether one is known is checked with the whole list.
    if (bytes[at] === COLON) at++;
  } else if (isBlank(bytes[start]) || isBlank(bytes[end - 1])) return true;
  for (; at < end; at++) if (allowed[bytes[at] ?? 0] === 0) return true;
  return false;
}

function isBlank(byte: number | undefined): boolean {
  return byte === 32 || byte === 9;
}
