import { trimOws } from '../../../shared/formats/http/white-space.js';
import { mergeSlashes, resolveDotSegments } from '../../../shared/formats/http/paths.js';
import { createsParentSegment } from '../../../shared/formats/http/path-readings.js';

/** nginx's `$uri`: the path decoded once, with slashes merged and dot segments resolved. */
export function decodeUri(path: string): string {
  if (!path.includes('%')) return mergeSlashes(path);
  return resolveDotSegments(mergeSlashes(decodeEscapes(path)));
}

export function decodeEscapes(path: string): string {
  return path.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(parseInt(hex, 16)));
}

/** Whether a rewrite from `received` to `uri` gives a relative path or a dot segment. Both paths are decoded. */
export function isUnsafeRewrite(uri: string, received: string): boolean {
  return (
    !uri.startsWith('/') ||
    /\/\.\.?(?:\/|$)/.test(uri) ||
    createsParentSegment(encodePath(uri), [encodePath(received)])
  );
}

/** Encodes a decoded path as nginx does for a backend. */
export function encodePath(uri: string): string {
  return encodeAll(uri, /[^!-~]|["#%<>?\\^`{|}]/g);
}

/** Encodes decoded text for a query parameter. */
export function encodeArgument(text: string): string {
  return encodeAll(text, /[^!-~]|["#%&+;<>?\\^`{|}]/g);
}

/** Encodes only what cannot be in a request target. */
export function toTargetText(text: string): string {
  return encodeAll(text, /[^!-~]|#/g);
}

/** Decoded text can hold line breaks, which must never reach a header. */
export function toHeaderText(text: string): string {
  return trimOws(encodeAll(text, /[^\t -~\x80-\xff]/g));
}

/** Most texts need no encoding, and a search is several times as fast as a replacement by a function. */
function encodeAll(text: string, characters: RegExp): string {
  return text.search(characters) < 0 ? text : text.replace(characters, percentEncoded);
}

function percentEncoded(character: string): string {
  return `%${character.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`;
}
