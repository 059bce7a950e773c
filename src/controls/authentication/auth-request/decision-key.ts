/** Decides which requests share a decision of the authentication service. */
import { hash } from 'node:crypto';

import { parameterNameOf, parameterValueOf } from '../../../shared/formats/http/query-decoding.js';
import type { SnippetExchange } from '../../../engine/pipeline/exchange/exchange.js';
import { cookieKeyOf, cookieValuesOf } from '../../../engine/pipeline/exchange/message/cookies.js';
import type { FieldList } from '../../../engine/pipeline/exchange/message/fields.js';
import type { RequestPart } from './config.js';
import { otherSpellings } from '../../../engine/pipeline/exchange/message/field-spellings.js';
import { selectHeaders } from '../../../engine/pipeline/exchange/authentication/auth-service.js';

export function isCredential({ type }: RequestPart): boolean {
  return type === 'cookie' || type === 'header' || type === 'query';
}

/** Identifies the host, method, path and query. An admission that names no user may depend on any of them. */
export function targetKeyOf(exchange: SnippetExchange): string {
  const host = valuesOf({ type: 'host', name: '' }, exchange);
  return hash('sha256', JSON.stringify([host, exchange.request.method, exchange.originalPath]), 'base64');
}

/**
 * Returns the same key for all requests that have these parts in common. The key reveals nothing about them.
 *
 * A request without any of the key's credentials has no key. The service may know its user by something else, as
 * oauth2-proxy does after it has split a large session into cookies with other names. For the same reason, a request
 * with only unlisted cookies has no key, even if it has a listed header, which may name just a tenant.
 *
 * @param claims the client's `Proxy-Authorization`, and its values of the headers that the service returns.
 */
export function decisionKeyOf(
  parts: readonly RequestPart[],
  exchange: SnippetExchange,
  claims: FieldList | undefined,
): string | undefined {
  const lacksAll = (listed: readonly RequestPart[]): boolean =>
    listed.length > 0 && !listed.some((part) => isPresent(part, exchange, claims));
  if (lacksAll(parts.filter(isCredential))) return undefined;
  if (exchange.request.fields.has('cookie') && lacksAll(parts.filter(({ type }) => type === 'cookie')))
    return undefined;
  // The service may decide by the claims, which a key that was written without them would not tell apart.
  const values = [...parts.map((part) => valuesOf(part, exchange)), claims?.toFlat() ?? []];
  const { fields } = exchange.request;
  for (const { name } of parts.filter(({ type }) => type === 'header'))
    values.push(selectHeaders(fields, otherSpellings(fields, name.toLowerCase())));
  return hash('sha256', JSON.stringify(values), 'base64');
}

function isPresent(part: RequestPart, exchange: SnippetExchange, claims: FieldList | undefined): boolean {
  const { type, name } = part;
  if (type === 'cookie') return cookieValuesOf(exchange.request.fields.getAll('cookie'), name).some(isFilled);
  if (type === 'header' && claims?.getAll(name.toLowerCase()).some(isFilled) === true) return true;
  return valuesOf(part, exchange).some(isFilled);
}

/** Python and Java write a cleared cookie as `""`. */
function isFilled(value: unknown): boolean {
  return value !== '' && value !== '""';
}

/** Every value of a repeated name counts, because some services read the first and others the last. */
function valuesOf(
  { type, name }: RequestPart,
  { request, client, originalPath }: SnippetExchange,
): readonly unknown[] {
  switch (type) {
    case 'address':
      return [client.address];
    case 'host':
      return [request.hostname, client.scheme, client.forwardedOrigin];
    case 'method':
      return [request.method];
    case 'path':
      // The service decides on the path that the client sent, which a snippet may have rewritten since.
      return originalPath.split('?', 1);
    case 'header':
      return request.fields.getAll(name.toLowerCase());
    case 'cookie':
      return cookieKeyOf(request.fields.getAll('cookie'), name);
    case 'query':
      return originalPath
        .slice(originalPath.indexOf('?') + 1 || Infinity)
        .split('&')
        .filter((pair) => parameterNameOf(pair) === name)
        .map(parameterValueOf);
  }
}
