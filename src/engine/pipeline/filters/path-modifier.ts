import type { PathModifier } from '../../../shared/ir/http-filter.js';
import { mergeSlashes } from '../../../shared/formats/http/paths.js';
import { toPathLiteral, toQueryLiteral } from './literal.js';
import { trimEnd } from '../../../shared/util/text/cut-text.js';
import { nginxPathOf } from '../../../shared/formats/http/path-readings.js';

/**
 * Rewrites a path with its query. The replacement is literal. The original query is kept after the replacement's own,
 * unless a full replacement ends with `?`.
 */
export type PathRewrite = (target: string, queryStart: number, matchedPrefix: string | undefined) => string;

export function compilePathModifier({ type, value }: PathModifier): PathRewrite {
  return type === 'full' ? replaceFull(value) : replacePrefix(toPathLiteral(value));
}

/** Returns the fragment of a full replacement as `#part`, or `''`. */
export function fragmentOf({ type, value }: PathModifier): string {
  const start = value.indexOf('#');
  return type === 'full' && start >= 0 ? `#${toQueryLiteral(value.slice(start + 1))}` : '';
}

function replaceFull(value: string): PathRewrite {
  const [, text = '', query] = /^([^?#]*)(?:\?([^#]*))?/.exec(value) ?? [];
  const literal = toPathLiteral(text);
  const path = literal === '' ? '/' : literal;
  if (query === undefined) return (target, queryStart) => path + target.slice(queryStart);
  if (`?${query}`.endsWith('?')) {
    const alone = query === '' ? path : `${path}?${toQueryLiteral(query.slice(0, -1))}`;
    return () => alone;
  }
  const start = `${path}?${toQueryLiteral(query)}`;
  return (target, queryStart) => {
    const own = target.slice(queryStart + 1);
    return own === '' ? start : `${start}&${own}`;
  };
}

/**
 * Replaces whole path elements, with one slash at the join and never an empty path
 * (HTTPPathModifier.replacePrefixMatch).
 */
function replacePrefix(literal: string): PathRewrite {
  const replacement = trimEnd(literal, '/');
  return (given, givenQueryStart, matchedPrefix) => {
    // Only prefix matches may have this modifier; anything else stays as it is.
    if (matchedPrefix === undefined) return given;
    const [target, queryStart] = isBelow(given, givenQueryStart, matchedPrefix)
      ? [given, givenQueryStart]
      : asMatched(given, givenQueryStart, matchedPrefix);
    // An earlier step may have moved the request out of the prefix.
    if (!isBelow(target, queryStart, matchedPrefix)) return given;
    let rest = matchedPrefix.length;
    if (rest >= queryStart) return (replacement === '' ? '/' : replacement) + target.slice(queryStart);
    while (target.charCodeAt(rest) === SLASH) rest++;
    return `${replacement}/${target.slice(rest)}`;
  };
}

function isBelow(target: string, queryStart: number, prefix: string): boolean {
  const whole = trimEnd(prefix, '/');
  return (
    target.startsWith(whole) && (whole.length === queryStart || target.charCodeAt(whole.length) === SLASH)
  );
}

/** A prefix matches regardless of the number of slashes between elements, and for some rules once it is decoded. */
function asMatched(
  target: string,
  queryStart: number,
  prefix: string,
): readonly [target: string, queryStart: number] {
  const merged = mergeSlashes(target.slice(0, queryStart));
  const path = isBelow(merged, merged.length, prefix) ? merged : nginxPathOf(merged);
  return [path + target.slice(queryStart), path.length];
}

const SLASH = 47;
