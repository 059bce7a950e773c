import { joinCallers } from '../../exchange/client/caller.js';
import { RESPONDED, type StepOutcome, SUSPENDED } from '../../exchange/contracts/step-outcome.js';
import type { Unavailable } from '../../exchange/contracts/upstream.js';
import type { StepExchange } from '../../exchange/exchange.js';
import type { FieldList } from '../../exchange/message/fields.js';
import { PlainResponseHead } from '../../exchange/message/heads.js';
import { addSessionCookies } from '../../exchange/responses/response-steps.js';

/** How long the service may take, in ms. */
export const AUTHORIZATION_TIMEOUT_MS = 10_000;

const denied = new WeakSet<StepExchange>();

/** Whether an authenticator or a service has written the response. It may carry a token, as a logout redirect does. */
export function isDenied(exchange: StepExchange): boolean {
  return denied.has(exchange);
}

/** Sends the service's response to a request that it denied. */
export function deny(exchange: StepExchange, status: number, given: FieldList, body: Buffer): void {
  const fields = given.toList();
  denied.add(exchange);
  addSessionCookies(exchange, given, fields.getAll('set-cookie'));
  fields.remove('set-cookie');
  fields.set('content-length', String(body.length));
  exchange.sendResponse(new PlainResponseHead(status, fields, body.length), body, true);
}

/** These describe the service's response, not the caller. */
const INCIDENTAL: ReadonlySet<string> = new Set([
  'cache-control',
  'date',
  'etag',
  'expires',
  'server',
  'vary',
  'via',
]);

/** Records that the service accepted the caller. The protocol has no user name, only the headers that the service set. */
export function recordAuthorized(exchange: StepExchange, headers: readonly string[]): void {
  const { fields } = exchange.request;
  const identity = headers
    .filter((name) => !INCIDENTAL.has(name))
    .flatMap((name) => fields.getAll(name).flatMap((value) => [name, value]));
  exchange.caller = joinCallers(exchange.caller, { user: '', identity, principal: '' });
}

/** The outcome of a step that has called the service. `unavailable` is the result of `ServiceCall.begin`. */
export function suspendFor(exchange: StepExchange, unavailable: Unavailable | undefined): StepOutcome {
  if (!unavailable) return SUSPENDED;
  refuse(exchange, unavailable.status, unavailable.reason);
  return RESPONDED;
}

export function refuse(exchange: StepExchange, status: number, detail: string): void {
  exchange.refuse(status, `external authorization: ${detail}`);
}
