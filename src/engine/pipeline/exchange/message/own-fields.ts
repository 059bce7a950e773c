import type { DownstreamContext } from '../downstream/downstream.js';
import { FieldBlock } from './fields.js';
import type { RequestHead, ResponseHead } from './heads.js';

/** The gateway's name in `Via` (RFC 9110 section 7.6.3). */
export const PSEUDONYM = 'trickster-gateway';

/**
 * The headers that the gateway adds to a forwarded message. There is one set for each HTTP version, which
 * `Via` includes.
 */
interface OwnNames {
  readonly via: FieldBlock;
  /**
   * `Via` and `Server`. A gateway may send `Server`, because it acts as the origin server to its clients
   * (RFC 9110 sections 3.7 and 10.2.4).
   */
  readonly serverAndVia: FieldBlock;
}

const NAMES_10 = namesFor('1.0');
const NAMES_11 = namesFor('1.1');
const NAMES_20 = namesFor('2.0');
const NAMES_30 = namesFor('3.0');

function namesFor(protocol: string): OwnNames {
  const via = ['via', `${protocol} ${PSEUDONYM}`];
  return { via: new FieldBlock(via), serverAndVia: new FieldBlock(['server', PSEUDONYM, ...via]) };
}

function namesOf(protocol: string): OwnNames {
  if (protocol === '1.1') return NAMES_11;
  if (protocol === '2.0') return NAMES_20;
  if (protocol === '3.0') return NAMES_30;
  return protocol === '1.0' ? NAMES_10 : NAMES_11;
}

let dateSecond = 0;
let dateBlock = new FieldBlock([]);

/** Returns the prepared `Date` header for the current second. */
export function dateNow(): FieldBlock {
  const second = Math.floor(Date.now() / 1000);
  if (second !== dateSecond) {
    dateSecond = second;
    dateBlock = new FieldBlock(['date', new Date(second * 1000).toUTCString()]);
  }
  return dateBlock;
}

/**
 * Adds `Via` and the forwarding headers. The codec has already removed the forwarding headers of an untrusted
 * client.
 */
export function addRequestFields(head: RequestHead, context: DownstreamContext): void {
  context.addForwarded(head.fields, head.authority);
  head.fields.addBlock(namesOf(head.protocol).via);
}

/** Adds `Via`, plus `Server` and `Date` if the backend omitted them (RFC 9110 section 6.6.1). */
export function addResponseFields({ status, protocol, fields }: ResponseHead): void {
  const { via, serverAndVia } = namesOf(protocol);
  if (status < 200) {
    fields.addBlock(via);
    return;
  }
  fields.addBlock(fields.has('server') ? via : serverAndVia);
  if (!fields.has('date')) fields.addBlock(dateNow());
}
