/**
 * Ingresses as objects of the Gateway API: one way through the product for both.
 *
 * In: a snapshot. Out: the snapshot with a class, a Gateway, ListenerSets and HTTPRoutes that mean the same as the Ingresses
 * that are ours, under names that no other object can have. What did not change is the same object as in the pass before.
 */
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import type { ConfigMap } from '../apis/core/index.js';
import type { BackendTlsPolicy } from '../apis/gateway/backend-tls-policy.js';
import type { Gateway, GatewayClass, HttpRoute, ListenerSet } from '../apis/gateway/index.js';
import type { ReferenceGrant } from '../apis/gateway/reference-grant.js';
import type { TlsRoute } from '../apis/gateway/tls-route.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import type { TricksterCachePolicy } from '../apis/policy/trickster-cache-policy.js';
import { compareAge, createdAtOf } from '../graph/conflicts/precedence.js';
import { Memories } from '../graph/memory/memories.js';
import { Memo, sameItems, StableValues } from '../graph/memory/memo.js';
import { groupBy } from '../util/collections.js';
import type { IngressTraits } from './annotations/ingress-traits.js';
import { configMapsFor, type KnownNames, readTraits } from './annotations/read-traits.js';
import { withAuthServices } from './auth-services.js';
import { withCanaries } from './canaries.js';
import { AskedObjects } from './asked-objects.js';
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
}

interface Claimed extends IngressClaim, ServedIngress {
  readonly key: string;
  readonly honoursNginx: boolean;
}

/** Kinds of which objects are made of Ingresses. */
const IMPLIED_KINDS = [
  'GatewayClass',
  'Gateway',
  'ListenerSet',
  'HTTPRoute',
  'TricksterTrafficPolicy',
  'TricksterCachePolicy',
  'BackendTLSPolicy',
  'TLSRoute',
  'ReferenceGrant',
] as const;

const NONE: readonly ServedIngress[] = [];
const NO_HOSTS: ReadonlySet<string> = new Set();

export class IngressExpander {
  readonly #settings: IngressSettings;
  readonly #controllerName: string;
  readonly #names: KnownNames | undefined;
  readonly #memories = new Memories();
  readonly #hosts = this.#memories.keep(new Memo<readonly IngressHost[]>());
  readonly #classes = this.#memories.keep(new StableValues<GatewayClass>());
  readonly #gateways = this.#memories.keep(new StableValues<Gateway>());
  readonly #listenerSets = this.#memories.keep(new StableValues<ListenerSet>());
  readonly #routes = this.#memories.keep(new StableValues<HttpRoute>());
  readonly #traits = this.#memories.keep(new Memo<IngressTraits>());
  readonly #trafficPolicies = this.#memories.keep(new StableValues<TricksterTrafficPolicy>());
  readonly #cachePolicies = this.#memories.keep(new StableValues<TricksterCachePolicy>());
  readonly #backendTls = this.#memories.keep(new StableValues<BackendTlsPolicy>());
  readonly #tlsRoutes = this.#memories.keep(new StableValues<TlsRoute>());
  readonly #grants = this.#memories.keep(new StableValues<ReferenceGrant>());
  #last:
    | {
        readonly inputs: readonly unknown[];
        readonly configMaps: AskedObjects<ConfigMap>;
        readonly expanded: ExpandedCluster;
      }
    | undefined;

  constructor(settings: IngressSettings, controllerName: string, names?: KnownNames) {
    this.#settings = settings;
    this.#names = names;
    this.#controllerName = controllerName;
  }

  expand(cluster: ClusterSnapshot): ExpandedCluster {
    if (cluster.Ingress.size === 0) return { cluster, ingresses: NONE };
    const { Ingress, IngressClass, Service, ConfigMap } = cluster;
    const inputs = [Ingress, IngressClass, Service, ...IMPLIED_KINDS.map((kind) => cluster[kind])];
    if (!this.#last?.configMaps.areSameIn(ConfigMap) || !sameItems(this.#last.inputs, inputs)) {
      // Some are written every few seconds, by whoever keeps his state there.
      const configMaps = new AskedObjects(ConfigMap);
      this.#last = { inputs, configMaps, expanded: this.#expand(cluster, configMaps) };
    }
    const { expanded } = this.#last;
    const implied = Object.fromEntries(IMPLIED_KINDS.map((kind) => [kind, expanded.cluster[kind]]));
    return { ...expanded, cluster: { ...cluster, ...implied } };
  }

