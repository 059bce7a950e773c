/** The filters of one rule while its extensions are converted. The API allows each kind of modifier only once. */

import type { HttpRouteRule } from '../../control-plane/apis/gateway/http-route.js';
import { isRecord } from '../../shared/util/is-record.js';
import { compact, type Fields, nonEmpty } from './conversion.js';
import type { ClientDetection } from './client-address.js';

export type HeaderSide = 'request' | 'response';

/** An authentication service gets these whatever the old gateway's list of headers says. */
export const FORWARDED_HEADERS = ['X-Forwarded-For', 'X-Forwarded-Host', 'X-Forwarded-Proto'];

const OPERATIONS = ['set', 'add', 'remove'] as const;

export interface HeaderEdit {
  readonly operation: (typeof OPERATIONS)[number];
  readonly name: string;
  readonly value: string;
}

/** What the converter of an extension filter knows and changes of its rule. */
export interface RuleContext {
  readonly matches: HttpRouteRule['matches'];
  readonly backendRefs: NonNullable<HttpRouteRule['backendRefs']>;
  /** The fields of the rule's URLRewrite filter, so far. */
  readonly rewrite: { hostname?: string | undefined; path?: Fields | undefined };
  /** The page that an earlier Middleware shows for the status 401. */
  signIn?: string;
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

/** A second `add` cannot be listed, so the values are joined as RFC 9110 §5.3 allows for all headers but `Set-Cookie`. */
function join(modifiers: readonly Fields[]): Fields {
  const results = new Map<string, readonly HeaderEdit[]>();
  for (const edit of modifiers.flatMap(editsOf)) {
    const key = edit.name.toLowerCase();
    const [before] = results.get(key) ?? [];
    if (!before || edit.operation !== 'add') results.set(key, [edit]);
    else if (before.operation === 'remove') results.set(key, [{ ...edit, operation: 'set' }]);
    else if (key === 'set-cookie') results.set(key, [before, edit]);
    else
      results.set(key, [
        { ...before, value: `${before.value}${key === 'cookie' ? ';' : ','} ${edit.value}` },
      ]);
  }
  return modifierOf([...results.values()].flat());
}

export function editsOf(modifier: unknown): readonly HeaderEdit[] {
  return OPERATIONS.flatMap((operation) => {
    const entries: unknown = isRecord(modifier) && modifier[operation];
    return (Array.isArray(entries) ? entries : []).map((entry: unknown) =>
      isRecord(entry)
        ? { operation, name: String(entry['name']), value: String(entry['value']) }
        : { operation, name: String(entry), value: '' },
    );
  });
}

function modifierOf(edits: readonly HeaderEdit[]): Fields {
  const of = (wanted: string) => edits.filter(({ operation }) => operation === wanted);
  const entriesOf = (wanted: string) => nonEmpty(of(wanted).map(({ name, value }) => ({ name, value })));
  return {
    set: entriesOf('set'),
    add: entriesOf('add'),
    remove: nonEmpty(of('remove').map(({ name }) => name)),
  };
}

/** A RequestHeaderModifier without its edits of one header, whose name is in lower case. */
export function withoutHeader(filter: Fields, name: string): Fields {
  const edits = editsOf(filter['requestHeaderModifier']);
  return modifierFilter('request', modifierOf(edits.filter((edit) => edit.name.toLowerCase() !== name)));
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
