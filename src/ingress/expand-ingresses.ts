/**
 * Ingresses as objects of the Gateway API: one way through the product for both.
 *
 * In: a snapshot. Out: the snapshot with a class, a Gateway, ListenerSets and HTTPRoutes that mean the same as the Ingresses
 * that are ours, under names that no other object can have. What did not change is the same object as in the pass before.
 */
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { Service } from '../apis/core/index.js';
import { keyOf } from '../apis/meta.js';
import { GenerationCache, sameItems, StableValues } from '../graph/memory/memo.js';
import { groupBy } from '../util/collections/collections.js';
import { joinLists, type List } from '../util/collections/list.js';
import type { KnownNames } from './annotations/read-traits.js';
import { withAuthServices } from './auth-services.js';
import { withCanaries } from './canaries.js';
import { TrackedObjects, type Services } from './tracked-objects.js';
import { type ClaimedIngress, ClaimedIngresses } from './claimed-ingresses.js';
import { withClientCertificates } from './client-certificates.js';
import { askingForCertificates, authoritiesOf, authorityGrants } from './implied-client-certificates.js';
import { withErrorServices } from './error-services.js';
import { grantForDefault } from './default-certificate.js';
import { impliedClass, impliedGateway } from './implied-listeners.js';
import { impliedBackendTls } from './implied-backend-tls.js';
import { type ImpliedObject, ImpliedObjects } from './implied-objects.js';
import { impliedPassthrough } from './implied-passthrough.js';
import { impliedHeaders } from './implied-policies.js';
import { hostUses } from './ingress-routes.js';
import { type ExpandedNamespace, NamespaceExpander } from './namespace-expander.js';
import { withOtherNames } from './other-names.js';
import type { ServedIngress } from './served-ingress.js';
import { withServerSnippets } from './server-snippets.js';
import type { IngressSettings } from './settings.js';

export interface ExpandedCluster {
  readonly cluster: ClusterSnapshot;
  /** Those that are ours, sorted by `namespace/name`. */
  readonly ingresses: readonly ServedIngress[];
  /** What `cluster` has of them. */
  readonly implied: List<ImpliedObject>;
}

/** What Ingresses came to, and what that depends on. */
interface Expansion extends Omit<ExpandedCluster, 'cluster'> {
  readonly inputs: readonly unknown[];
  /** Services change all day, while few of them concern an Ingress. */
  readonly services: TrackedObjects<Service>;
}

const NONE: readonly ServedIngress[] = [];

export class IngressExpander {
  readonly #settings: IngressSettings;
  readonly #controllerName: string;
  readonly #claimed: ClaimedIngresses;
  readonly #namespaces = new GenerationCache<NamespaceExpander>();
  readonly #others = new StableValues<ImpliedObject>();
  readonly #implied = new ImpliedObjects();
  #last: Expansion | undefined;

  constructor(settings: IngressSettings, controllerName: string, names?: KnownNames) {
    this.#settings = settings;
    this.#claimed = new ClaimedIngresses(settings, names);
    this.#controllerName = controllerName;
  }

  expand(cluster: ClusterSnapshot): ExpandedCluster {
    if (cluster.Ingress.size === 0) return { cluster, ingresses: NONE, implied: [] };
    const claimed = this.#claimed.of(cluster);
    const inputs = [claimed, cluster.BackendTLSPolicy];
    if (
      !this.#last ||
      !sameItems(this.#last.inputs, inputs) ||
      !this.#last.services.areSameIn(cluster.Service)
    ) {
      const services = new TrackedObjects(cluster.Service);
      const guarded = withClientCertificates(withAuthServices(claimed, services));
      const ingresses = withServerSnippets(
        withOtherNames(withCanaries(withErrorServices(guarded, services))),
      );
      this.#last = { inputs, services, ingresses, implied: this.#imply(ingresses, cluster, services) };
      this.#namespaces.endGeneration();
      this.#others.endGeneration();
    }
    const { ingresses, implied } = this.#last;
    return { cluster: this.#implied.addTo(cluster, implied), ingresses, implied };
  }

  #imply(
    claimed: readonly ClaimedIngress[],
    { BackendTLSPolicy }: ClusterSnapshot,
    services: Services,
  ): List<ImpliedObject> {
    const namespaces: ExpandedNamespace[] = [];
    const others: (ImpliedObject | undefined)[] = [
      ...impliedBackendTls(claimed, { BackendTLSPolicy, Service: services }),
      ...claimed
        .flatMap((one) => impliedPassthrough(one, this.#settings.httpsPort, services))
        .flatMap(({ listenerSet, route }) => [listenerSet, route]),
    ];
    for (const ofClass of groupBy(claimed, ({ className }) => className).values()) {
      const [first] = ofClass;
      if (!first) continue;
      const authorities = authoritiesOf(ofClass);
      const gateway = askingForCertificates(impliedGateway(first, this.#settings), authorities);
      others.push(
        impliedClass(first, this.#controllerName),
        ...authorityGrants(gateway, authorities),
        gateway,
      );
      if (first.supportsNginx) others.push(impliedHeaders(gateway));
      for (const expanded of this.#expandNamespaces(ofClass, first.className, services)) {
        const { listenerSet } = expanded;
        namespaces.push(expanded);
        if (listenerSet)
          others.push(listenerSet, grantForDefault(listenerSet, this.#settings.defaultCertificate));
      }
    }
    // Two classes may need the same grant.
    const distinct = new Map(
      others.flatMap((one) => (one ? [[`${one.kind}/${keyOf(one)}`, one] as const] : [])),
    );
    return joinLists([
      ...namespaces.map(({ policies }) => policies),
      ...namespaces.map(({ routes }) => routes),
      [...distinct].map(([key, one]) => this.#others.keep(key, one)),
    ]);
  }

  #expandNamespaces(
    ofClass: readonly ClaimedIngress[],
    className: string,
    services: Services,
  ): readonly ExpandedNamespace[] {
    const environment = { hosts: hostUses(ofClass), services };
    return [...groupBy(ofClass, ({ ingress }) => ingress.metadata.namespace)].map(([namespace, members]) => {
      const key = `${namespace}/${className}`;
      const expander = this.#namespaces.find(key) ?? new NamespaceExpander(this.#settings);
      this.#namespaces.set(key, expander);
      return expander.expand(members, environment);
    });
  }
}
