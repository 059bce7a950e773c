import { trimOws } from '../../../shared/formats/http/white-space.js';
import type { HeaderEdit } from '../../../shared/ir/snippet.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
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

const HOST_VARIABLES = ['host', 'http_host', 'server_name'];
const RULE_VARIABLES = ['namespace', 'service_name', 'service_port'];

export function isEditable(name: string): boolean {
  return !FRAMING.has(name);
}

/** The `Content-Type` without parameters, in lower case. */
export function mediaTypeOf(fields: Fields): string {
  return trimOws(fields.get('content-type')?.split(';', 1)[0] ?? '').toLowerCase();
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

/** Keeps the `Host` that `proxy_set_header` has just set out of cache keys, if the URL and the rule determine it. */
export function noteUrlDerivedHost(edits: readonly HeaderEdit[], state: SnippetState): void {
  const value = edits.findLast(({ name }) => name === 'host')?.value;
  const { exchange } = state;
  const isDerived = (name: string): boolean =>
    HOST_VARIABLES.includes(name)
      ? state.authority === exchange.originalAuthority
      : RULE_VARIABLES.includes(name) && !state.variables.has(name);
  if (value?.every((part) => typeof part === 'string' || isDerived(part.variable)) === true)
    exchange.urlDerivedAuthority = state.expand(value);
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
