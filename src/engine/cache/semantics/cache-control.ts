import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { type Directives, parseDirectives } from './directives.js';

/** The origin's directives for this cache. */
export interface CacheControl {
  readonly directives: Directives;
  /** The directives come from `CDN-Cache-Control`, so Cache-Control and Expires are ignored (RFC 9213 §2.2). */
  readonly isTargeted: boolean;
}

export function cacheControlOf(fields: Fields): CacheControl {
  if (fields.has('cdn-cache-control')) {
    const directives = parseTargeted(fields.getAll('cdn-cache-control').join(','));
    if (directives) return { directives, isTargeted: true };
  }
  return { directives: parseDirectives(fields.getAll('cache-control')), isTargeted: false };
}

/** As in Varnish, `no-store` is the only directive of `Surrogate-Control` that applies, whichever surrogate it names. */
export function forbidsSurrogates(fields: Fields): boolean {
  return (
    fields.has('surrogate-control') && parseDirectives(fields.getAll('surrogate-control')).has('no-store')
  );
}

const KEY = '[a-z*][a-z0-9_.*-]*';
const STRING = '"(?:[ !#-\\[\\]-~]|\\\\["\\\\])*"';
const ITEM = `(?:${STRING}|-?\\d{1,15}(?:\\.\\d{1,3})?|[A-Za-z*][!#$%&'*+.^_\`|~:/\\w-]*|\\?[01]|:[A-Za-z0-9+/=]*:)`;
/** Matches a dictionary member (RFC 9651 §3.2). Its parameters are ignored. */
const MEMBER = new RegExp(`[ \\t]*(${KEY})(?:=(${ITEM}))?(?:; *${KEY}(?:=${ITEM})?)*[ \\t]*(,|$)`, 'y');

/** Returns undefined if the field is empty or not a dictionary. It is then treated as absent (RFC 9213 §2.1). */
function parseTargeted(text: string): Directives | undefined {
  const directives = new Map<string, string | true>();
  MEMBER.lastIndex = 0;
  for (;;) {
    const [, key, item, end] = MEMBER.exec(text) ?? [];
    if (key === undefined) return undefined;
    directives.set(key, argumentOf(key, item));
    if (end === '') return directives;
  }
}

/** A number written as a string does not count as a number. */
function argumentOf(key: string, item: string | undefined): string | true {
  if (item === undefined || item === '?1') return true;
  const isNames = key === 'no-cache' || key === 'private';
  return isNames && item.startsWith('"') ? item.slice(1, -1) : item;
}
