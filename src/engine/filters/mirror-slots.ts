import { fairRoom, isWithinFairShare } from '../../shared/util/fair-share.js';

const MAX_IN_FLIGHT = 1024;
/** Each mirrored request may need a connection, and mirrors matter less than clients. */
const DESCRIPTOR_SHARE = 1 / 4;

/** The mirrored requests that a worker has in flight, shared fairly between namespaces and between the targets of each. */
export class MirrorSlots {
  readonly #byNamespace = new Map<string, number>();
  readonly #byTarget = new Map<string, number>();
  #free: number;

  constructor(descriptors: number) {
    this.#free = Math.min(MAX_IN_FLIGHT, Math.floor(descriptors * DESCRIPTOR_SHARE));
  }

  take(namespace: string, target: string): boolean {
    const room = fairRoom(this.#byNamespace.get(namespace) ?? 0, this.#free);
    const held = this.#byTarget.get(`${namespace} ${target}`) ?? 0;
    // The first request to a target needs only the room of its namespace.
    if (room < 1 || (held > 0 && !isWithinFairShare(held + 1, room - 1))) return false;
    this.#count(namespace, target, 1);
    return true;
  }

  give(namespace: string, target: string): void {
    this.#count(namespace, target, -1);
  }

  #count(namespace: string, target: string, change: number): void {
    this.#free -= change;
    add(this.#byNamespace, namespace, change);
    add(this.#byTarget, `${namespace} ${target}`, change);
  }
}

function add(counts: Map<string, number>, key: string, change: number): void {
  const count = (counts.get(key) ?? 0) + change;
  if (count === 0) counts.delete(key);
  else counts.set(key, count);
}
