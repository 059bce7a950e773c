/**
 * Loop detection by `CDN-Loop` (RFC 8586). Every request that the gateway sends on behalf of a client names the gateway
 * once more than the client's request did. The field is read before any filter runs and written after the last one, so a
 * route cannot remove it.
 */
import { FieldBlock, type Fields } from './fields.js';
import { PSEUDONYM } from './own-fields.js';

/** Gateways may be stacked, and a route may lead to another route of the same gateway, so one pass is not yet a loop. */
const MAX_PASSES = 5;
export const LOOP_DETECTED = 508;

const NAME = 'cdn-loop';
const FIRST_PASS = new FieldBlock([NAME, PSEUDONYM]);

/** `''` for nearly every request. */
export function readCdnLoop(fields: Fields): string {
  return fields.has(NAME) ? fields.getAll(NAME).join(', ') : '';
}

/** Counts the name wherever it occurs: with a parser, an unclosed quote could hide the entries after it. */
export function isLooping(received: string): boolean {
  let at = -1;
  for (let passes = 0; passes < MAX_PASSES; passes++) {
    at = received.indexOf(PSEUDONYM, at + 1);
    if (at < 0) return false;
  }
  return true;
}

/** Whether the request has been through a gateway of this kind, possibly this one. */
export function hasPassedGateway(received: string): boolean {
  return received.includes(PSEUDONYM);
}

/** The passes through gateways of this kind, without any other text of the client. */
export function ownPassesOf(received: string): string {
  return received.split(PSEUDONYM).slice(1).fill(PSEUDONYM).join(', ');
}

/** Adds this pass to an outgoing request. `parameter` is `name=value`. */
export function writeCdnLoop(fields: Fields, received: string, parameter?: string): void {
  if (received === '' && parameter === undefined) {
    fields.addBlock(FIRST_PASS);
    return;
  }
  const own = parameter === undefined ? PSEUDONYM : `${PSEUDONYM}; ${parameter}`;
  fields.set(NAME, received === '' ? own : `${received}, ${own}`);
}
