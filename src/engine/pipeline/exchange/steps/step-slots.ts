/** The slots through which a feature directs later stages of the pipeline. */
import type { BodyChunk } from '../body/body-chunk.js';
import type { BackendEntry, FilterExchange } from '../exchange.js';
import type { ResponseHead } from '../message/heads.js';
import { Slot } from '../slot.js';
import type { FilterEffects, RuleGuards } from './filter-effects.js';

/** What TricksterFilters have decided for the later stages, such as the backend and caching. */
export const FILTER_EFFECTS = new Slot<FilterEffects<FilterExchange, BackendEntry>>();

/** The access controls among the listener's filters, once the request has passed them. */
export const LISTENER_GUARDS = new Slot<RuleGuards>();

/** Set by a step of the rule to replace the rule's backends for this request, as `proxy_pass` does. */
export const OTHER_BACKEND = new Slot<BackendEntry>();

/**
 * An nginx snippet has selected a location with `proxy_pass`. The rule's path rewrites are then skipped, because they
 * are meant for the rule's own backends.
 */
export const HAS_PROXY_PASS = new Slot<true>();

/** Set only while `advise` samples traffic. It runs before the tap, and gets `head` with the first chunk. */
export const RESPONSE_OBSERVER = new Slot<(chunk: BodyChunk, head?: ResponseHead) => void>();
