import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { sameItems } from '../graph/memory/memo.js';
import type { PlannedStatuses } from '../planning/plan-statuses.js';
import type { KnownNames } from './annotations/read-traits.js';
import { type DefaultCertificate, keyOfDefault, SecretsWithDefault } from './default-certificate.js';
import { IngressExpander } from './expand-ingresses.js';
import { IngressPlanner } from './plan-ingresses.js';
import type { IngressSettings } from './settings.js';

/** Lays Ingresses around a translation that knows the Gateway API alone. */
export class IngressTranslation {
  readonly #expander: IngressExpander;
  readonly #planner = new IngressPlanner();
  #last: { readonly inputs: readonly unknown[]; readonly planned: PlannedStatuses } | undefined;

  readonly #secrets: SecretsWithDefault;

  constructor({
    ingress,
    controllerName,
    names,
    defaultCertificate,
  }: {
    readonly ingress: IngressSettings;
    readonly controllerName: string;
    readonly names: KnownNames;
    readonly defaultCertificate?: DefaultCertificate;
  }) {
    const key = keyOfDefault(defaultCertificate);
    const settings = { ...ingress, ...(key !== undefined && { defaultCertificate: key }) };
    this.#expander = new IngressExpander(settings, controllerName, names);
    this.#secrets = new SecretsWithDefault(defaultCertificate);
  }

  translate<I extends { readonly cluster: ClusterSnapshot }, T extends PlannedStatuses>(
    input: I,
    translate: (expanded: I) => T,
  ): T {
    const { cluster, ingresses } = this.#expander.expand(input.cluster);
    const translation = translate({
      ...input,
      cluster: ingresses.length === 0 ? cluster : this.#secrets.addTo(cluster),
    });
    if (ingresses.length === 0) return translation;
    const inputs = [translation.statuses, translation.events, ingresses];
    if (!this.#last || !sameItems(this.#last.inputs, inputs))
      this.#last = { inputs, planned: this.#planner.plan(translation, ingresses) };
    const { statuses, events } = this.#last.planned;
    return { ...translation, statuses, events };
  }
}
