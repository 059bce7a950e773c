import type { PassOutcome } from '../aggregation/control-pass.js';
import { sameItems } from '../graph/memory/memo.js';
import type { StatusPlan } from '../planning/status-plan.js';
import { listDifference } from '../../shared/util/collections/differences.js';
import { ingressSecrets } from './ingress-secrets.js';
import { NAMING_KINDS, referencedSecrets } from './referenced-secrets.js';

/** The Secrets (`namespace/name`) that anything of ours names. Most changes, of routes and endpoints, cannot name one. */
export class NamedSecrets {
  #inputs: readonly unknown[] = [];
  #statuses: StatusPlan = [];
  #keys: ReadonlySet<string> = new Set();

  /** The same set while the same are named. `configured` are those of the configuration file. */
  of(
    outcome: Pick<PassOutcome, 'cluster' | 'statuses'>,
    controllerName: string,
    configured: readonly string[],
  ): ReadonlySet<string> {
    const { cluster, statuses } = outcome;
    const inputs = [
      ...NAMING_KINDS.map((kind) => cluster[kind]),
      cluster.Ingress,
      controllerName,
      ...configured,
    ];
    const { removed, added } = listDifference(this.#statuses, statuses);
    const servesOthers = [...removed, ...added].some(({ object }) => object.kind === 'Ingress');
    if (servesOthers || !sameItems(this.#inputs, inputs)) {
      const keys = new Set([
        ...referencedSecrets(cluster, controllerName),
        ...configured,
        ...ingressSecrets(outcome),
      ]);
      if (!sameItems([...this.#keys], [...keys])) this.#keys = keys;
    }
    this.#inputs = inputs;
    this.#statuses = statuses;
    return this.#keys;
  }
}
