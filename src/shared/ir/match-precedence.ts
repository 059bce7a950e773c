import type { HttpMatch, PathMatch } from './http.js';

/** The order among matches of equal paths (HTTPRouteRule.Matches): method, most headers, most query parameters. */
export function compareConditions(a: HttpMatch, b: HttpMatch): number {
  return (
    Number(b.method !== undefined) - Number(a.method !== undefined) ||
    b.headers.length - a.headers.length ||
    b.queryParams.length - a.queryParams.length
  );
}

/** Whether `match` may take requests that `other` matches too. A regular expression is assumed to match anything. */
export function mayTakeRequests(match: HttpMatch, other: HttpMatch, winsTie: boolean): boolean {
  if (haveConflictingHeaders(match, other)) return false;
  if (match.path.type !== other.path.type || match.path.value !== other.path.value)
    return mayBeMoreSpecific(match.path, other.path);
  const order = compareConditions(match, other);
  return order === 0 ? winsTie : order < 0;
}

function mayBeMoreSpecific(inner: PathMatch, outer: PathMatch): boolean {
  if (outer.type === 'exact') return false;
  if (inner.type === 'regex' || outer.type === 'regex') return inner.type !== 'prefix';
  return `${inner.value}/`.startsWith(outer.isText ? outer.value : `${outer.value}/`);
}

function haveConflictingHeaders(one: HttpMatch, other: HttpMatch): boolean {
  const required = new Map<string, string>();
  for (const { type, name, value } of one.headers) if (type === 'exact') required.set(name, value);
  return other.headers.some(
    ({ type, name, value }) => type === 'exact' && (required.get(name) ?? value) !== value,
  );
}
