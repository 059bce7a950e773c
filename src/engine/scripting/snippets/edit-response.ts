import type { BlockSettings } from '../../../shared/ir/snippet.js';
import type { Fields } from '../../pipeline/exchange/message/fields.js';
import { rewriteRedirects } from '../../pipeline/exchange/message/redirect-targets.js';
import type { ResponseHead } from '../../pipeline/exchange/message/heads.js';
import { editHeaders, isEditable, mediaTypeOf } from './header-edits.js';
import { absoluteUrl } from './send-reply.js';
import type { SnippetState } from './snippet-state.js';
import { Substitution } from './substitution.js';
import { toHeaderText } from './uri-text.js';
import { editCookies, replacePrefix } from './edit-cookies.js';
import { SubstitutedStream } from './substituted-stream.js';

/** The statuses to which `expires`, and `add_header` without `always`, apply. */
const SUCCESSFUL: ReadonlySet<number> = new Set([200, 201, 204, 206, 301, 302, 303, 304, 307, 308]);

/** `proxy_hide_header`. It precedes every step that adds headers, because it hides only the backend's. */
export function hideHeaders(fields: Fields, names: readonly string[], state: SnippetState): void {
  for (const name of names) {
    if (!isEditable(name)) continue;
    state.charge();
    if (state.readsReceived) state.received ??= fields.toList();
    fields.remove(name);
  }
}

/** Applies the other response directives of a block, in the order of nginx's filters. */
export function editResponse(head: ResponseHead, settings: BlockSettings, state: SnippetState): void {
  const { status, fields } = head;
  const { outputHeaders = [], expires = 'off' } = settings;
  const received = state.received ?? (state.readsReceived ? fields.toList() : fields);
  state.response = { status, received, sent: fields };
  state.received = undefined;
  editBackendHeaders(fields, settings, state);
  editHeaders(fields, outputHeaders, state, status);
  if (expires !== 'off' && SUCCESSFUL.has(status)) setExpiry(fields, expires);
  addHeaders(head, settings, state);
  if (settings.substitutions && isSubstitutable(head, settings)) substitute(settings, state);
}

function editBackendHeaders(fields: Fields, settings: BlockSettings, state: SnippetState): void {
  if (settings.cookieFlags ?? settings.cookiePaths ?? settings.cookieDomains)
    editCookies(fields, settings, state);
  if (state.exchange.backend && (settings.redirects ?? settings.proxyPass))
    editRedirect(fields, settings, state);
}

/** `proxy_redirect`. By default, the URL of `proxy_pass` becomes the path of its location. */
function editRedirect(
  fields: Fields,
  { redirects, proxyPass: pass }: BlockSettings,
  state: SnippetState,
): void {
  const usual =
    pass?.rewritesRedirects === true
      ? [{ from: pass.origin + (pass.prefix?.to ?? '/'), to: [pass.prefix?.from ?? '/'] }]
      : [];
  rewriteRedirects(fields, (url, header) => {
    const changed = replacePrefix(url, [...(redirects ?? []), ...usual], state, (to) => state.expand(to));
    return changed !== undefined && header === 'location' ? absoluteUrl(changed, state) : changed;
  });
}

function addHeaders(
  { status, fields }: ResponseHead,
  { addedHeaders = [] }: BlockSettings,
  state: SnippetState,
): void {
  for (const { name, value, always } of addedHeaders) {
    if (!isEditable(name) || (!always && !SUCCESSFUL.has(status))) continue;
    const text = toHeaderText(state.expand(value));
    // nginx replaces the validators. It would send `Content-Type` twice, and browsers use the last one.
    if (name === 'etag' || name === 'last-modified' || (name === 'content-type' && text !== ''))
      fields.remove(name);
    if (text !== '') fields.add(name, text);
  }
}

function setExpiry(fields: Fields, expires: number | 'epoch' | 'max'): void {
  if (expires === 'epoch' || expires === 'max') {
    fields.set(
      'expires',
      expires === 'max' ? 'Thu, 31 Dec 2037 23:55:55 GMT' : 'Thu, 01 Jan 1970 00:00:01 GMT',
    );
    fields.set('cache-control', expires === 'max' ? 'max-age=315360000' : 'no-cache');
    return;
  }
  fields.set('expires', new Date(Date.now() + expires * 1000).toUTCString());
  fields.set('cache-control', expires < 0 ? 'no-cache' : `max-age=${expires}`);
}

function isSubstitutable(head: ResponseHead, { substitutionTypes: types = [] }: BlockSettings): boolean {
  const { status, fields, contentLength } = head;
  if ([101, 204, 206, 304].includes(status) || contentLength === 0 || fields.has('content-encoding'))
    return false;
  return types.includes('*') || ['text/html', ...types].includes(mediaTypeOf(fields));
}

function substitute(
  { substitutions = [], substitutesOnce = true, keepsValidators = false }: BlockSettings,
  state: SnippetState,
): void {
  const pairs = substitutions.map(({ search, replacement }) => ({
    search: state.expand(search),
    replacement: state.expand(replacement),
  }));
  state.exchange.filterBody(
    (stream) => new SubstitutedStream(stream, new Substitution(pairs, substitutesOnce), keepsValidators),
  );
}
