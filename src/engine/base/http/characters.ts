/** Character classes of RFC 9110 and 3986 as tables: 0 means the byte is not in the class. */

/** `token` (RFC 9110 section 5.6.2). Separators other than `-` have the value 2, because some backends read them as `-`. */
export const TOKEN = new Uint8Array(256);
/** A field value. RFC 9110 section 5.5 lets a recipient keep all control characters but NUL, CR and LF. */
export const VALUE = new Uint8Array(256);
/**
 * Request target: everything but control characters, the space and `#` (RFC 9112 section 3.2). The values are bits, which
 * a parser collects to learn whether the path may need normalizing.
 */
export const TARGET = new Uint8Array(256);
/** The mark of `%` and `.`. */
export const MAY_BE_DECODED = 2;
/** The mark of the backslash and of bytes above 127, which clients send although RFC 3986 requires an escape. */
export const NEEDS_ESCAPE = 4;
/** `unreserved` (RFC 3986 section 2.3). */
export const UNRESERVED = new Uint8Array(256);
/** `reg-name` and port of an authority, without brackets. */
export const AUTHORITY = new Uint8Array(256);

const ALPHANUMERIC = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';
for (const c of `${ALPHANUMERIC}-`) TOKEN[c.charCodeAt(0)] = 1;
for (const c of "!#$%&'*+.^_`|~") TOKEN[c.charCodeAt(0)] = 2;
for (let i = 1; i < 256; i++) if (i !== 0x0a && i !== 0x0d) VALUE[i] = 1;
for (let i = 0x21; i < 0x7f; i++) TARGET[i] = 1;
TARGET.fill(NEEDS_ESCAPE, 0x80);
TARGET[0x5c] = NEEDS_ESCAPE;
TARGET[0x25] = MAY_BE_DECODED;
TARGET[0x2e] = MAY_BE_DECODED;
TARGET[0x23] = 0;
for (const c of ALPHANUMERIC + '-._~') UNRESERVED[c.charCodeAt(0)] = 1;
for (const c of ALPHANUMERIC + "-._~!$&'()*+;=%") AUTHORITY[c.charCodeAt(0)] = 1;

/** Value of a hexadecimal digit, or -1. */
export const HEX = new Int8Array(256).fill(-1);
for (let i = 0; i < 10; i++) HEX[0x30 + i] = i;
for (let i = 0; i < 6; i++) {
  HEX[0x41 + i] = 10 + i;
  HEX[0x61 + i] = 10 + i;
}
