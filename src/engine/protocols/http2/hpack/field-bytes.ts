/** Which bytes the names and values of fields may have in HTTP/2 and HTTP/3. */
import { trimOws } from '../../../../shared/formats/http/white-space.js';

export const NAME_BYTES = Uint8Array.from({ length: 256 }, (_, byte) =>
  /[!#$%&'*+\-.^_`|~0-9a-z]/.test(String.fromCharCode(byte)) ? 1 : 0,
);
/** RFC 9113 §8.2.1 forbids NUL, CR and LF. */
export const VALUE_BYTES = Uint8Array.from({ length: 256 }, (_, byte) =>
  byte === 0 || byte === 10 || byte === 13 ? 0 : 1,
);
const COLON = 58;

export function isBad(bytes: Uint8Array, start: number, end: number, allowed: Uint8Array): boolean {
  // A leading colon marks a pseudo-header. Unknown pseudo-headers are rejected later, when the whole list is
  // parsed.
  let at = allowed === NAME_BYTES && bytes[start] === COLON ? start + 1 : start;
  for (; at < end; at++) if (allowed[bytes[at] ?? 0] === 0) return true;
  return false;
}

/**
 * Removes the spaces and tabs around a value, as HTTP/1.1 does. RFC 9113 §8.2.1 forbids them, but gRPC sends them in
 * `grpc-message`. The value of a pseudo-header field is left as it is, to be validated by its own syntax.
 */
export function trimValue(name: string, value: string): string {
  return name.charCodeAt(0) === COLON ? value : trimOws(value);
}
