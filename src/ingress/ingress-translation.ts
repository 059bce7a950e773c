import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import { keyOf } from '../apis/meta.js';
import { Memo } from '../graph/memory/memo.js';
import type { PlannedStatuses } from '../planning/plan-statuses.js';
import type { KnownNames } from './annotations/read-traits.js';
import { type DefaultCertificate, keyOfDefault, SecretsWithDefault } from './default-certificate.js';
import { IngressExpander } from './expand-ingresses.js';
import { ingressEvents } from './ingress-events.js';
import { IngressStatuses } from './ingress-statuses.js';
import type { ServedIngress } from './served-ingress.js';
import type { IngressSettings } from './settings.js';

/** Lays Ingresses around a translation that knows the Gateway API alone. */
export class IngressTranslation {
  readonly #expander: IngressExpander;
  readonly #statuses = new IngressStatuses();
  readonly #byKey = new Memo<ReadonlyMap<string, ServedIngress>>();
  readonly #events = new Memo<PlannedStatuses['events']>();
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
    const served = this.#byKey.get(
      'all',
      [ingresses],
      () => new Map(ingresses.map((one) => [keyOf(one.ingress), one])),
    );
    const events = this.#events.get('all', [translation.events, served], () =>
      ingressEvents(translation.events, served),
    );
    const statuses = this.#statuses.of(translation.statuses, served);
    return { ...translation, statuses, events };
  }
}
