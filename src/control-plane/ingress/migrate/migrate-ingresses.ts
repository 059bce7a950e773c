/**
 * Converts Ingresses to Gateway API objects that can be applied. These are the implied objects that already serve the
 * Ingresses, under valid names.
 *
 * @example
 * // in:  Ingress shop/web with a rule for a.test and limit-rps
 * // out: a Gateway, HTTPRoute shop/web, and a TricksterTrafficPolicy that targets that route
 */
import { chunksOf } from '../../../shared/util/collections/collections.js';
import { isRecord } from '../../../shared/util/is-record.js';
import { escapeRegex } from '../../../shared/util/text/format-text.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { HttpPathMatch, HttpRoute, HttpRouteRule, ListenerSet } from '../../apis/gateway/index.js';
import { ingressOfRoute, type WithLocation } from '../../apis/ingress/implied-names.js';
import { originAnnotations } from '../../apis/ingress/origin-annotations.js';
import type { Ingress } from '../../apis/ingress/index.js';
import { type Kind, KINDS } from '../../apis/kinds.js';
import { keyOf, type KubernetesObject } from '../../apis/meta.js';
import { selectedTargets } from '../../graph/policies/selected-targets.js';
import type { PlannedEvent } from '../../planning/events.js';
import type { SnippetSupport } from '../../snippets/vocabulary.js';
import type { ClaimedIngress } from '../claimed-ingresses.js';
import { type ExpanderOptions, IngressExpander } from '../expand-ingresses.js';
import { certificatesOf, hostsWithout } from '../implied-listeners.js';
import type { ImpliedObject } from '../implied-objects.js';
import type { ServedIngress } from '../served-ingress.js';
import type { IngressSettings } from '../settings.js';
import { assessIngress } from './assess-ingress.js';
import { withMissingClasses } from './classes-in-files.js';
import { findDifferences } from './differences/find-differences.js';
import type { Finding } from './finding.js';
import { GuardedPassthrough } from './guarded-passthrough.js';
import { MissingAuthorities } from './missing-authorities.js';
import { withPlainCors } from './plain-cors.js';
import { type Destination, PlainNames } from './plain-names.js';
import { atParts, joinHosts, partListeners } from './within-bounds.js';

