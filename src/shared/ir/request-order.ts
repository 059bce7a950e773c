/** The order of everything that a rule does to a request before the cache. */
import type { HttpFilter } from './http-filter.js';

const RANKS: Readonly<Record<HttpFilter['type'] | 'controls', number>> = {
  trace: 0,
  // A preflight request carries no credentials.
  cors: 1,
  controls: 2,
  'external-auth': 3,
  'request-headers': 4,
  // A mirror sees the result of the header filters.
  mirror: 5,
  // A redirect keeps the Host that a rewrite has set.
  rewrite: 6,
  redirect: 7,
  'response-headers': 8,
};

/** Lower ranks run first. `controls` stands for all access controls, which run in the order of {@link STAGES}. */
export function rankOf(step: keyof typeof RANKS): number {
  return RANKS[step];
}

/**
 * When an access control runs. Within a stage, the class's controls come first, then those of each policy from the
 * Gateway to the rule, each in the order of `controls/definitions.ts`.
 * - `normalize`: first, so that no other control sees what it removes
 * - `errors`: before access is decided, because denied clients see error pages too
 * - `access`: denies or limits requests; a policy with such a control fails closed if it cannot be applied
 * - `filter`: TricksterFilters, which may deny requests too; those of a rule's ExtensionRefs come last
 * - `dispatch`: mirrors or responds to allowed requests, except on rules that redirect
 * - `request`: rewrites allowed requests, unless the rule redirects them to the same host and path
 * - `response`: rewrites responses, except on rules that redirect
 * - `forward`: last, on the request as the backend gets it
 */
export const STAGES = [
  'normalize',
  'errors',
  'access',
  'filter',
  'dispatch',
  'request',
  'response',
  'forward',
] as const;
export type Stage = (typeof STAGES)[number];

/**
 * Who owns a step, from the least to the most trusted. A step never sees the credentials that an authenticator of a
 * higher level keeps from the backend.
 */
export const TRUST_LEVELS = ['route', 'listener-set', 'gateway', 'operator'] as const;
export type TrustLevel = (typeof TRUST_LEVELS)[number];
