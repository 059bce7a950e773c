/** Keeps a filter from making a private response shared, in this cache and in those behind it. */
import { cacheControlOf } from '../../cache/semantics/cache-control.js';
import { type Directives, parseDirectives } from '../../cache/semantics/directives.js';
import {
  isPrivate,
  isShared,
  marksCount,
  type Recipient,
  restrictionOf,
} from '../../cache/sharing/storing-gate.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';

/** The headers from which a shared cache learns whether it may store a response. */
const CACHING_HEADER = /cache-control$|^(surrogate-control|edge-control|x-accel-expires|expires)$/;

export function concernsPrivacy(name: string): boolean {
  return name === 'vary' || name === 'set-cookie' || CACHING_HEADER.test(name);
}

/** Who the response is for. */
export interface Audience extends Recipient {
  /** The cache policy keeps the responses for this caller apart from those for others (`key.authenticated`). */
  readonly hasOwnKey: boolean;
}

/** The response is private, but this cache may store it under the caller's key. */
export function isStoredApart(fields: Fields, audience: Audience): boolean {
  return (
    audience.hasOwnKey &&
    isPrivate(fields, audience) &&
    !isPrivate(fields, { ...audience, isAuthenticated: false })
  );
}

export function losesCookie(before: Fields, fields: Fields, { ignoresSetCookie }: Audience): boolean {
  return before.has('set-cookie') && !fields.has('set-cookie') && !ignoresSetCookie;
}

/**
 * Sets the lifetime for shared caches alone (RFC 9213), and keeps the backend's other directives. A mark such as `public`
 * that did not count is left out, because it would count beside the new lifetime.
 */
export function setLifetime(fields: Fields, seconds: number, audience: Audience): void {
  const keepsMarks = marksCount(fields, audience);
  const kept = [...cacheControlOf(fields).directives].flatMap(([name, value]) => {
    if (!keepsMarks && (name === 'public' || name === 's-maxage')) return [];
    // Both forbid stale responses, but only the first is a mark (RFC 9111 §3.5).
    if (!keepsMarks && audience.isAuthenticated && name === 'must-revalidate') return ['proxy-revalidate'];
    if (name === 's-maxage') return [`s-maxage=${seconds}`];
    if (name === 'max-age' || !/^[a-z][a-z-]*$/.test(name)) return [];
    return [value !== true && /^\d{1,15}$/.test(value) ? `${name}=${value}` : name];
  });
  fields.set('cdn-cache-control', seconds === 0 ? 'no-store' : [`max-age=${seconds}`, ...kept].join(', '));
}

/** Takes back the changes from `before` to `fields` that would give the response to more clients. */
export function keepPrivacy(before: Fields, fields: Fields, audience: Audience): void {
  const varying = namesIn(fields.getAll('vary'));
  const dropped = namesIn(before.getAll('vary')).filter((name) => !varying.includes(name));
  if (dropped.length > 0) fields.add('vary', dropped.join(', '));
  if (!isPrivate(before, audience)) {
    // The backend may share a response with this cache alone.
    if (restrictionOf(ownDirectives(before)) && !ownDirectives(fields).has('no-store'))
      restore('cache-control', before, fields);
    return;
  }
  const stricter =
    stricterControl(before, fields) ?? (losesCookie(before, fields, audience) ? 'private' : undefined);
  for (const name of cachingHeadersOf(before, fields))
    if (stricter === undefined) restore(name, before, fields);
    else fields.remove(name);
  if (stricter !== undefined)
    fields.set('cache-control', ownDirectives(before).has('no-store') ? 'no-store' : stricter);
}

/** The filter's Cache-Control, if it forbids every shared cache to store the response. */
function stricterControl(before: Fields, fields: Fields): string | undefined {
  const isNew = (name: string): boolean => fields.getAll(name).join() !== before.getAll(name).join();
  if (isNew('cdn-cache-control') && cacheControlOf(fields).directives.has('no-store')) return 'no-store';
  if (!isNew('cache-control')) return undefined;
  const own = ownDirectives(fields);
  const isStrict = own.has('no-store') || own.get('private') === true;
  if (!isStrict) return undefined;
  if (!isShared(own) && !own.has('must-understand')) return fields.getAll('cache-control').join(', ');
  return own.has('no-store') ? 'no-store' : 'private';
}

function ownDirectives(fields: Fields): Directives {
  return parseDirectives(fields.getAll('cache-control'));
}

function cachingHeadersOf(...all: readonly Fields[]): ReadonlySet<string> {
  const names = new Set<string>();
  for (const fields of all)
    fields.forEach((name) => {
      if (CACHING_HEADER.test(name)) names.add(name);
    });
  return names;
}

function restore(name: string, before: Fields, fields: Fields): void {
  fields.remove(name);
  for (const value of before.getAll(name)) fields.add(name, value);
}

function namesIn(lines: readonly string[]): readonly string[] {
  return lines.flatMap((line) => line.toLowerCase().split(/[\s,]+/)).filter((name) => name !== '');
}
