import type { DesiredStatus, PlannedStatus } from '../planning/status-plan.js';
import type { ObservedStatus, StatusKey } from '../kube/watch/status-cache.js';
import { isJsonObject } from '../kube/client/json.js';

/**
 * The status of an object that this controller no longer manages, without this controller's entries.
 * Undefined if the status has no lists.
 */
export function withdrawal({ kind, key }: StatusKey, observed: ObservedStatus): PlannedStatus | undefined {
  const status = nothing(observed.status);
  if (status === undefined) return undefined;
  const slash = key.indexOf('/');
  const namespace = slash < 0 ? '' : key.slice(0, slash);
  const object = { kind, namespace, name: key.slice(slash + 1), uid: observed.uid };
  return { object, generation: observed.generation, status };
}

function nothing(status: unknown): DesiredStatus | undefined {
  if (!isJsonObject(status)) return undefined;
  if (Array.isArray(status['parents'])) return { shape: 'route', parents: [] };
  return Array.isArray(status['ancestors']) ? { shape: 'policy', ancestors: [] } : undefined;
}
