import type { HeaderEdit } from '../../shared/ir/snippet.js';
import type { Fields } from '../exchange/message/fields.js';
import type { RequestHead } from '../exchange/message/heads.js';
import type { SnippetState } from './snippet-state.js';
import { toHeaderText } from './uri-text.js';

/** Framing and connection headers belong to the codecs (RFC 9110 section 7.6.1). */
const FRAMING: ReadonlySet<string> = new Set([
  'connection',
  'content-length',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
]);

export function isEditable(name: string): boolean {
  return !FRAMING.has(name);
}

/** The `Content-Type` without parameters, in lower case. */
export function mediaTypeOf(fields: Fields): string {
  return (fields.get('content-type')?.split(';', 1)[0] ?? '').trim().toLowerCase();
}

/** Applies `more_set_headers` and its relatives, one after the other. */
export function editHeaders(
  fields: Fields,
  edits: readonly HeaderEdit[],
  state: SnippetState,
  status = 0,
): void {
  for (const { name, value, statuses, types, onlyIfPresent } of edits) {
    state.charge();
    if (statuses?.includes(status) === false || types?.includes(mediaTypeOf(fields)) === false) continue;
    if (name.endsWith('*')) removeWithPrefix(fields, name.slice(0, -1));
    else if (name !== 'host' && (onlyIfPresent !== true || fields.has(name)))
      replace(fields, name, [state.expand(value)]);
  }
}

/** Applies `proxy_set_header`. Directives for the same header add up, and an empty value sends nothing. */
export function setProxyHeaders(
  request: RequestHead,
  edits: readonly HeaderEdit[],
  state: SnippetState,
): void {
  const headers = new Map<string, readonly string[]>();
  for (const { name, value } of edits) headers.set(name, [...(headers.get(name) ?? []), state.expand(value)]);
  for (const [name, values] of headers) {
    if (name === 'host') setAuthority(request, values.at(-1) ?? '');
    else replace(request.fields, name, values);
  }
}

export function setAuthority(request: RequestHead, authority: string): void {
  if (/^[\w.:[\]-]+$/.test(authority)) request.authority = authority;
}

function replace(fields: Fields, name: string, values: readonly string[]): void {
  if (!isEditable(name)) return;
  fields.remove(name);
  for (const value of new Set(values.map(toHeaderText))) if (value !== '') fields.add(name, value);
}

function removeWithPrefix(fields: Fields, prefix: string): void {
  const names = new Set<string>();
  fields.forEach((name) => {
    if (name.startsWith(prefix) && isEditable(name)) names.add(name);
  });
  for (const name of names) fields.remove(name);
}
