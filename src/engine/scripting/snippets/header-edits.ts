import { trimOws } from '../../../shared/formats/http/white-space.js';
import type { HeaderEdit } from '../../../shared/ir/snippet.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import type { RequestHead } from '../../pipeline/exchange/message/heads.js';
import type { SnippetState } from './snippet-state.js';
import { toHeaderText } from './uri-text.js';
import { guardTrailers, removeEverySpelling } from '../../pipeline/exchange/message/field-spellings.js';
import { isNotChecksum } from '../../pipeline/exchange/message/request-trailers.js';
import { FRAMING_NAMES, isAlias, isSameName } from '../../../shared/formats/http/header-names.js';
import { URL_DERIVED_AUTHORITY } from '../../pipeline/exchange/sent-authority.js';

const HOST_VARIABLES = ['host', 'http_host', 'server_name'];
const RULE_VARIABLES = ['namespace', 'service_name', 'service_port'];

export function isEditable(name: string): boolean {
  return !FRAMING_NAMES.has(name);
}

/** The `Content-Type` without parameters, in lower case. */
export function mediaTypeOf(fields: Fields): string {
  return trimOws(fields.get('content-type')?.split(';', 1)[0] ?? '').toLowerCase();
}

/** Applies `more_set_headers` and the related directives in order. `status` is 0 for a request. */
export function editHeaders(
  fields: Fields,
  edits: readonly HeaderEdit[],
  state: SnippetState,
  status = 0,
): void {
  for (const { name, value, statuses, types, onlyIfPresent } of edits) {
    state.charge();
    if (statuses?.includes(status) === false || types?.includes(mediaTypeOf(fields)) === false) continue;
    if (name.endsWith('*')) removeWithPrefix(fields, name.slice(0, -1), status === 0);
    else if (name !== 'host' && isEditable(name)) {
      // The value may refer to the header that it replaces.
      const expanded = state.expand(value);
      const isPresent = removeHeader(fields, name, status === 0);
      if (isPresent || onlyIfPresent !== true) addValues(fields, name, [expanded]);
    }
  }
}

/** Returns whether the header was present. */
function removeHeader(fields: Fields, name: string, isRequest: boolean): boolean {
  const isPresent = fields.has(name);
  if (isRequest) removeEverySpelling(fields, name);
  else fields.remove(name);
  return isPresent;
}

/** Applies `proxy_set_header`. Directives for the same header add up, and an empty value sends nothing. */
export function setProxyHeaders(
  request: RequestHead,
  edits: readonly HeaderEdit[],
  state: SnippetState,
): void {
  const headers = new Map<string, readonly string[]>();
  for (const { name, value } of edits) headers.set(name, [...(headers.get(name) ?? []), state.expand(value)]);
  const host = headers.get('host');
  if (host) setAuthority(request, host.at(-1) ?? '');
  const others = [...headers].filter(([name]) => name !== 'host' && isEditable(name));
  for (const [name] of others) removeEverySpelling(request.fields, name);
  for (const [name, values] of others) addValues(request.fields, name, values);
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
    URL_DERIVED_AUTHORITY.set(exchange, state.expand(value));
}

export function setAuthority(request: RequestHead, authority: string): void {
  if (/^[\w.:[\]-]+$/.test(authority)) request.authority = authority;
}

function addValues(fields: Fields, name: string, values: readonly string[]): void {
  for (const value of new Set(values.map(toHeaderText))) if (value !== '') fields.add(name, value);
}

function removeWithPrefix(fields: Fields, prefix: string, isRequest: boolean): void {
  const names = new Set<string>();
  fields.forEach((name) => {
    const start = name.slice(0, prefix.length);
    const matches = start === prefix || (isRequest && isSameName(start, prefix) && isAlias(name));
    if (matches && isEditable(name)) names.add(name);
  });
  for (const name of names) fields.remove(name);
  if (isRequest) guardTrailers(fields, isNotChecksum);
}
