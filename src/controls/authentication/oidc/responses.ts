import { hash } from 'node:crypto';

import { STATUS_CODES } from '../../../shared/util/process/node-http.js';

import { FieldList } from '../../../engine/pipeline/exchange/message/fields.js';
import { denial, type Denial } from '../../../engine/pipeline/exchange/authentication/authenticator.js';

export function redirect(location: string, cookies: readonly string[]): Denial {
  const fields = fieldsWith(cookies, ['location', location]);
  return { ...denial(302, 'redirected by OpenID Connect'), response: { fields, body: Buffer.alloc(0) } };
}

/** Plain text, because the message may quote the provider or the client. */
export function page(status: number, message: string, cookies: readonly string[] = []): Denial {
  const fields = fieldsWith(cookies, [
    'content-type',
    'text/plain; charset=utf-8',
    'x-content-type-options',
    'nosniff',
  ]);
  const heading = status < 400 ? '' : `${status} ${STATUS_CODES[status] ?? 'Error'}\n\n`;
  const body = Buffer.from(`${heading}${message}\n`);
  return { ...denial(status, encodeDetail(message)), response: { fields, body } };
}

const SUBMIT = 'document.forms[0].submit()';

/** Makes the browser send the query of a URL as a form. Without scripts, the user clicks the button. */
export function formPost({ origin, pathname, searchParams }: URL, cookies: readonly string[]): Denial {
  const inputs = Array.from(
    searchParams,
    ([name, value]) => `<input type="hidden" name="${escapeHtml(name)}" value="${escapeHtml(value)}">`,
  );
  const form = `<form method="post" action="${escapeHtml(origin + pathname)}">${inputs.join('')}<button>Sign out</button></form>`;
  const body = Buffer.from(`<!doctype html><title>Signing out</title>${form}<script>${SUBMIT}</script>\n`);
  const fields = fieldsWith(cookies, [
    'content-type',
    'text/html; charset=utf-8',
    'content-security-policy',
    `default-src 'none'; script-src 'sha256-${hash('sha256', SUBMIT, 'base64')}'`,
  ]);
  return { ...denial(200, 'redirected by OpenID Connect'), response: { fields, body } };
}

function escapeHtml(text: string): string {
  return text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

/** The detail may become a `grpc-message` header. */
function encodeDetail(message: string): string {
  // eslint-disable-next-line no-restricted-syntax -- This only escapes the text.
  return message.replace(/[^ -~]+/g, ' ');
}

function fieldsWith(cookies: readonly string[], flat: readonly string[]): FieldList {
  return new FieldList([
    ...flat,
    'cache-control',
    'no-store',
    ...cookies.flatMap((cookie) => ['set-cookie', cookie]),
  ]);
}
