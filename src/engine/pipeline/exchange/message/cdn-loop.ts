/**
 * Loop detection with `CDN-Loop` (RFC 8586). The gateway appends its name to the header of every request that
 * it sends on behalf of a client. The header is read before any filter runs and written after the last one,
 * so a route cannot remove it.
 */
import { FieldBlock, type Fields } from './fields.js';
import { PSEUDONYM } from './own-fields.js';

/**
 * A request counts as looping after this many passes. One is too few, because gateways may be chained, and a
 * route may lead to another route of the same gateway.
 */
const MAX_PASSES = 5;
export const LOOP_DETECTED = 508;

const NAME = 'cdn-loop';
const FIRST_PASS = new FieldBlock([NAME, PSEUDONYM]);

/** Returns the received `CDN-Loop` value, or `''` if there is none. */
export function readCdnLoop(fields: Fields): string {
  return fields.has(NAME) ? fields.getAll(NAME).join(', ') : '';
}

/**
 * Whether the gateway's name occurs `MAX_PASSES` times. This searches the text instead of parsing it, because
 * a client's unclosed quote could hide later entries from a parser.
 */
export function isLooping(received: string): boolean {
  let at = -1;
  for (let passes = 0; passes < MAX_PASSES; passes++) {
    at = received.indexOf(PSEUDONYM, at + 1);
    if (at < 0) return false;
  }
  return true;
}

/** Whether the request has already passed through this or another trickster-gateway. */
export function hasPassedGateway(received: string): boolean {
  return received.includes(PSEUDONYM);
}

/**
 * Returns only the trickster-gateway entries of a `CDN-Loop` value, dropping any other text that the client
 * supplied.
 */
export function ownPassesOf(received: string): string {
  return received.split(PSEUDONYM).slice(1).fill(PSEUDONYM).join(', ');
}

/** Appends the gateway's entry to `CDN-Loop` of an outgoing request. `parameter` is `name=value`. */
export function writeCdnLoop(fields: Fields, received: string, parameter?: string): void {
  if (received === '' && parameter === undefined) {
    fields.addBlock(FIRST_PASS);
    return;
  }
  const own = parameter === undefined ? PSEUDONYM : `${PSEUDONYM}; ${parameter}`;
  fields.set(NAME, received === '' ? own : `${received}, ${own}`);
}
