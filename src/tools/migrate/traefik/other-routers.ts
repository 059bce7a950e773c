/** Reads the routers that Traefik may serve beside the converted ones. An unknown matcher matches every request. */

import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import type { HttpRoute } from '../../../control-plane/apis/gateway/http-route.js';
import {
  controllerOfClass,
  effectOfAnnotation,
  TRAEFIK,
  TRAEFIK_PREFIX,
} from '../../../control-plane/apis/ingress/foreign-annotations.js';
import { classNameOf, type Ingress, serviceNamesOf } from '../../../control-plane/apis/ingress/ingress.js';
import { keyOf } from '../../../control-plane/apis/meta.js';
import { ignoredPoliciesOf } from '../../../control-plane/graph/policies/foreign/foreign-targets.js';
import { intersectHostnames } from '../../../control-plane/graph/references/hostname.js';
import type { Finding } from '../../../control-plane/ingress/migrate/finding.js';
import { textPrefixOf } from '../../../shared/formats/http/text-prefix.js';
import {
  type MatchAlternatives,
  type MatchCondition,
  parseTraefikMatch,
} from '../../../shared/formats/http/traefik-match.js';
import { isRecord, recordsOf } from '../../../shared/util/is-record.js';
import { escapeRegex } from '../../../shared/util/text/format-text.js';
import type { NamespacedObject, SourceObject, Workspace } from '../conversion.js';
import { closing } from '../ingress-annotations.js';
import { implementationOf } from '../source-gateway.js';
import { hostsOn, type Match } from './precedence.js';
import { qualifiedName } from './references.js';
import { priorityOf } from './route-matches.js';
import { defaultPriorityOf, listOf, MIDDLEWARES, readRouter, referenceTo } from './router-annotations.js';

export interface OtherRouter {
  readonly source: NamespacedObject;
  /** An empty list stands for the default entry points. */
  readonly entryPoints: readonly string[];
  readonly priority: number;
  /** The Middlewares and other settings that may restrict access. */
  readonly guards: readonly string[];
  readonly alternatives: MatchAlternatives;
}

export interface ConvertedPath {
  readonly ingress: Ingress;
  readonly host: string;
  readonly path: Match['path'];
  readonly priority: number;
}

/** These types of Middleware restrict nothing. */
const UNRESTRICTING = ['redirectScheme', 'compress', 'retry', 'stripPrefix', 'contentType', 'errors'];

export function otherRouters(objects: readonly SourceObject[], workspace: Workspace): readonly OtherRouter[] {
  const { cluster, sources } = workspace;
  const routers = objects.flatMap((one) => {
    const ingress = one.kind === 'Ingress' && cluster.Ingress.get(keyOf(one));
    const route = one.kind === 'HTTPRoute' && cluster.HTTPRoute.get(keyOf(one));
    if (ingress) return routersOfIngress(ingress, cluster);
    return route ? routersOfHttpRoute(route, workspace) : routersOfIngressRoute(one);
  });
  const byReference = Map.groupBy(sources, referenceTo);
  const mayRestrict = (reference: string): boolean =>
    byReference
      .get(reference)
      ?.some(({ spec }) => Object.keys(spec).some((type) => !UNRESTRICTING.includes(type))) ?? true;
  return routers.map((router) => ({ ...router, guards: router.guards.filter(mayRestrict) }));
}

/** Returns a finding for each router whose requests the rule takes. It closes a rule that lacks that router's restrictions. */
export function findLostRouters(rule: ConvertedPath, routers: readonly OtherRouter[]): readonly Finding[] {
  const middlewares = listOf(rule.ingress.metadata.annotations?.[MIDDLEWARES]);
  const ignored = ignoredPoliciesOf(rule.ingress);
  return routers
    .filter(({ priority, alternatives }) => priority >= rule.priority && mayMatch(alternatives, rule))
    .map(({ source, guards }) => ({ object: `${source.kind}/${keyOf(source)}`, guards }))
    .filter(({ object }) => !ignored.includes(object))
    .map(({ object, guards }) => {
      const message = `is not converted with this class, and this Ingress takes its requests on ${rule.host || 'every host'}`;
      return guards.every((guard) => middlewares.includes(guard))
        ? { what: object, message, effect: 'different', hasNoEvent: true }
        : closing(object, `${message}, without its restrictions`);
    });
}

function mayBeOfTraefik(ingress: Ingress, { IngressClass }: ClusterSnapshot): boolean {
  const name = classNameOf(ingress);
  if (name === undefined) return true;
  const controller = IngressClass.get(name)?.spec.controller;
  if (controller === undefined && MIDDLEWARES in (ingress.metadata.annotations ?? {})) return true;
  return controllerOfClass(controller ?? name) === TRAEFIK;
}

function routersOfIngress(ingress: Ingress, cluster: ClusterSnapshot): readonly OtherRouter[] {
  if (!mayBeOfTraefik(ingress, cluster)) return [];
  const { priority, hasOtherMatcher } = readRouter(ingress, []);
  const services = serviceNamesOf(ingress).flatMap(
    (name) => cluster.Service.get(`${ingress.metadata.namespace}/${name}`) ?? [],
  );
  const guards = [ingress, ...services]
    .flatMap(({ metadata }) => Object.entries(metadata.annotations ?? {}))
    .filter(([key, value]) => effectOfAnnotation(key, value) === 'guard')
    .flatMap(([key, value]) => (key === MIDDLEWARES ? listOf(value) : [key]));
  return (ingress.spec.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path, pathType }) => ({
      source: ingress,
      entryPoints: listOf(ingress.metadata.annotations?.[`${TRAEFIK_PREFIX}router.entrypoints`]),
      priority: priority ?? defaultPriorityOf(host, path, pathType === 'Exact'),
      guards,
      alternatives: [
        conditionsOf(host, hasOtherMatcher ? '/' : path, !hasOtherMatcher && pathType === 'Exact'),
      ],
    })),
  );
}

