import { STATUS_CODES } from '../../../shared/util/process/node-http.js';

import { FieldList } from '../../../engine/exchange/message/fields.js';
import { denial, type Denial } from '../authenticator.js';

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

/** The detail may become a `grpc-message` header. */
function encodeDetail(message: string): string {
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
