import type { HttpFilter } from '../../shared/ir/http-filter.js';
import type { UpstreamRequest } from './upstream-request.js';

/** What sets the requests of one listener apart from those of its siblings. */
export interface ListenerFeatures {
  /** Present if policies target the listener: its routes are then written once more, under this name. */
  readonly section?: string;
  /** They run before route matching, in this order. */
  readonly filters: readonly HttpFilter[];
  readonly requests: readonly UpstreamRequest[];
}
