/** Reads and removes a request header in every spelling that a backend may accept. Names are passed in lower case. */
import { canonicalName, isAlias, isSameName } from '../../../../shared/formats/http/header-names.js';
import { isForged } from '../../../base/http/known-fields.js';
import type { Fields, TrailerTest } from './fields.js';

const NONE: readonly string[] = [];

/** The spellings of a header, other than `name`, that the request may have or have had. */
export function otherSpellings(fields: Fields, name: string): readonly string[] {
  const unusual = fields.unusualNames();
  const hyphenated = hyphenatedSpelling(fields, name);
  if (!unusual.some((other) => other.length === name.length && other !== name)) return hyphenated;
  const aliases = unusual.filter((other) => other !== name && isSameName(other, name) && isAlias(other));
  return [...new Set([...hyphenated, ...aliases])];
}

/**
 * Returns `x-user` for `x_user`, unless the gateway has written that header. A rule against the client's `X_User` or
 * `X_Forwarded_For` must not affect the verified header.
 */
function hyphenatedSpelling(fields: Fields, name: string): readonly string[] {
  if (!isAlias(name)) return NONE;
  const canonical = canonicalName(name);
  const isSetByGateway =
    isForged(canonical, false) || canonical === 'content-length' || canonical === 'cdn-loop';
  return isSetByGateway || fields.replacedNames?.includes(canonical) === true ? NONE : [canonical];
}

/** Returns the values of every spelling, those of `name` first. */
export function valuesOfEverySpelling(fields: Fields, name: string): readonly string[] {
  const values = fields.getAll(name);
  for (const other of otherSpellings(fields, name)) values.push(...fields.getAll(other));
  return values;
}

/** Removes a request header in every spelling, and keeps it out of the request's trailers. */
export function removeEverySpelling(fields: Fields, name: string): void {
  fields.remove(name);
  removeOtherSpellings(fields, name);
  (fields.replacedNames ??= []).push(name);
}

/** The spelling with hyphens stays if a step has read it, as in `proxy_set_header X_A $http_x_a`. */
function removeOtherSpellings(fields: Fields, name: string, kept: readonly string[] = NONE): void {
  for (const other of otherSpellings(fields, name))
    if (!kept.includes(other) && (isAlias(other) || fields.guardedNames?.has(other) !== true))
      fields.remove(other);
}

/** Sets request headers. All are removed before any is added, so a list can set two spellings of one name. */
export function setEverySpelling(fields: Fields, headers: readonly (readonly [string, string])[]): void {
  for (const { 0: name } of headers) removeEverySpelling(fields, name);
  for (const { 0: name, 1: value } of headers) fields.set(name, value);
}

/**
 * Records that a step's decision depends on this exact header name. The backend then gets neither its other spellings
 * nor a trailer of that name. Steps must not fall back to those spellings, because a proxy in front may sanitize only
 * this one.
 */
export function guardHeader(fields: Fields, name: string): void {
  (fields.guardedNames ??= new Set()).add(name);
}

/** Keeps the matching names out of the request's trailers, which arrive after a step has decided. */
export function guardTrailers(fields: Fields, isGuarded: TrailerTest): void {
  (fields.guardedNames ??= new Set()).add(isGuarded);
}

/** Removes the client's other spellings of guarded headers. Call it once all request steps have run. */
export function removeUnreadSpellings(fields: Fields): void {
  const { guardedNames, replacedNames } = fields;
  if (!guardedNames) return;
  for (const name of guardedNames)
    if (typeof name === 'string') removeOtherSpellings(fields, name, replacedNames);
}
