import type { RequestFault } from '../../../shared/causes/message-causes.js';
import { escapeHighBytes, resolveDotSegments } from '../../../shared/formats/http/paths.js';
import { HEX, MAY_BE_DECODED, NEEDS_ESCAPE, UNRESERVED } from './characters.js';

export const MAX_TARGET_BYTES = 16 * 1024;

/** False if {@link normalisePath} would return the target as it is. `marks` are those of its bytes in `TARGET`. */
export function needsNormalising(target: string, marks: number): boolean {
  if ((marks & NEEDS_ESCAPE) !== 0) return true;
  return (marks & MAY_BE_DECODED) !== 0 && (target.includes('%') || target.includes('/.'));
}

/**
 * The one form of a path that is matched and forwarded, or the cause of its refusal.
 *
 * - A backslash and a byte above 127 are escaped, so access controls, cache keys and purges never see another spelling.
 * - An escaped unreserved character (RFC 3986 section 6.2.2.2), `%2e` above all, is decoded: both forms mean the same,
 *   and a backend would decode it.
 * - Dot segments are resolved (section 5.2.4). `%2f` stays data, `//` stays.
 * - `%00`, a broken escape, and a backslash that makes a dot segment where it is taken for a slash are refused: no form
 *   of them is safe.
 *
 * @param target in origin form, with one character for each byte. Its query is not touched.
 * @param marks those of its bytes in `TARGET`, if they are known.
 */
export function normalisePath(
  target: string,
  marks = NEEDS_ESCAPE,
): { readonly path: string } | { readonly problem: RequestFault } {
  const queryAt = target.indexOf('?');
  let path = queryAt < 0 ? target : target.slice(0, queryAt);
  const query = queryAt < 0 ? '' : target.slice(queryAt);
  if ((marks & NEEDS_ESCAPE) !== 0) {
    const escaped = escapeHighBytes(path).replaceAll('\\', '%5C');
    if (escaped !== path && escaped.length > MAX_TARGET_BYTES) return { problem: 'target-too-long' };
    path = escaped;
  }
  if (path.includes('%')) {
    const decoded = decodeUnreserved(path);
    if (decoded === undefined) return { problem: 'path-escape-invalid' };
    path = decoded;
    if (
      /%5c/i.test(path) &&
      path.split(/\/|%5c|%2f/i).some((segment) => segment === '.' || segment === '..')
    ) {
      return { problem: 'path-backslash-traversal' };
    }
  }
  return { path: (path.includes('/.') ? resolveDotSegments(path) : path) + query };
}

/** Returns undefined if an escape is not two hexadecimal digits, or encodes NUL. */
function decodeUnreserved(path: string): string | undefined {
  let out = '';
  let from = 0;
  for (let at = path.indexOf('%'); at >= 0; at = path.indexOf('%', at + 3)) {
    const high = HEX[path.charCodeAt(at + 1)] ?? -1;
    const low = HEX[path.charCodeAt(at + 2)] ?? -1;
    if (high < 0 || low < 0) return undefined;
    const code = high * 16 + low;
    if (code === 0) return undefined;
    if (UNRESERVED[code] !== 1) continue;
    out += path.slice(from, at) + String.fromCharCode(code);
    from = at + 3;
  }
  return out + path.slice(from);
}
