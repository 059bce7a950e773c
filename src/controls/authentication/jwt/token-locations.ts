import { cookieOf, withoutCookie } from '../../../engine/exchange/message/cookies.js';
import type { RequestHead } from '../../../engine/exchange/message/heads.js';
import { onlyValue } from '../only-value.js';
import { queryParam } from '../../../engine/routing/query-string.js';

/** Where a request carries its token. `prefix` is compared without regard to case, as schemes are. */
export type TokenLocation =
  | { readonly type: 'header'; readonly name: string; readonly prefix: string }
  | { readonly type: 'cookie' | 'query'; readonly name: string };

export const BEARER: TokenLocation = { type: 'header', name: 'authorization', prefix: 'Bearer ' };

/** The token at a location, or undefined if there is none. */
export function tokenAt(location: TokenLocation, request: RequestHead): string | undefined {
  const { fields, path, queryStart } = request;
  switch (location.type) {
    case 'header':
      return withoutPrefix(onlyValue(fields, location.name), location.prefix);
    case 'cookie':
      return cookieOf(fields.getAll('cookie'), location.name);
    case 'query':
      return queryParam(path, location.name, queryStart + 1);
  }
}

/** The request header that carries a token at this place. */
export function headerOf({ type, name }: TokenLocation): string | undefined {
  if (type === 'query') return undefined;
  return type === 'cookie' ? 'cookie' : name;
}

function withoutPrefix(value: string | undefined, prefix: string): string | undefined {
  if (value === undefined || value.length <= prefix.length) return undefined;
  const { length } = prefix;
  const isThere = value.startsWith(prefix) || value.slice(0, length).toLowerCase() === prefix.toLowerCase();
  return isThere ? value.slice(length) : undefined;
}

/** Removes a token from the forwarded request. */
export function removeToken({ type, name }: TokenLocation, request: RequestHead): void {
  const { fields } = request;
  if (type === 'header') fields.remove(name);
  else if (type === 'query') request.path = withoutParameter(request.path, name);
  else {
    const rest = withoutCookie(fields.getAll('cookie'), name);
    if (rest === '') fields.remove('cookie');
    else fields.set('cookie', rest);
  }
}

/** Removes a query parameter from a path, however its name is encoded. */
export function withoutParameter(path: string, name: string): string {
  const [before = '', ...queries] = path.split('?');
  const kept = queries
    .join('?')
    .split('&')
    .filter((pair) => queryParam(pair, name, 0) === undefined);
  return kept.length > 0 ? `${before}?${kept.join('&')}` : before;
}
