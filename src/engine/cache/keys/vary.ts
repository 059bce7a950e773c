import { hash } from 'node:crypto';

import { trimOws, trimToVisible } from '../../../shared/formats/http/white-space.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { Description, Selector } from '../stored-response.js';
import { aliasLinesOf, hiddenCookiesOf, hiddenValuesOf } from './hidden-fields.js';
import { roleOf } from '../sharing/known-headers.js';

/** The values of the request headers that a response's Vary names (RFC 9111 §4.1). */
export function selectorsOf(
  vary: readonly string[],
  request: Fields,
  conceal = concealed,
): readonly Selector[] {
  if (vary.length === 0) return [];
  return varyNamesOf(vary).map((name) => {
    const [line, ...others] = request.getAll(name);
    const value = selectingValue(request, name);
    return conceal(
      line !== undefined && others.length === 0 && isUntouched(request, name)
        ? { name, value, line }
        : { name, value },
    );
  });
}

/** Selectors are written to the second tier, so a value that may be a credential is replaced with its digest. */
export function concealed(selector: Selector): Selector {
  const { name, value } = selector;
  return value === undefined || roleOf(name) ? selector : { name, value: hash('sha256', value, 'base64url') };
}

/** The distinct names in the lines of a Vary header, sorted and in lower case. */
export function varyNamesOf(vary: readonly string[]): readonly string[] {
  const names = new Set(vary.join(',').toLowerCase().split(',').map(trimToVisible));
  names.delete('');
  return [...names].sort();
}

/** Whether the request matches the selectors of a stored response (RFC 9111 §4.1). */
export function isSelected({ selectors }: Description, request: Fields): boolean {
  for (const { name, value, line } of selectors) {
    if (line !== undefined && isUntouched(request, name) && request.isExactly(name, line)) continue;
    if (concealed({ name, value: selectingValue(request, name) }).value !== value) return false;
  }
  return true;
}

/** Headers whose members are case-insensitive tokens, ranked by quality values rather than order (RFC 9110 §12.4.2). */
const PREFERENCES: ReadonlySet<string> = new Set(['accept-charset', 'accept-encoding', 'accept-language']);

/** Steps normalize these headers to get fewer variants. They describe a client's software, and identify no user. */
const NEGOTIATING: ReadonlySet<string> = new Set([...PREFERENCES, 'accept', 'user-agent']);

/** Whether the forwarded value alone selects the variant, because no removed value or other spelling matters. */
export function isUntouched(request: Fields, name: string): boolean {
  return (
    (request.removedValues(name).length === 0 || NEGOTIATING.has(name)) &&
    aliasLinesOf(request, name).length === 0
  );
}

/**
 * Vary applies to the request both as received and as forwarded, so a digest of the removed values follows the forwarded
 * value. The separator is a line feed, which no header value contains.
 */
function selectingValue(request: Fields, name: string): string | undefined {
  const sent = normalValue(request, name);
  if (isUntouched(request, name)) return sent;
  const hidden = name === 'cookie' ? hiddenCookiesOf(request) : hiddenValuesOf(request, name);
  return hidden.length === 0 ? sent : `${sent ?? ''}\n${hash('sha256', JSON.stringify(hidden), 'base64url')}`;
}

/**
 * Normalizes a header value by removing insignificant differences: line splits, white space between members, and the
 * case and order of preferences.
 */
function normalValue(request: Fields, name: string): string | undefined {
  if (!request.has(name)) return undefined;
  const members = request.getAll(name).join(',').split(',');
  if (!PREFERENCES.has(name)) return members.map(trimOws).join(',');
  return members
    .map((member) => withShortestWeight(member.toLowerCase().split(';').map(trimOws).join(';')))
    .filter((member) => member !== '')
    .sort()
    .join(',');
}

/** `q=1` is the default weight, and `q=0.50` equals `q=0.5`. */
function withShortestWeight(member: string): string {
  const at = member.lastIndexOf(';q=');
  if (at < 0) return member;
  const weight = member.slice(at + ';q='.length);
  if (/^1(?:\.0*)?$/.test(weight)) return member.slice(0, at);
  if (!/^0\.\d*$/.test(weight)) return member;
  let end = member.length;
  while (member[end - 1] === '0') end--;
  return member.slice(0, end);
}
