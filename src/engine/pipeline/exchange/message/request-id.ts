import { randomFillSync } from 'node:crypto';

import type { Fields } from './fields.js';

export const REQUEST_ID = 'x-request-id';

const LENGTH = 32;
const bytes = Buffer.alloc(4096);
let digits = '';
let used = 0;

/** 16 random bytes in hexadecimal, like nginx's `$request_id`. They are drawn in batches, because most requests need one. */
export function newRequestId(): string {
  if (used === digits.length) {
    digits = randomFillSync(bytes).toString('hex');
    used = 0;
  }
  used += LENGTH;
  return digits.slice(used - LENGTH, used);
}

/** A request, with the ID that it had or got on arrival. That is undefined while neither the log nor tracing is on. */
interface IdentifiedRequest {
  readonly request: { readonly fields: Fields };
  requestId?: string | undefined;
}

/** Gives a request an `X-Request-ID`, unless it has one. */
export function assignRequestId(exchange: IdentifiedRequest): void {
  const { fields } = exchange.request;
  const given = fields.get(REQUEST_ID);
  exchange.requestId = given === undefined || given === '' ? newRequestId() : given;
  if (given === undefined) fields.add(REQUEST_ID, exchange.requestId);
  else if (given === '') fields.set(REQUEST_ID, exchange.requestId);
}

/** The ID that the backend gets, which a step may have replaced. If a step has removed it, the ID from the arrival. */
export function requestIdOf({ request, requestId }: Readonly<IdentifiedRequest>): string | undefined {
  return request.fields.get(REQUEST_ID) ?? requestId;
}

/** An echoed ID is stored as this value, which only says that the backend echoes IDs. */
export const ECHOED = '';

/** The value to store of a response header. `sent` has the headers of the backend request. */
export function withoutEchoedId(name: string, value: string, sent: Fields): string {
  return name === REQUEST_ID && value === sent.get(REQUEST_ID) ? ECHOED : value;
}

/** Replaces the ID of a response from the cache with that of the request that it now serves. */
export function renewRequestId(response: Fields, exchange: Readonly<IdentifiedRequest>): void {
  const stored = response.get(REQUEST_ID);
  if (stored === undefined) return;
  const own = requestIdOf(exchange);
  if (own !== undefined) response.set(REQUEST_ID, own);
  else if (stored === ECHOED) response.remove(REQUEST_ID);
}
