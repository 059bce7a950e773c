import type { BlockSettings } from '../../../shared/ir/snippet.js';
import { FieldList } from '../../pipeline/exchange/message/fields.js';
import { PlainResponseHead } from '../../pipeline/exchange/message/heads.js';
import type { SnippetState } from './snippet-state.js';
import { toHeaderText } from './uri-text.js';

/** The response of `return`, or of a `rewrite` that redirects. */
export interface Reply {
  readonly status: number;
  /** The target of a redirect, otherwise the body. */
  readonly text?: string | undefined;
}

const REDIRECTS: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** nginx's status for closing the connection without a response. */
const NO_RESPONSE = 444;

/** nginx prefers the extension of the path to `default_type`. */
const TYPES: ReadonlyMap<string, string> = new Map([
  ['css', 'text/css'],
  ['gif', 'image/gif'],
  ['htm', 'text/html'],
  ['html', 'text/html'],
  ['ico', 'image/x-icon'],
  ['jpg', 'image/jpeg'],
  ['js', 'application/javascript'],
  ['json', 'application/json'],
  ['png', 'image/png'],
  ['svg', 'image/svg+xml'],
  ['txt', 'text/plain'],
  ['xml', 'text/xml'],
]);

/** Sends the response of `return` or of a redirecting `rewrite`. */
export function sendReply({ status, text }: Reply, settings: BlockSettings, state: SnippetState): void {
  const { exchange } = state;
  if (text === undefined && status >= 400) {
    if (status === NO_RESPONSE) exchange.drop('snippet-denied', 'a snippet closes the connection');
    else exchange.refuse('snippet-denied', undefined, { status });
    return;
  }
  const { fields, body } = toResponse({ status, text }, settings, state);
  exchange.sendResponse(
    new PlainResponseHead(status, fields, body.length),
    body,
    false,
    status >= 400 ? 'snippet-denied' : undefined,
  );
}

export function isRedirect(status: number): boolean {
  return REDIRECTS.has(status);
}

export function toResponse(
  { status, text }: Reply,
  settings: BlockSettings,
  state: SnippetState,
): { readonly fields: FieldList; readonly body: Buffer } {
  const body = Buffer.from(isRedirect(status) || status === 204 ? '' : (text ?? ''), 'latin1');
  const fields = new FieldList();
  if (isRedirect(status)) fields.add('location', absoluteUrl(toHeaderText(text ?? ''), state));
  // RFC 9110 section 8.6: a 204 has no length.
  if (status !== 204) {
    fields.add('content-type', isRedirect(status) ? 'text/html' : contentTypeOf(state.uri, settings));
    fields.add('content-length', String(body.length));
  }
  return { fields, body };
}

function contentTypeOf(uri: string, { defaultType = 'text/html' }: BlockSettings): string {
  return TYPES.get(uri.slice(uri.lastIndexOf('.') + 1).toLowerCase()) ?? toHeaderText(defaultType);
}

export function absoluteUrl(target: string, state: SnippetState): string {
  return target.startsWith('/') ? `${state.get('scheme')}://${state.get('host')}${target}` : target;
}
