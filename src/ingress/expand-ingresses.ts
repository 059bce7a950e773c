/**
 * Ingresses as objects of the Gateway API: one way through the product for both.
 *
 * In: a snapshot. Out: the snapshot with a class, a Gateway, ListenerSets and HTTPRoutes that mean the same as the Ingresses
 * that are ours, under names that no other object can have. What did not change is the same object as in the pass before.
 */
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ConfigMap, Service } from '../apis/core/index.js';
import type { HttpRoute } from '../apis/gateway/index.js';
import { keyOf } from '../apis/meta.js';
import { compareAge, createdAtOf } from '../graph/conflicts/precedence.js';
import { Memories } from '../graph/memory/memories.js';
import { Memo, sameItems, StableValues } from '../graph/memory/memo.js';
import { groupBy } from '../util/collections.js';
import type { IngressTraits } from './annotations/ingress-traits.js';
import { configMapsFor, type KnownNames, readTraits } from './annotations/read-traits.js';
import { withAuthServices } from './auth-services.js';
import { withCanaries } from './canaries.js';
import { AskedObjects, type Services } from './asked-objects.js';
import { claimIngress, type IngressClaim } from './claim-ingress.js';
import { withClientCertificates } from './client-certificates.js';
import {
  askingForCertificates,
  authoritiesOf,
  authorityGrants,
  certificatePolicies,
} from './implied-client-certificates.js';
import { withErrorServices } from './error-services.js';
import { grantForDefault, tlsWithoutSecret } from './default-certificate.js';
import {
  certificatesOf,
  hostsWithout,
  impliedClass,
  impliedGateway,
  impliedListenerSet,
  tlsOptionsOf,
} from './implied-listeners.js';
import { impliedBackendTls } from './implied-backend-tls.js';
import { type ImpliedObject, ImpliedObjects } from './implied-objects.js';
import { impliedPassthrough } from './implied-passthrough.js';
import {
  impliedCachePolicy,
  impliedHeaders,
  impliedMirror,
  impliedTrafficPolicy,
} from './implied-policies.js';
import { hostsOf, type IngressHost } from './ingress-hosts.js';
import { hostsWithRegex, hostsWithRoot, namedHosts, routesOf } from './ingress-routes.js';
import { nginxDefaults } from './nginx-defaults.js';
import { withOtherNames } from './other-names.js';
import type { ServedIngress } from './served-ingress.js';
import { withServerSnippets } from './server-snippets.js';
import { type IngressSettings, NGINX_CONTROLLER } from './settings.js';

export interface ExpandedCluster {
  readonly cluster: ClusterSnapshot;
  /** Those that are ours, sorted by `namespace/name`. */
  readonly ingresses: readonly ServedIngress[];
  /** What `cluster` has of them. */
  readonly implied: readonly ImpliedObject[];
}

interface Claimed extends IngressClaim, ServedIngress {
  readonly key: string;
  readonly honoursNginx: boolean;
}

/** What Ingresses came to, and what that depends on. */
interface Expansion extends Omit<ExpandedCluster, 'cluster'> {
  readonly inputs: readonly unknown[];
  readonly asked: Asked;
}

/** Kinds that change all day, while few of their objects concern an Ingress. */
interface Asked {
  readonly configMaps: AskedObjects<ConfigMap>;
  readonly services: AskedObjects<Service>;
}

const NONE: readonly ServedIngress[] = [];
const NO_HOSTS: ReadonlySet<string> = new Set();

export class IngressExpander {
  readonly #settings: IngressSettings;
  readonly #controllerName: string;
  readonly #names: KnownNames | undefined;
  readonly #memories = new Memories();
  readonly #hosts = this.#memories.keep(new Memo<readonly IngressHost[]>());
  readonly #traits = this.#memories.keep(new Memo<IngressTraits>());
  readonly #routes = this.#memories.keep(new Memo<readonly HttpRoute[]>());
  readonly #policies = this.#memories.keep(new Memo<readonly ImpliedObject[]>());
  readonly #others = this.#memories.keep(new StableValues<ImpliedObject>());
  readonly #implied = new ImpliedObjects();
  #last: Expansion | undefined;

  constructor(settings: IngressSettings, controllerName: string, names?: KnownNames) {
    this.#settings = settings;
    this.#names = names;
    this.#controllerName = controllerName;
  }

