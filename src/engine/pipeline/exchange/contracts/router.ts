import type { DownstreamContext } from './downstream.js';
import type { RouteEntry } from '../exchange.js';
import type { RequestHead } from '../message/heads.js';
import type { NO_ROUTE, MISDIRECTED } from './route-status.js';

export interface Router {
  /** Must not throw; must not keep the head. */
  route(context: DownstreamContext, head: RequestHead): RouteEntry | typeof NO_ROUTE | typeof MISDIRECTED;
}
