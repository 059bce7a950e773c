import { keyOf, type KubernetesObject } from '../../apis/meta.js';
import { compareText } from '../../../shared/util/collections/collections.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { Aged } from './aged.js';

export function compareAge(a: Aged, b: Aged): number {
  return a.createdAt - b.createdAt || compareText(a.id, b.id);
}

/** Sorts by the age of the Gateway or ListenerSet, and the listeners of one object by name. */
export function compareListeners(a: ListenerNode, b: ListenerNode): number {
  return (
    a.owner.createdAt - b.owner.createdAt ||
    (a.owner === b.owner ? compareText(a.key, b.key) : compareText(idOf(a), idOf(b)))
  );
}

function idOf({ owner, key }: ListenerNode): string {
  return `${owner.namespace}/${owner.name}/${key}`;
}

/** The latest possible time, so that an object that is being deleted loses every conflict. */
const LEAVING = 8.64e15;

export function isLeaving({ createdAt }: Pick<Aged, 'createdAt'>): boolean {
  return createdAt === LEAVING;
}

/** Creation time in ms since 1970; 0 when the object carries none, so such objects are the oldest. */
export function createdAtOf({ metadata }: KubernetesObject): number {
  if (metadata.deletionTimestamp !== undefined) return LEAVING;
  const time = Date.parse(metadata.creationTimestamp ?? '');
  return Number.isNaN(time) ? 0 : time;
}

/** Sorts objects of one kind in the order of {@link compareAge}. */
export function compareObjectAge(a: KubernetesObject, b: KubernetesObject): number {
  return createdAtOf(a) - createdAtOf(b) || compareText(keyOf(a), keyOf(b));
}
