import type { Exchange } from '../../exchange/exchange.js';
import type { FieldList } from '../../exchange/message/fields.js';
import { PlainResponseHead } from '../../exchange/message/heads.js';

/** How long the service may take, in ms. */
export const AUTHORIZATION_TIMEOUT_MS = 10_000;

/** Answers with what the service said to a request that it does not want. */
export function deny(exchange: Exchange, status: number, fields: FieldList, body: Buffer): void {
  fields.set('content-length', String(body.length));
  exchange.sendResponse(new PlainResponseHead(status, fields, body.length), body, true);
}

export function refuse(exchange: Exchange, status: number, detail: string): void {
  exchange.refuse(status, `external authorization: ${detail}`);
}
