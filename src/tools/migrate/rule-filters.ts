/** The filters of one rule while its extensions are converted. The API allows each kind of modifier only once. */

import type { HttpRouteRule } from '../../control-plane/apis/gateway/http-route.js';
import { isRecord } from '../../shared/util/is-record.js';
import { compact, type Fields, nonEmpty } from './conversion.js';
import type { ClientDetection } from './client-address.js';

export type HeaderSide = 'request' | 'response';

/** What the converter of an extension filter knows and changes of its rule. */
export interface RuleContext {
  readonly matches: HttpRouteRule['matches'];
  readonly backendRefs: NonNullable<HttpRouteRule['backendRefs']>;
  /** The fields of the rule's URLRewrite filter, so far. */
  readonly rewrite: { hostname?: string | undefined; path?: Fields | undefined };
  /** Returns what the configuration file lacks for finding the client IP in this way. */
  readonly detectionProblem: (wanted: ClientDetection) => string | undefined;
}

/** An empty value removes the header. */
export function headerFilter(side: HeaderSide, headers: readonly (readonly [string, string])[]): Fields {
  return modifierFilter(side, {
    set: nonEmpty(headers.filter(([, value]) => value !== '').map(([name, value]) => ({ name, value }))),
    remove: nonEmpty(headers.filter(([, value]) => value === '').map(([name]) => name)),
  });
}

export function modifierFilter(side: HeaderSide, modifier: Fields): Fields {
  return { type: typeOf(side), [`${side}HeaderModifier`]: compact(modifier) };
}

/**
 * Joins the header modifiers of each side into the first. Requests pass the filters in order and responses in reverse,
 * and the filter that a message passes last decides.
 */
export function joinModifiers(filters: readonly Fields[]): readonly Fields[] {
  return (['request', 'response'] as const).reduce((all, side) => {
    const own = all.filter(({ type }) => type === typeOf(side));
    if (own.length < 2) return all;
    const modifiers = own.map((filter) => filter[`${side}HeaderModifier`]).filter(isRecord);
    const joined = modifierFilter(side, join(side === 'request' ? modifiers : modifiers.toReversed()));
    return all.flatMap((filter) => (filter === own[0] ? [joined] : own.includes(filter) ? [] : [filter]));
  }, filters);
}

function typeOf(side: HeaderSide): string {
  return side === 'request' ? 'RequestHeaderModifier' : 'ResponseHeaderModifier';
}

function join(modifiers: readonly Fields[]): Fields {
  const last = new Map<string, { readonly operation: string; readonly entry: unknown }>();
  for (const modifier of modifiers)
    for (const [operation, entries] of Object.entries(modifier)) {
      const list: readonly unknown[] = Array.isArray(entries) ? entries : [];
      for (const entry of list)
        last.set(String(isRecord(entry) ? entry['name'] : entry).toLowerCase(), { operation, entry });
    }
  const of = (wanted: string) =>
    nonEmpty([...last.values()].filter(({ operation }) => operation === wanted).map(({ entry }) => entry));
  return { set: of('set'), add: of('add'), remove: of('remove') };
}

/** The path of a rule that has a single prefix match, without a trailing slash. Only such a rule can replace its prefix. */
export function onlyPrefix({ matches }: RuleContext): string | undefined {
  const [match] = matches;
  return matches.length === 1 && match?.path.type === 'PathPrefix'
    ? match.path.value.replace(/\/$/, '')
    : undefined;
}

/** The API allows `*` only on its own. */
export function corsList(values: readonly string[]): readonly string[] | undefined {
  return values.includes('*') ? ['*'] : nonEmpty([...new Set(values)]);
}
