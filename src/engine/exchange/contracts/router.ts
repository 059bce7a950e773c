import type { RouteEntry } from '../exchange.js';
import type { RequestHead } from '../message/heads.js';
import type { DownstreamContext } from './downstream.js';

/** No virtual host or rule matches. */
export const NO_ROUTE = 404;

/** The server that SNI chose is not the one that the authority chooses (RFC 9110 section 15.5.20). */
export const MISDIRECTED = 421;

export interface Router {
  /** Must not throw; must not keep the head. */
  route(context: DownstreamContext, head: RequestHead): RouteEntry | typeof NO_ROUTE | typeof MISDIRECTED;
}
