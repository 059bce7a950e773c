import type { PlannedStatus, StatusPlan } from '../planning/status-plan.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { textOfObject } from './status-key.js';

/** The differences between a plan and the previous one, by object key. */
interface PlanChanges {
  readonly changed: ReadonlyMap<string, PlannedStatus>;
  readonly gone: StatusPlan;
}

/**
 * The newest plan, indexed by object. A plan changes only a few of thousands of statuses, and only those are
 * checked.
 */
export class NewestPlan {
  #plan: StatusPlan = [];
  readonly #byObject = new Map<string, PlannedStatus>();

  /** Keyed by `textOfObject`. */
  get byObject(): ReadonlyMap<string, PlannedStatus> {
    return this.#byObject;
  }

  /** In the order of the plan. */
  get statuses(): StatusPlan {
    return this.#plan;
  }

  update(plan: StatusPlan): PlanChanges {
    const { removed, added } = listDifference(this.#plan, plan);
    this.#plan = plan;
    const changed = new Map(added.map((planned) => [textOfObject(planned.object), planned]));
    const gone = removed.filter(({ object }) => !changed.has(textOfObject(object)));
    for (const { object } of gone) this.#byObject.delete(textOfObject(object));
    for (const [text, planned] of changed) this.#byObject.set(text, planned);
    return { changed, gone };
  }
}
