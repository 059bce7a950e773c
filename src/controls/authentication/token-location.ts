/** Finds and removes a token or key in a request. A header's prefix is compared without regard to case, as schemes are. */
import {
  mayBeReadAsVariable,
  parameterNameOf,
  parameterValueOf,
} from '../../shared/formats/http/query-decoding.js';
import { trimOws } from '../../shared/formats/http/white-space.js';
import {
  cookieOf,
  cookiePairsOf,
  mayBeReadAs,
  withoutCookie,
} from '../../engine/pipeline/exchange/message/cookies.js';
import type { Fields } from '../../engine/pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../engine/pipeline/exchange/message/heads.js';
import { queryParam } from '../../engine/pipeline/routing/query-string.js';
import type { TokenLocation } from './jwt/config.js';
import { onlyValue } from './authenticator.js';
import { fieldsWith } from '../../engine/pipeline/exchange/authentication/credentials.js';
import {
  otherSpellings,
  removeEverySpelling,
} from '../../engine/pipeline/exchange/message/field-spellings.js';

/** The token at a location, or undefined if there is none. */
export function tokenAt(location: TokenLocation, request: RequestHead): string | undefined {
  const { fields, path, queryStart } = request;
  switch (location.type) {
    case 'header':
      return withoutPrefix(onlyValue(fieldsWith(location.name, request), location.name), location.prefix);
    case 'cookie':
      return cookieOf(fields.getAll('cookie'), location.name);
    case 'query':
      return queryParam(path, location.name, queryStart + 1);
  }
}

/** The request header that carries a token at this location. */
export function headerOf({ type, name }: TokenLocation): string | undefined {
  if (type === 'query') return undefined;
  return type === 'cookie' ? 'cookie' : name;
}

export function withoutPrefix(value: string | undefined, prefix: string): string | undefined {
  if (value === undefined || value.length <= prefix.length) return undefined;
  const { length } = prefix;
  const isThere = value.startsWith(prefix) || value.slice(0, length).toLowerCase() === prefix.toLowerCase();
  if (!isThere) return undefined;
  // RFC 6750 section 2.1 allows several spaces after the scheme.
  return value.charAt(length) === ' ' ? trimOws(value.slice(length)) : value.slice(length);
}

/** Removes a token from the forwarded request. */
export function removeToken({ type, name }: TokenLocation, request: RequestHead): void {
  const { fields } = request;
  if (type === 'header') removeEverySpelling(fields, name);
  else if (type === 'query') request.path = withoutParameter(request.path, name);
  else {
    const rest = withoutCookie(fields.getAll('cookie'), name);
    if (rest === '') fields.remove('cookie');
    else fields.set('cookie', rest);
  }
}

/** Removes all tokens except the verified one from a location, because a backend might read a different one. */
export function removeOtherTokens(location: TokenLocation, request: RequestHead, verified: string): void {
  const { fields, path } = request;
  const { name } = location;
  if (location.type === 'header')
    for (const spelling of [name, ...otherSpellings(fields, name)])
      removeOtherValues(fields, { ...location, name: spelling }, verified);
  else if (location.type === 'cookie') removeOtherCookies(fields, name, verified);
  else {
    const isOther = (pair: string): boolean =>
      mayBeReadAsVariable(parameterNameOf(pair), name) && parameterValueOf(pair) !== verified;
    const rest = withoutPairs(path, isOther);
    if (rest !== path) request.path = rest;
  }
}

/**
 * Whether the text has a JWT after any scheme. A JWT's payload is a JSON object (RFC 7519 section 7.2). Characters
 * outside base64 are skipped, as PHP skips them.
 */
function containsJwt(text: string): boolean {
  const isObject = (part: string): boolean => {
    const json = Buffer.from(part.replace(/[^\w+/-]/g, ''), 'base64')
      .toString()
      .trim();
    return /^\{\s*"/.test(json) && json.endsWith('}');
  };
  return text.split('.').slice(1).some(isObject);
}

/** Removes unverified tokens from a header. Credentials with another scheme stay, because the backend may need them. */
function removeOtherValues(
  fields: Fields,
  { name, prefix }: Extract<TokenLocation, { type: 'header' }>,
  verified: string,
): void {
  const values = fields.getAll(name);
  const isToken = (value: string): boolean =>
    value.toLowerCase().startsWith(prefix.trim().toLowerCase()) || containsJwt(value.replace(verified, ''));
  const kept = values.filter((value) => withoutPrefix(value, prefix) === verified || !isToken(value));
  if (kept.length === values.length) return;
  fields.remove(name);
  for (const value of kept) fields.add(name, value);
}

function removeOtherCookies(fields: Fields, name: string, verified: string): void {
  const pairs = cookiePairsOf(fields.getAll('cookie'));
  const kept = pairs.filter(
    (pair) =>
      cookieOf([pair], name) === verified ||
      !(mayBeReadAs(pair, name) || mayBeReadAsVariable(parameterNameOf(pair), name)),
  );
  if (kept.length === pairs.length) return;
  fields.remove('cookie');
  if (kept.length > 0) fields.add('cookie', kept.join('; '));
}

/** Removes a query parameter from a path, however its name is encoded. */
export function withoutParameter(path: string, name: string): string {
  return withoutPairs(path, (pair) => parameterNameOf(pair) === name);
}

function withoutPairs(path: string, isRemoved: (pair: string) => boolean): string {
  const [before = '', ...queries] = path.split('?');
  const pairs = queries.join('?').split('&');
  const kept = pairs.filter((pair) => !isRemoved(pair));
  if (kept.length === pairs.length) return path;
  return kept.length > 0 ? `${before}?${kept.join('&')}` : before;
}

/** Removes the query parameters among the locations from a URL. Undefined if there are none. */
export function hiderOf(locations: readonly TokenLocation[]): ((url: string) => string) | undefined {
  const parameters = locations.flatMap(({ type, name }) => (type === 'query' ? [name] : []));
  if (parameters.length === 0) return undefined;
  return (url) => (url.includes('?') ? parameters.reduce(withoutParameter, url) : url);
}