/** An HTTPRoute allows fewer characters in an exact or prefix path than an Ingress does. */
const REFUSED = /[^-\w/.~!$&'()*+,;=:@%]|%(?![\da-f]{2})|%2f|\/\//i;

/** Replaces each path that the API server would refuse by an equivalent regular expression. */
function withPlainPaths(route: HttpRoute): HttpRoute {
  const rules = route.spec.rules.map((rule) => ({
    ...rule,
    matches: rule.matches.map((match) => ({ ...match, path: toPlainPath(match.path) })),
  }));
  return { ...route, spec: { ...route.spec, rules } };
}

function toPlainPath(path: HttpPathMatch): HttpPathMatch {
  const { type, value } = path;
  if (type === 'RegularExpression' || !REFUSED.test(value)) return path;
  const literal = escapeRegex(value);
  return {
    type: 'RegularExpression',
    value: type === 'Exact' ? literal : `${literal.replace(/\/$/, '')}(/.*)?`,
  };
}

type LocatedRule = HttpRouteRule & WithLocation;

/** A route's hostnames imply the label `host`, which would keep equal rules from being merged. */
function withoutHostLabels(route: HttpRoute): HttpRoute {
  const rules = route.spec.rules.map((rule: LocatedRule) =>
    rule.location ? { ...rule, location: { ...rule.location, host: '' } } : rule,
  );
  return { ...route, spec: { ...route.spec, rules } };
}

function withoutLocations(route: HttpRoute): HttpRoute {
  const rules = route.spec.rules.map(({ location: _location, ...rule }: LocatedRule) => rule);
  return { ...route, spec: { ...route.spec, rules } };
}

const PREFIX = 'cert-manager.io/';

/**
 * The cert-manager annotations of the Ingresses, so that it renews the certificates of the ListenerSet. If they
 * differ, the first Ingress by name wins.
 */
function issuersFor(
  { metadata }: ListenerSet,
  ingresses: readonly ServedIngress[],
): { readonly annotations?: Readonly<Record<string, string>> } {
  const input = ingresses
    .filter(
      ({ ingress }) => ingress.metadata.namespace === metadata.namespace && ingress.spec.tls !== undefined,
    )
    .map(({ ingress }) =>
      Object.entries(ingress.metadata.annotations ?? {}).filter(([name]) => name.startsWith(PREFIX)),
    )
    .find((annotations) => annotations.length > 0);
  return input ? { annotations: Object.fromEntries(input) } : {};
}

export interface Migration {
  /** The objects, in the order in which to apply them. */
  readonly objects: readonly PlainObject[];
  /** The converted Ingresses, with their findings. */
  readonly served: readonly MigratedIngress[];
  /** The Ingresses of other controllers. */
  readonly others: readonly Ingress[];
  /**
   * Hosts that lose HTTPS: they have only the self-signed fallback certificate, which no listener can refer
   * to.
   */
  readonly hostsLosingHttps: readonly string[];
  /** Problems with the ConfigMaps of ingress-nginx. */
  readonly events: readonly PlannedEvent[];
}

export interface MigratedIngress {
  readonly ingress: Ingress;
  readonly className: string;
  readonly supportsNginx: boolean;
  readonly wasServedByNginx: boolean;
  /** Whether its own annotations require authentication or restrict addresses. */
  readonly isProtected: boolean;
  /** The HTTPRoutes in `Migration.objects` that replace the Ingress. */
  readonly routes: readonly PlainObject[];
  readonly findings: readonly Finding[];
  /** The differences from ingress-nginx that the unconverted Ingress has, and that no Event reports. */
  readonly differences: readonly Finding[];
}

export interface PlainObject extends KubernetesObject {
  readonly spec: unknown;
}

type PrintedObject = Exclude<ImpliedObject, { kind: 'Secret' }>;

export interface MigrationSettings
  extends Destination, SnippetSupport, Pick<ExpanderOptions, 'certificateNames'> {
  readonly ingress: IngressSettings;
  readonly controllerName: string;
  readonly allowsExternalNames: boolean;
  readonly hasFallbackCertificate: boolean;
  /** Whether the input has all Secrets, so that an absent one does not exist. */
  readonly knowsSecrets: boolean;
}

/** The limit of the API for `targetRefs`. */
const MAX_TARGETS = 16;

/** Objects of these kinds get no labels, because they come from several Ingresses whose labels differ. */
const SHARED: readonly string[] = ['Gateway', 'ListenerSet'];

const FIRST: readonly Kind[] = ['Gateway', 'ListenerSet', 'HTTPRoute'];

export function migrateIngresses(input: ClusterSnapshot, settings: MigrationSettings): Migration {
  const ingress = { ...settings.ingress, isConverting: true, namesLocations: true };
  const expander = new IngressExpander(ingress, { ...settings, ignoresState: true });
  const { implied: all, ingresses, events } = expander.expand(withMissingClasses(input));
  // The content of a Secret is never printed.
  const printable = all.filter((one) => one.kind !== 'Secret');
  const passthrough = new GuardedPassthrough(printable, ingresses, input);
  const implied = printable.filter((one) => !passthrough.omits(one));
  const names = new PlainNames(settings, namesIn(input));
  const authorities = new MissingAuthorities(input.Secret, settings.knowsSecrets);
  const differences = findDifferences(ingresses, input, settings);
  const toPlain = (object: PrintedObject): PlainObject => ({
    apiVersion: object.apiVersion,
    kind: object.kind,
    metadata: {
      name: names.give(object),
      namespace: names.namespaceOf(object.metadata),
      ...(!SHARED.includes(object.kind) && labelsOf(object)),
      ...(object.kind === 'ListenerSet' && issuersFor(object, ingresses)),
    },
    spec: names.rename(object.spec),
  });
  const listenerSets = new Map(
    implied.filter((one) => one.kind === 'ListenerSet').map((set) => [keyOf(set), partListeners(set)]),
  );
  // Other Ingresses have series only with `nginx_metrics`.
  const monitored = new Set(
    ingresses
      .filter((one) => one.wasServedByNginx || settings.ingress.namesLocations === true)
      .map((one) => keyOf(one.ingress)),
  );
  const routes = new Map<string, PlainObject[]>();
  for (const route of joinHosts(
    implied
      .filter((one) => one.kind === 'HTTPRoute')
      .map((one) => withoutHostLabels(withPlainPaths(withPlainCors(atParts(one, listenerSets))))),
  )) {
    const key = `${route.metadata.namespace}/${ingressOfRoute(route.metadata.name)?.name ?? ''}`;
    const annotations = monitored.has(key) ? originAnnotations(route.spec.rules) : undefined;
    const plain = toPlain(withoutLocations(route));
    routes.set(key, [
      ...(routes.get(key) ?? []),
      { ...plain, metadata: { ...plain.metadata, ...(annotations && { annotations }) } },
    ]);
  }
  const others = KINDS.filter(({ kind }) => !FIRST.includes(kind) && kind !== 'GatewayClass').flatMap(
    ({ kind }) => implied.filter((one) => one.kind === kind),
  );
  const usesFallback = ingress.defaultCertificate === undefined && settings.hasFallbackCertificate;
  return {
    objects: [
      ...implied
        .filter((one) => one.kind === 'Gateway')
        .map((gateway) => toPlain(authorities.without(gateway))),
      ...[...listenerSets.values()].flat().map(toPlain),
      ...[...routes.values()].flat(),
      ...others.flatMap((object) => retarget(object, routes)).map(toPlain),
    ],
    served: ingresses.map((served) => ({
      ...factsOf(served),
      differences: differences.get(served) ?? [],
      routes: routes.get(keyOf(served.ingress)) ?? [],
      findings: [
        ...assessIngress(served, input.Service, settings.allowsExternalNames),
        ...authorities.assess(served),
        ...passthrough.assess(served),
        ...lostPolicies(served.ingress, routes.get(keyOf(served.ingress)) ?? [], input),
      ],
    })),
    others: notServed(input, ingresses),
    hostsLosingHttps: usesFallback ? hostsOnFallback(ingresses) : [],
    events,
  };
}

function factsOf({ ingress, className, supportsNginx, wasServedByNginx, features }: ClaimedIngress) {
  const { traffic } = features;
  const isProtected = (traffic?.authentication ?? traffic?.ipACL?.allow) !== undefined;
  return { ingress, className, supportsNginx, wasServedByNginx, isProtected };
}

/** Makes a policy for an Ingress target the routes that replace it. */
function retarget(
  policy: PrintedObject,
  routes: ReadonlyMap<string, readonly PlainObject[]>,
): readonly PrintedObject[] {
  if (!('targetRefs' in policy.spec)) return [policy];
  const { namespace = '' } = policy.metadata as KubernetesObject['metadata'];
  const targets = (policy.spec.targetRefs ?? []).flatMap((target): readonly object[] =>
    target.kind === 'Ingress'
      ? (routes.get(`${namespace}/${target.name}`) ?? []).map(({ metadata }) => ({
          group: 'gateway.networking.k8s.io',
          kind: 'HTTPRoute',
          name: metadata.name,
        }))
      : [target],
  );
  return chunksOf(targets, MAX_TARGETS).map(
    (targetRefs) =>
      ({
        ...policy,
        spec: { ...withoutClosedBy(policy.spec), ...sharingOf(policy), targetRefs },
      }) as PrintedObject,
  );
}

/** A printed policy does not show that it comes from `proxy_cache`, so it names nginx's rule for cookies. */
function sharingOf(policy: PrintedObject): object {
  if (!('hasNginxCache' in policy && 'bypass' in policy.spec)) return {};
  return { bypass: { ...policy.spec.bypass, requestCookies: 'Allow' } };
}

/** Removes `closedBy`, a field that only implied policies may have. */
function withoutClosedBy(spec: object): object {
  if (!('ipACL' in spec) || !isRecord(spec.ipACL)) return spec;
  return {
    ...spec,
    ipACL: Object.fromEntries(Object.entries(spec.ipACL).filter(([name]) => name !== 'closedBy')),
  };
}

function hostsOnFallback(ingresses: readonly ClaimedIngress[]): readonly string[] {
  const byNamespace = Map.groupBy(
    ingresses.filter(({ supportsNginx }) => supportsNginx),
    ({ ingress }) => ingress.metadata.namespace,
  );
  const hosts = [...byNamespace.values()].flatMap((members) => [
    ...hostsWithout(certificatesOf(members), members),
  ]);
  return [...new Set(hosts.map((host) => host || '*'))].sort();
}

function labelsOf({ metadata: { labels } }: ImpliedObject): Pick<KubernetesObject['metadata'], 'labels'> {
  return labels && isRecord(labels) ? { labels } : {};
}

function* namesIn(cluster: ClusterSnapshot): Iterable<string> {
  for (const { kind } of KINDS) for (const key of cluster[kind].keys()) yield `${kind}/${key}`;
}

function notServed({ Ingress }: ClusterSnapshot, served: readonly ServedIngress[]): readonly Ingress[] {
  const known = new Set(served.map(({ ingress }) => ingress));
  return [...Ingress.values()].filter((ingress) => !known.has(ingress));
}

/** Users' policies that target an Ingress must also name the routes that replace it. */
export function lostPolicies(
  { metadata: { namespace, name } }: Ingress,
  routes: readonly KubernetesObject[],
  cluster: ClusterSnapshot,
): readonly Finding[] {
  const { TricksterCachePolicy, TricksterTrafficPolicy } = cluster;
  const policies = [...TricksterCachePolicy.values(), ...TricksterTrafficPolicy.values()];
  return policies
    .filter(
      ({ metadata, spec }) =>
        metadata.namespace === namespace &&
        [...(spec.targetRefs ?? []), ...selectedTargets({ metadata, spec }, cluster)].some(
          (target) => target.kind === 'Ingress' && target.name === name,
        ),
    )
    .map((policy) => ({
      what: `${policy.kind} ${policy.metadata.name}`,
      message: `targets this Ingress: add to its spec.targetRefs ${routes.map((route) => `{ kind: HTTPRoute, name: ${route.metadata.name} }`).join(', ')}`,
      effect: 'different',
      isOfMigration: true,
    }));
}