  #expand(cluster: ClusterSnapshot, configMaps: AskedObjects<ConfigMap>): ExpandedCluster {
    const claimed = this.#claim(cluster, configMaps);
    const classes = new Map(cluster.GatewayClass);
    const gateways = new Map(cluster.Gateway);
    const listenerSets = new Map(cluster.ListenerSet);
    const routes = new Map(cluster.HTTPRoute);
    const trafficPolicies = new Map(cluster.TricksterTrafficPolicy);
    const cachePolicies = new Map(cluster.TricksterCachePolicy);
    for (const one of claimed) {
      const { ingress, traits } = one;
      for (const policy of certificatePolicies(one))
        this.#add(trafficPolicies, this.#trafficPolicies, policy);
      this.#add(trafficPolicies, this.#trafficPolicies, impliedTrafficPolicy(ingress, traits));
      this.#add(trafficPolicies, this.#trafficPolicies, impliedMirror(ingress, traits));
      this.#add(cachePolicies, this.#cachePolicies, impliedCachePolicy(ingress, traits));
    }
    const backendTls = new Map(cluster.BackendTLSPolicy);
    for (const policy of impliedBackendTls(claimed, cluster)) this.#add(backendTls, this.#backendTls, policy);
    const tlsRoutes = new Map(cluster.TLSRoute);
    const grants = new Map(cluster.ReferenceGrant);
    const { httpsPort } = this.#settings;
    for (const { listenerSet, route } of claimed.flatMap((one) =>
      impliedPassthrough(one, httpsPort, cluster.Service),
    )) {
      this.#add(listenerSets, this.#listenerSets, listenerSet);
      this.#add(tlsRoutes, this.#tlsRoutes, route);
    }
    for (const ofClass of groupBy(claimed, ({ className }) => className).values()) {
      const [first] = ofClass;
      if (!first) continue;
      this.#add(classes, this.#classes, impliedClass(first, this.#controllerName));
      const authorities = authoritiesOf(ofClass);
      const gateway = askingForCertificates(impliedGateway(first, this.#settings), authorities);
      for (const grant of authorityGrants(gateway, authorities)) this.#add(grants, this.#grants, grant);
      this.#add(gateways, this.#gateways, gateway);
      if (first.honoursNginx) this.#add(trafficPolicies, this.#trafficPolicies, impliedHeaders(gateway));
      this.#addNamespaces(ofClass, cluster, { listenerSets, routes, grants });
    }
    this.#memories.endGeneration();
    return {
      cluster: {
        ...cluster,
        GatewayClass: classes,
        Gateway: gateways,
        ListenerSet: listenerSets,
        HTTPRoute: routes,
        TricksterTrafficPolicy: trafficPolicies,
        TricksterCachePolicy: cachePolicies,
        BackendTLSPolicy: backendTls,
        TLSRoute: tlsRoutes,
        ReferenceGrant: grants,
      },
      ingresses: claimed,
    };
  }

  #claim(
    { Ingress, IngressClass, Service }: ClusterSnapshot,
    all: AskedObjects<ConfigMap>,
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
    const guarded = withClientCertificates(withAuthServices(claimed, Service));
    return withServerSnippets(withOtherNames(withCanaries(withErrorServices(guarded, Service))));
  }

  #addNamespaces(
    ofClass: readonly Claimed[],
    { Service }: ClusterSnapshot,
    into: {
      readonly listenerSets: Map<string, ListenerSet>;
      readonly routes: Map<string, HttpRoute>;
      readonly grants: Map<string, ReferenceGrant>;
    },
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
        this.#add(into.listenerSets, this.#listenerSets, listenerSet);
        this.#add(into.grants, this.#grants, grantForDefault(listenerSet, defaultCertificate));
      }
      for (const member of members)
        for (const route of routesOf(member, { ...hosts, certificates, unsecured, services: Service }))
          this.#add(into.routes, this.#routes, route);
    }
  }

  #add<T extends ClusterObject>(objects: Map<string, T>, memory: StableValues<T>, object?: T): void {
    if (!object) return;
    const { metadata } = object;
    const key = 'namespace' in metadata ? `${metadata.namespace}/${metadata.name}` : metadata.name;
    objects.set(key, memory.keep(key, object));
  }
}

type ClusterObject =
  | GatewayClass
  | Gateway
  | ListenerSet
  | HttpRoute
  | TricksterTrafficPolicy
  | TricksterCachePolicy
  | BackendTlsPolicy
  | TlsRoute
  | ReferenceGrant;

/** A class that is no object, as old manifests name it, is of ingress-nginx where its classes are served. */
function isOfNginx({ ingressClass }: IngressClaim, { controllers }: IngressSettings): boolean {
  return ingressClass ? ingressClass.spec.controller === NGINX_CONTROLLER : controllers.has(NGINX_CONTROLLER);
}

function agedOf({ key, ingress }: Claimed) {
  return { id: key, createdAt: createdAtOf(ingress) };
}
