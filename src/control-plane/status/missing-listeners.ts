import { listAt, numberAt, textAt } from '../kube/client/json.js';
import type { ObservedStatus, StatusKey } from '../kube/watch/status-cache.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { objectKey } from './status-key.js';
import { SERVED_KINDS, statusesOf } from './statuses-of-kind.js';

/**
 * The listeners that another replica's status reports as served but that cannot be served here, each with a
 * human-readable reason: the other replica holds a certificate whose Secret has since become invalid, or a port cannot
 * be opened here. No other difference counts. The leader may be an older release that decides differently, or that does
 * not create what this release needs, and waiting for it would block the rollout that replaces it.
 */
export function findMissingListeners(
  plan: StatusPlan,
  statusOf: (key: StatusKey) => ObservedStatus | undefined,
  { portsOnly = false } = {},
): readonly string[] {
  return [...statusesOf(plan, SERVED_KINDS)].flatMap(([{ object, generation, status }]) => {
    if (status.shape !== 'gateway' && status.shape !== 'listenerset') return [];
    const key = objectKey(object);
    const served = servedListeners(statusOf({ kind: object.kind, key }), generation);
    return status.listeners.flatMap(({ name, conditions, sockets }) => {
      // An invalid reference is more informative than its consequence.
      const unresolved = conditions.find(({ type, status }) => type === 'ResolvedRefs' && status === 'False');
      const isLocal = sockets.length > 0 || (!portsOnly && unresolved !== undefined);
      const problem = conditions.find(({ type }) => type === 'Programmed');
      return isLocal && served.has(name) && problem?.status === 'False'
        ? [`listener ${name} of ${object.kind} ${key}: ${(unresolved ?? problem).message}`]
        : [];
    });
  });
}

/** Only statuses of the same generation can be compared. */
function servedListeners(observed: ObservedStatus | undefined, generation: number): ReadonlySet<string> {
  const served = listAt(observed?.status, 'listeners').filter((listener) =>
    listAt(listener, 'conditions').some(
      (condition) =>
        textAt(condition, 'type') === 'Programmed' &&
        textAt(condition, 'status') === 'True' &&
        numberAt(condition, 'observedGeneration') === generation,
    ),
  );
  return new Set(served.flatMap((listener) => textAt(listener, 'name') ?? []));
}
