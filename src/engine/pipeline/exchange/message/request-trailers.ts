/**
 * Filters request trailers, because some servers merge trailers into the headers. Steps record the names of the headers
 * that they replace or check, and trailers with those names are dropped here.
 */
import { canonicalName, isSameName } from '../../../../shared/formats/http/header-names.js';
import { isForged } from '../../../base/http/known-fields.js';
import type { ExchangeState } from '../exchange-state.js';
import { FieldList, type Fields } from './fields.js';
import { valuesOfEverySpelling } from './field-spellings.js';
import { LISTENER_GUARDS } from '../steps/step-slots.js';

/** RFC 9530, its predecessors, and the trailers of S3 uploads. */
const CHECKSUM = /^(?:(?:content-|repr-)?digest|content-md5|x-amz-(?:checksum-[a-z\d]+|trailer-signature))$/;

/** Matches every trailer except checksums. A step uses this test if it chooses header names at run time. */
export function isNotChecksum(name: string): boolean {
  return !CHECKSUM.test(name);
}

/** Matches the trailers that could replace one of the request's headers. */
export function repeatsHeader(name: string, headers: Fields): boolean {
  return isNotChecksum(name) && valuesOfEverySpelling(headers, canonicalName(name)).length > 0;
}

/** Returns the trailers that the backend may get. Call it once all request steps have run. */
export function forwardedTrailers(exchange: ExchangeState, trailers: Fields): Fields {
  const kept = new FieldList();
  trailers.forEach((name, value) => {
    if (!isGuarded(exchange, name)) kept.add(name, value);
  });
  return kept;
}

function isGuarded(exchange: ExchangeState, name: string): boolean {
  const { request, context, rule, backend } = exchange;
  const { replacedNames = [], guardedNames = [] } = request.fields;
  const { clientAddressHeader = '' } = context.settings;
  const canonical = canonicalName(name);
  return (
    isForged(name, false) ||
    [clientAddressHeader, ...replacedNames, ...guardedNames].some((guard) =>
      typeof guard === 'string' ? isSameName(guard, name) : guard(name, request.fields),
    ) ||
    [rule?.guards, LISTENER_GUARDS.get(exchange)].some(
      (guards) => guards?.isIdentityHeader(canonical) === true || guards?.isCredentialHeader?.(canonical),
    ) ||
    // The response to an empty GET may be stored, and its `Vary` may name any header.
    (backend?.policy?.handler === 'proxycache' && request.method === 'GET' && isNotChecksum(name))
  );
}