/** A regular expression is assumed to match every path, and a rule without Middlewares to be unrestricted. */
function routersOfHttpRoute(route: HttpRoute, workspace: Workspace): readonly OtherRouter[] {
  const { metadata, spec } = route;
  const listenerHosts = (spec.parentRefs ?? []).flatMap(({ namespace = metadata.namespace, name }) => {
    const gateway = workspace.cluster.Gateway.get(`${namespace}/${name}`);
    if (gateway && implementationOf(gateway, workspace) !== 'Traefik') return [];
    return gateway?.spec.listeners.map(({ hostname = '' }) => hostname) ?? '';
  });
  const hosts = [...new Set(listenerHosts.flatMap((hostname) => hostsOn(hostname, spec.hostnames ?? [])))];
  return spec.rules.flatMap(({ matches, filters = [] }, index) =>
    matches.map((match) => ({
      source: route,
      entryPoints: [],
      priority: priorityOf(match, hosts, spec.rules.length - index),
      guards: filters.flatMap(({ extensionRef: ref }) =>
        ref?.kind === 'Middleware' ? qualifiedName({ metadata: { ...metadata, name: ref.name } }) : [],
      ),
      alternatives: hosts.map((host) => {
        const { type, value } = match.path;
        const path = type === 'PathPrefix' ? value.replace(/(?<=.)\/$/, '') : type === 'Exact' ? value : '/';
        const [, ...ofPath] = conditionsOf('*', path, type === 'Exact');
        // Unlike Traefik's wildcard, that of the Gateway API covers several labels.
        const suffix = { ...EXACT_HOST, type: 'regex' as const, value: `${escapeRegex(host.slice(1))}$` };
        return host.startsWith('*.') ? [suffix, ...ofPath] : conditionsOf(host, path, type === 'Exact');
      }),
    })),
  );
}

const EXACT_HOST = { subject: 'host', type: 'exact', isNegated: false, title: '' } as const;

function conditionsOf(host: string, path: string, isExact: boolean): readonly MatchCondition[] {
  return [
    { ...EXACT_HOST, value: host || '*' },
    { ...EXACT_HOST, subject: 'path', type: isExact ? 'exact' : 'prefix', value: path || '/' },
  ];
}

function routersOfIngressRoute(source: SourceObject): readonly OtherRouter[] {
  const { routes, tls, parentRefs, entryPoints } = source.spec;
  // The dashboard's route uses the entry point `traefik`, and Ingresses by default do not.
  if (Array.isArray(entryPoints) && entryPoints.join() === 'traefik') return [];
  const ofAll = [
    ...(isRecord(tls) && tls['options'] !== undefined ? ['tls.options'] : []),
    ...(parentRefs === undefined ? [] : ['parentRefs']),
  ];
  return recordsOf(routes).map(({ match, priority, middlewares, services }) => {
    const text = typeof match === 'string' ? match : '';
    const references = [middlewares, ...recordsOf(services).map((one) => one['middlewares'])]
      .flatMap(recordsOf)
      .map(({ name, namespace = source.metadata.namespace }) => {
        const metadata = { name: String(name), namespace: String(namespace) };
        return metadata.name.includes('@') ? metadata.name : qualifiedName({ metadata });
      });
    const parsed = parseTraefikMatch(text);
    return {
      source,
      entryPoints: [],
      priority: typeof priority === 'number' && priority !== 0 ? priority : text.length,
      guards: [...ofAll, ...references],
      alternatives: 'problem' in parsed ? [[]] : parsed.alternatives,
    };
  });
}

function mayMatch(alternatives: MatchAlternatives, rule: ConvertedPath): boolean {
  const maySatisfy = ({ subject, type, value, isNegated }: MatchCondition): boolean => {
    // Braces may be a placeholder.
    if (isNegated || type === 'regex' || value.includes('{')) return true;
    if (subject === 'path') return sharesPath(value, type === 'exact', rule);
    return (
      subject !== 'host' ||
      value === '*' ||
      rule.host === '' ||
      intersectHostnames(value, rule.host) !== undefined
    );
  };
  return alternatives.some((conditions) => conditions.every(maySatisfy));
}

function sharesPath(other: string, isExact: boolean, { path: { type, value } }: ConvertedPath): boolean {
  const prefix =
    type === 'RegularExpression'
      ? textPrefixOf(value)
      : value.replace(/(?<=.)\/$/, type === 'Exact' ? '/' : '');
  // The two paths may be spelled with different escapes.
  if (prefix === undefined || prefix.includes('%')) return true;
  if (isExact ? prefix === other : prefix.startsWith(other)) return true;
  return type !== 'Exact' && other.startsWith(type === 'PathPrefix' ? prefix.replace(/\/?$/, '/') : prefix);
}
