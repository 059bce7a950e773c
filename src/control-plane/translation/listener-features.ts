import type { ListenerNode } from '../graph/nodes/listener-node.js';
import { sectionOf } from '../graph/policies/policy-target.js';
import type { HttpFilter } from '../../shared/ir/http-filter.js';
import { toFilters } from './filters.js';
import type { UpstreamNames, UpstreamRequest } from './upstream-request.js';

/** What sets the requests of one listener apart from those of its siblings. */
export interface ListenerFeatures {
  /** Present if policies target the listener: its routes are then written once more, under this name. */
  readonly section?: string;
  /** They run before route matching, in this order. */
  readonly filters: readonly HttpFilter[];
  readonly requests: readonly UpstreamRequest[];
}

export function toListenerFeatures(
  listener: ListenerNode,
  isTargeted: boolean,
  upstreams: UpstreamNames,
): ListenerFeatures {
  const filters = (listener.filters ?? []).flatMap((filter) => toFilters([filter], upstreams));
  return { ...(isTargeted && { section: sectionOf(listener) }), filters, requests: upstreams.requests };
}
