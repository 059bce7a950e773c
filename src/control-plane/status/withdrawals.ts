/** What becomes of the status of an object that this controller no longer manages. It would mislead readers forever. */

import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { dependsOn } from '../apis/gap-scope.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { blockedNamespaces, blocksAll, provesAbsence } from '../apis/source-gaps.js';
import { condition } from '../graph/conditions/condition.js';
import { parentOf } from '../graph/nodes/listener-set.js';
import { listAt, numberAt, textAt } from '../kube/client/json.js';
import type { ObservedStatus, StatusKey } from '../kube/watch/status-cache.js';
import { isBad } from '../planning/condition-state.js';
import type { DesiredStatus, PlannedStatus } from '../planning/status-plan.js';

/** What a plan was made from. */
export interface PlanSource {
  readonly cluster: ClusterSnapshot;
  /** The addresses at which this installation serves. */
  readonly addresses: ReadonlySet<string>;
}

export interface Withdrawal extends PlannedStatus {
  /** For a status that does not name its controller: what must still be true when it is written. */
  readonly requires?: {
    readonly status: unknown;
    readonly absentGateway?: Pick<ObjectRef, 'namespace' | 'name'>;
  };
}

/** The kinds whose status does not name its controller. */
export const UNSIGNED_KINDS = ['Ingress', 'ListenerSet'] as const;

/** Whether an object that the plan lacks is unwanted, and not just held back or cut off by a gap. */
export function isUnwanted(
  { cluster }: PlanSource,
  { kind, key }: StatusKey,
  observed: ObservedStatus,
): boolean {
  if (provesAbsence(cluster)) return true;
  const object = cluster[kind].get(key);
  if (!object || blocksAll(cluster)) return false;
  const { uid, generation = 0 } = object.metadata;
  const isCurrent = uid === observed.uid && generation === observed.generation;
  return isCurrent && !dependsOn(new Set(blockedNamespaces(cluster)), object, [cluster]);
}

/** The status of a route or policy without this controller's entries. */
export function withdrawEntries(key: StatusKey, observed: ObservedStatus): Withdrawal {
  const isRoute = listAt(observed.status, 'parents').length > 0;
  return toWithdrawal(
    key,
    observed,
    isRoute ? { shape: 'route', parents: [] } : { shape: 'policy', ancestors: [] },
  );
}

/** Undefined unless the Ingress reports only addresses of this installation. */
export function withdrawAddresses(
  key: StatusKey,
  observed: ObservedStatus,
  own: ReadonlySet<string>,
): Withdrawal | undefined {
  const addresses = listAt(observed.status, 'loadBalancer', 'ingress');
  const isOwn = (one: unknown): boolean => own.has(textAt(one, 'ip') ?? textAt(one, 'hostname') ?? '');
  if (addresses.length === 0 || !addresses.every(isOwn)) return undefined;
  const withdrawal = toWithdrawal(key, observed, { shape: 'ingress', addresses: [], conditions: [] });
  return { ...withdrawal, requires: { status: observed.status } };
}

/** A ListenerSet without its Gateway belongs to no controller, so its conditions return to the CRD's defaults. */
export function withdrawListeners(
  key: StatusKey,
  observed: ObservedStatus,
  { Gateway, ListenerSet }: PlanSource['cluster'],
): Withdrawal | undefined {
  const set = ListenerSet.get(key.key);
  const parent = set && parentOf(set);
  const isDecided = listAt(observed.status, 'conditions').some(
    (one) => textAt(one, 'type') === 'Accepted' && textAt(one, 'status') !== 'Unknown',
  );
  if (parent === undefined || Gateway.has(parent) || !isDecided) return undefined;
  const conditions = ['Accepted', 'Programmed'].map((type) =>
    condition(type, 'Unknown', 'Pending', `Gateway ${parent} does not exist`),
  );
  const withdrawal = toWithdrawal(key, observed, { shape: 'listenerset', conditions, listeners: [] });
  return { ...withdrawal, requires: { status: observed.status, absentGateway: parseNamespacedName(parent) } };
}

/** Whether a filter's status is left alone: another installation wrote it, and this one has no conditions to write or remove. */
export function leavesFilterStatus(
  observed: ObservedStatus,
  planned: PlannedStatus,
  previous?: PlannedStatus,
): boolean {
  const hasConditions = (one?: PlannedStatus): boolean =>
    one?.status.shape === 'filter' && one.status.conditions.length > 0;
  return !hasConditions(planned) && !hasConditions(previous) && keepsStoredStatus(observed, planned);
}

/** Whether another installation's status of a filter is kept. Only a failure replaces a success, so writers cannot alternate. */
export function keepsStoredStatus(
  { status: stored }: ObservedStatus,
  { status, generation }: PlannedStatus,
): boolean {
  if (status.shape !== 'filter' || !status.isShared) return false;
  const storedStates = listAt(stored, 'conditions').map((one) => textAt(one, 'status'));
  const isCurrent = storedStates.length > 0 && numberAt(stored, 'observedGeneration') === generation;
  return isCurrent && (storedStates.includes('False') || !status.conditions.some(isBad));
}

function toWithdrawal(
  { kind, key }: StatusKey,
  { uid, generation }: ObservedStatus,
  status: DesiredStatus,
): Withdrawal {
  return { object: { kind, ...parseNamespacedName(key), uid }, generation, status };
}
