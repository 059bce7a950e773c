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
import { perObject } from '../../../shared/util/lazy.js';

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
  if (edits.length === 0) return;
  // A value may refer to a header that another directive replaces.
  const values = edits.map(({ value }) => state.expand(value));
  const { hostAt, headers } = groupsOf(edits);
  if (hostAt >= 0) setAuthority(request, values[hostAt] ?? '');
  for (const { name } of headers) removeEverySpelling(request.fields, name);
  for (const { name, positions } of headers)
    addValues(
      request.fields,
      name,
      positions.map((at) => values[at] ?? ''),
    );
}

/** The position of the directive that sets `Host`, and those of each other header. */
const groupsOf = perObject((edits: readonly HeaderEdit[]) => ({
  hostAt: edits.findLastIndex(({ name }) => name === 'host'),
  headers: [...Map.groupBy(edits.keys(), (at) => edits[at]?.name ?? '')]
    .filter(([name]) => name !== 'host' && isEditable(name))
    .map(([name, positions]) => ({ name, positions })),
}));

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
  const texts = values.map(toHeaderText);
  for (const text of texts.length > 1 ? new Set(texts) : texts) if (text !== '') fields.add(name, text);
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
