/** Which exclusions apply to a request, and which one would allow it. */
import type { WafMatch } from '../../shared/ir/waf-finding.js';
import { FIELD_NAME, HOST, PATH, type WafExclusion } from './config.js';

export interface RequestTarget {
  readonly host: string;
  /** Without the query. */
  readonly path: string;
}

/** A backend may resolve these to a path outside the excluded one. */
const MAY_LEAVE_PATH = /\.\.|%2e|%25|%5c|\\/i;

export function appliesTo({ host, path }: WafExclusion, target: RequestTarget): boolean {
  if (host !== undefined && host !== target.host) return false;
  if (path === undefined) return true;
  const isBelow = `${target.path}/`.startsWith(path.endsWith('/') ? path : `${path}/`);
  return isBelow && !MAY_LEAVE_PATH.test(target.path);
}

type FieldKind = 'arguments' | 'cookies' | 'headers';

const KINDS: Readonly<Record<string, FieldKind>> = {
  ARGS: 'arguments',
  ARGS_GET: 'arguments',
  ARGS_POST: 'arguments',
  ARGS_NAMES: 'arguments',
  REQUEST_COOKIES: 'cookies',
  REQUEST_COOKIES_NAMES: 'cookies',
  REQUEST_HEADERS: 'headers',
  REQUEST_HEADERS_NAMES: 'headers',
};

/** Undefined for a field that an exclusion cannot name, such as the method. */
function nameOf({ field = '' }: WafMatch): readonly [kind: FieldKind, name: string] | undefined {
  const [collection = '', name = ''] = field.split(':');
  const kind = KINDS[collection];
  return kind && FIELD_NAME.test(name) ? [kind, name] : undefined;
}

const quoted = (text: string): string =>
  /^[a-z/][\w./-]*$/i.test(text) && !isKeyword(text) ? text : `'${text}'`;
const isKeyword = (text: string): boolean => /^(?:[yn]|yes|no|on|off|true|false|null)$/i.test(text);

/** The narrowest single entry for `exclusions` that covers the matches. */
export function suggestExclusion(matches: readonly WafMatch[], target: RequestTarget): string | undefined {
  const causes = matches.filter(({ field }) => field !== undefined);
  if (causes.length === 0) return undefined;
  const names = causes.map(nameOf).filter((name) => name !== undefined);
  const byKind = Object.groupBy(names.length === causes.length ? names : [], ([kind]) => kind);
  const listOf = (items: readonly string[]): string => `[${[...new Set(items)].join(', ')}]`;
  const parts = [
    ...(HOST.test(target.host) ? [`host: ${quoted(target.host)}`] : []),
    ...(PATH.test(target.path) && !MAY_LEAVE_PATH.test(target.path) ? [`path: ${quoted(target.path)}`] : []),
    `rules: ${listOf(causes.map(({ rule }) => String(rule)))}`,
    ...Object.entries(byKind).map(([kind, all]) => `${kind}: ${listOf(all.map(([, name]) => quoted(name)))}`),
  ];
  return `{ ${parts.join(', ')} }`;
}

/** The same for `modsecurity-snippet`, one directive on each line. */
export function suggestDirectives(matches: readonly WafMatch[]): string | undefined {
  const lines = matches.flatMap((match) => {
    if (match.field === undefined) return [];
    const { rule, field } = match;
    return nameOf(match) ? `SecRuleUpdateTargetById ${rule} "!${field}"` : `SecRuleRemoveById ${rule}`;
  });
  return lines.length === 0 ? undefined : [...new Set(lines)].join('\n');
}
