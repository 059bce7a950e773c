import type { Kind } from '../apis/kinds.js';
import type { PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { JsonObject } from '../kube/client/json.js';
import type { Clock } from '../../shared/util/async/clock.js';
import { Interner } from '../../shared/util/collections/interner.js';
import { mergeStatus } from './merge-status.js';
import { NewestPlan } from './newest-plan.js';
import { textOfObject } from './status-key.js';
import type { StatusSink } from './sinks.js';

export interface HeldStatus {
  readonly object: ObjectRef;
  readonly generation: number;
  /** As the API server would store it. */
  readonly status: JsonObject;
}

/** A plan that has not been merged with what was before it. */
interface Unmerged {
  readonly before: HeldStatus | undefined;
  readonly planned: PlannedStatus;
  readonly now: number;
}

/**
 * Statuses in memory. In standalone mode they are the only copy, and in a cluster they are what this replica
 * would write. They are merged like those of the API server, so `lastTransitionTime` means the same. Most are
 * never read, so the merge is deferred until a status is read or changes again.
 */
export class StatusStore implements StatusSink {
  readonly #controllerName: string;
  readonly #clock: Clock;
  readonly #interner = new Interner();
  readonly #plan = new NewestPlan();
  readonly #held = new Map<string, HeldStatus | Unmerged>();

  constructor(controllerName: string, clock: Clock) {
    this.#controllerName = controllerName;
    this.#clock = clock;
  }

  publish(plan: StatusPlan): void {
    const now = this.#clock.now();
    const { changed, gone } = this.#plan.update(plan);
    for (const { object } of gone) this.#held.delete(textOfObject(object));
    for (const [key, planned] of changed) this.#held.set(key, { before: this.#find(key), planned, now });
  }

  get(kind: Kind, namespace: string, name: string): HeldStatus | undefined {
    return this.#find(textOfObject({ kind, namespace, name }));
  }

  /** In the order of the plan: kind, namespace, name. */
  list(): readonly HeldStatus[] {
    return this.#plan.statuses.flatMap(({ object }) => this.#find(textOfObject(object)) ?? []);
  }

  #find(key: string): HeldStatus | undefined {
    const held = this.#held.get(key);
    if (held === undefined || !('planned' in held)) return held;
    const merged = this.#merge(held);
    this.#held.set(key, merged);
    return merged;
  }

  #merge({ before, planned, now }: Unmerged): HeldStatus {
    // A recreated object has no history.
    const known = before?.object.uid === planned.object.uid ? before : undefined;
    const merged = mergeStatus(known?.status, planned, { controllerName: this.#controllerName, now });
    const { object, generation } = planned;
    if (merged === undefined && known?.generation === generation) return known;
    const status = this.#interner.of(merged ?? known?.status ?? {});
    return { object, generation, status };
  }
}