  expand(cluster: ClusterSnapshot): ExpandedCluster {
    if (cluster.Ingress.size === 0) return { cluster, ingresses: NONE, implied: [] };
    const inputs = [cluster.Ingress, cluster.IngressClass, cluster.BackendTLSPolicy];
    if (!this.#last || !sameItems(this.#last.inputs, inputs) || !areSame(this.#last.asked, cluster)) {
      const asked = {
        configMaps: new AskedObjects(cluster.ConfigMap),
        services: new AskedObjects(cluster.Service),
      };
      const ingresses = this.#claim(cluster, asked);
      this.#last = { inputs, asked, ingresses, implied: this.#imply(ingresses, cluster, asked) };
      this.#memories.endGeneration();
    }
    const { ingresses, implied } = this.#last;
    return { cluster: this.#implied.addTo(cluster, implied), ingresses, implied };
  }

  #imply(
    claimed: readonly Claimed[],
    { BackendTLSPolicy }: ClusterSnapshot,
    { services }: Asked,
  ): readonly ImpliedObject[] {
    const policies = claimed.flatMap((one) => this.#policiesOf(one));
    const routes: HttpRoute[] = [];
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
      if (first.honoursNginx) others.push(impliedHeaders(gateway));
      this.#addNamespaces(ofClass, services, { routes, others });
    }
    // Two classes may need the same grant.
    const distinct = new Map(
      others.flatMap((one) => (one ? [[`${one.kind}/${keyOf(one)}`, one] as const] : [])),
    );
    return [...policies, ...routes, ...[...distinct].map(([key, one]) => this.#others.keep(key, one))];
  }

  #policiesOf(one: Claimed): readonly ImpliedObject[] {
    const { key, ingress, traits, certificateGuards = [] } = one;
    return this.#policies.get(key, [ingress, traits, ...certificateGuards], () => [
      ...certificatePolicies(one),
      ...[impliedTrafficPolicy, impliedMirror, impliedCachePolicy].flatMap(
        (imply) => imply(ingress, traits) ?? [],
      ),
    ]);
  }

  #claim(
    { Ingress, IngressClass }: ClusterSnapshot,
    { configMaps: all, services }: Asked,
  ): readonly Claimed[] {
    const { nginxConfigMap } = this.#settings;
    const defaults = nginxConfigMap === undefined ? undefined : nginxDefaults(nginxConfigMap, all);
    const claimed = [...Ingress.keys()].sort().flatMap((key) => {
      const ingress = Ingress.get(key);
      const claim = ingress && claimIngress(ingress, IngressClass, this.#settings);
      if (!claim) return [];
      const honoursNginx = this.#settings.nginxAnnotations || isOfNginx(claim, this.#settings);
      const configMaps = honoursNginx ? configMapsFor(ingress, all) : [];
      const nginx = honoursNginx ? defaults : undefined;
      const defaultMaps = [nginx?.values, nginx?.addHeaders, nginx?.proxySetHeaders];
      const traits = this.#traits.get(key, [ingress, honoursNginx, ...defaultMaps, ...configMaps], () =>
        readTraits(ingress, { honoursNginx, configMaps, names: this.#names, nginx }),
      );
      const hosts = this.#hosts.get(key, [ingress], () => hostsOf(ingress));
      const withoutCertificate =
        this.#settings.defaultCertificate === undefined && traits.passesTls !== true
          ? tlsWithoutSecret(ingress)
          : [];
      return [
        {
          ...claim,
          key,
          ingress,
          hosts,
          traits,
          honoursNginx,
          ...(withoutCertificate.length > 0 && { withoutCertificate }),
        },
      ];
    });
    const guarded = withClientCertificates(withAuthServices(claimed, services));
    return withServerSnippets(withOtherNames(withCanaries(withErrorServices(guarded, services))));
  }

  #addNamespaces(
    ofClass: readonly Claimed[],
    services: Services,
    into: { readonly routes: HttpRoute[]; readonly others: (ImpliedObject | undefined)[] },
  ): void {
    const hosts = {
      named: namedHosts(ofClass),
      rooted: hostsWithRoot(ofClass),
      regexHosts: hostsWithRegex(ofClass),
    };
    for (const [namespace, members] of groupBy(ofClass, ({ ingress }) => ingress.metadata.namespace)) {
      const ordered = [...members].sort((a, b) => compareAge(agedOf(a), agedOf(b)));
      const [oldest] = ordered;
      if (!oldest) continue;
      const { className } = oldest;
      const { httpsPort, defaultCertificate } = this.#settings;
      const certificates = certificatesOf(
        ordered.filter(({ traits }) => !traits.passesTls),
        defaultCertificate,
      );
      // ingress-nginx serves every host over TLS as well.
      const unsecured =
        defaultCertificate !== undefined && oldest.honoursNginx
          ? hostsWithout(certificates, ordered)
          : NO_HOSTS;
      if (certificates.size + unsecured.size > 0) {
        const usual = [...unsecured].map((host) => [host, [defaultCertificate ?? '']] as const);
        const all = new Map([...certificates, ...usual]);
        const parts = { namespace, className, certificates: all, options: tlsOptionsOf(ordered), httpsPort };
        const listenerSet = impliedListenerSet(parts, oldest.ingress);
        into.others.push(listenerSet, grantForDefault(listenerSet, defaultCertificate));
      }
      const surroundings = { ...hosts, certificates, unsecured, services };
      for (const member of members) into.routes.push(...routesOf(member, surroundings, this.#routes));
    }
  }
}

function areSame({ configMaps, services }: Asked, { ConfigMap, Service }: ClusterSnapshot): boolean {
  return configMaps.areSameIn(ConfigMap) && services.areSameIn(Service);
}

/** A class that is no object, as old manifests name it, is of ingress-nginx where its classes are served. */
function isOfNginx({ ingressClass }: IngressClaim, { controllers }: IngressSettings): boolean {
  return ingressClass ? ingressClass.spec.controller === NGINX_CONTROLLER : controllers.has(NGINX_CONTROLLER);
}

function agedOf({ key, ingress }: Claimed) {
  return { id: key, createdAt: createdAtOf(ingress) };
}
