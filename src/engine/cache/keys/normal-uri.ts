/**
 * The one spelling of a URI under which responses are indexed and purges look them up (RFC 3986 §6.2.2, §6.2.3).
 *
 * Entries stay separate for each spelling that the backend was sent, because a backend may respond differently to
 * `Host: a.test.` or `a.test:80`, and one client must not be able to store that response for all others.
 */

/** Ports 80 and 443 are dropped under both schemes, because a load balancer may have terminated TLS. */
const DEFAULT_PORTS: readonly number[] = [0, 80, 443];

/** Every miss normalizes its authority, which is often that of the previous miss. */
let last = { authority: '', normal: '' };

/** Lower case, without a trailing dot and without a default port. */
export function normalAuthority(authority: string): string {
  if (authority !== last.authority) last = { authority, normal: normalizeAuthority(authority) };
  return last.normal;
}

function normalizeAuthority(authority: string): string {
  const colon = authority.lastIndexOf(':');
  const hasPort = colon >= 0 && !authority.includes(']', colon);
  const host = (hasPort ? authority.slice(0, colon) : authority).toLowerCase();
  const name = host.endsWith('.') ? host.slice(0, -1) : host;
  const port = hasPort ? Number(authority.slice(colon + 1)) : 0;
  return DEFAULT_PORTS.includes(port) ? name : `${name}:${port}`;
}

/** Escapes, and the characters that browsers escape while other clients send them as they are. */
const AMBIGUOUS = /%[\da-f]{2}|[ "'<>\\^`{}\x80-\xff]/gi;
const UNRESERVED = /^[\w.~-]$/;

/** A path with its query, one character for each byte. Escapes are in upper case, and unreserved characters have none. */
export function normalTarget(target: string): string {
  if (target.search(AMBIGUOUS) < 0) return target;
  const queryAt = target.indexOf('?');
  return target.replace(AMBIGUOUS, (found: string, at: number) => {
    if (found.length > 1) return normalEscape(found);
    // Browsers escape an apostrophe only in the query.
    if (found === "'" && (queryAt < 0 || at < queryAt)) return found;
    return `%${found.charCodeAt(0).toString(16).toUpperCase()}`;
  });
}

function normalEscape(escape: string): string {
  const character = String.fromCharCode(Number.parseInt(escape.slice(1), 16));
  return UNRESERVED.test(character) ? character : escape.toUpperCase();
}

/** Text as it appears in a request or response head when it is sent as UTF-8. */
export function asHeaderText(text: string): string {
  return Buffer.from(text).toString('latin1');
}
