/**
 * The routers that Traefik may serve beside the Ingresses of one class: IngressRoutes, and Ingresses without a class or with
 * another class of Traefik. Only Traefik's internal entry point is told apart, and an unknown matcher matches every request.
 */

import type { ClusterSnapshot } from '../../../control-plane/apis/cluster-snapshot.js';
import {
  controllerOfClass,
  effectOfAnnotation,
  TRAEFIK,
} from '../../../control-plane/apis/ingress/foreign-annotations.js';
import { classNameOf, type Ingress, serviceNamesOf } from '../../../control-plane/apis/ingress/ingress.js';
import { keyOf } from '../../../control-plane/apis/meta.js';
import { ignoredPoliciesOf } from '../../../control-plane/graph/policies/foreign/foreign-targets.js';
import { intersectHostnames } from '../../../control-plane/graph/references/hostname.js';
import type { Finding } from '../../../control-plane/ingress/migrate/finding.js';
import { textPrefixOf } from '../../../shared/formats/http/text-prefix.js';
import { isRecord, recordsOf } from '../../../shared/util/is-record.js';
import type { SourceObject } from '../conversion.js';
import { closing } from '../ingress-annotations.js';
import type { Match } from './precedence.js';
import { defaultPriorityOf, listOf, MIDDLEWARES, readRouter, referenceTo } from './router-annotations.js';

export interface OtherRouter {
  /** As `Kind/namespace/name`. */
  readonly object: string;
  readonly priority: number;
  /** The Middlewares and other settings that may restrict access. */
  readonly guards: readonly string[];
  readonly mayMatch: (rule: ConvertedPath) => boolean;
}

export interface ConvertedPath {
  readonly ingress: Ingress;
  readonly host: string;
  readonly path: Match['path'];
  readonly priority: number;
}

/** The Middlewares that are known to restrict nothing. */
const UNRESTRICTING = new Set([
  'redirectScheme',
  'compress',
  'retry',
  'stripPrefix',
  'contentType',
  'errors',
]);

/** `converted` has the `namespace/name` of the Ingresses of the class. */
export function otherRouters(
  cluster: ClusterSnapshot,
  sources: readonly SourceObject[],
  converted: ReadonlySet<string>,
): readonly OtherRouter[] {
  const mayRestrict = (reference: string): boolean => {
    const found = sources.filter((source) => referenceTo(source) === reference);
    return (
      found.length === 0 ||
      found.some(({ spec }) => Object.keys(spec).some((type) => !UNRESTRICTING.has(type)))
    );
  };
  return [
    ...[...cluster.Ingress.values()]
      .filter((ingress) => !converted.has(keyOf(ingress)) && mayBeOfTraefik(ingress, cluster))
      .flatMap((ingress) => routersOfIngress(ingress, cluster)),
    ...sources.filter(({ kind }) => kind === 'IngressRoute').flatMap(routersOfIngressRoute),
  ].map((router) => ({ ...router, guards: router.guards.filter(mayRestrict) }));
}

/** A finding for each router that has had requests of the rule. It is `closed` if the rule lacks a restriction of that router. */
export function findLostRouters(rule: ConvertedPath, routers: readonly OtherRouter[]): readonly Finding[] {
  const own = listOf(rule.ingress.metadata.annotations?.[MIDDLEWARES]);
  const ignored = ignoredPoliciesOf(rule.ingress);
  return routers
    .filter(
      ({ object, priority, mayMatch }) =>
        priority >= rule.priority && !ignored.includes(object) && mayMatch(rule),
    )
    .map(({ object, guards }) => {
      const message = `is not converted with this class, and this Ingress takes its requests on ${rule.host || 'every host'}`;
      return guards.every((guard) => own.includes(guard))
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

function routersOfIngress(ingress: Ingress, { Service }: ClusterSnapshot): readonly OtherRouter[] {
  const { priority, hasOtherMatcher } = readRouter(ingress, []);
  const services = serviceNamesOf(ingress).flatMap(
    (name) => Service.get(`${ingress.metadata.namespace}/${name}`) ?? [],
  );
  const guards = [ingress, ...services]
    .flatMap(({ metadata }) => Object.entries(metadata.annotations ?? {}))
    .filter(([key, value]) => effectOfAnnotation(key, value) === 'guard')
    .flatMap(([key, value]) => (key === MIDDLEWARES ? listOf(value) : [key]));
  return (ingress.spec.rules ?? []).flatMap(({ host = '', http }) =>
    (http?.paths ?? []).map(({ path, pathType }) => ({
      object: `Ingress/${keyOf(ingress)}`,
      priority: priority ?? defaultPriorityOf(host, path, pathType === 'Exact'),
      guards,
      mayMatch: (rule: ConvertedPath) =>
        sharesHost(host, rule) && (hasOtherMatcher || sharesPath(path, pathType === 'Exact', rule)),
    })),
  );
}

function routersOfIngressRoute(source: SourceObject): readonly OtherRouter[] {
  const { routes, tls, parentRefs, entryPoints } = source.spec;
  // The dashboard's route uses it, and Ingresses by default do not.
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
        return metadata.name.includes('@')
          ? metadata.name
          : (referenceTo({ ...source, kind: 'Middleware', metadata }) ?? '');
      });
    return {
      object: `IngressRoute/${keyOf(source)}`,
      priority: typeof priority === 'number' && priority !== 0 ? priority : text.length,
      guards: [...ofAll, ...references],
      mayMatch: (rule) => mayMatchRule(text, rule),
    };
  });
}

const MATCHER = /(!\s*)?\b(\w+)\(((?:`[^`]*`|"[^"]*"|[\s,])*)\)/g;
const GROUP = /\(([^()]*)\)/;
/** Stands for a matcher that no request of the rule satisfies. */
const NEVER = '#';

/** Evaluates an expression such as ``Host(`a.test`) && PathPrefix(`/admin`)``. */
function mayMatchRule(expression: string, rule: ConvertedPath): boolean {
  let rest = expression.replace(MATCHER, (_, negation: string | undefined, name: string, list: string) => {
    const values = (list.match(/`[^`]*`|"[^"]*"/g) ?? []).map((value) => value.slice(1, -1));
    return negation !== undefined || values.some((value) => maySatisfy(name, value, rule)) ? '' : NEVER;
  });
  if (/[^\s()&|#]/.test(rest)) return true;
  const holds = (flat: string): boolean => flat.split('||').some((all) => !all.includes(NEVER));
  while (GROUP.test(rest)) rest = rest.replace(GROUP, (_, flat: string) => (holds(flat) ? '' : NEVER));
  return holds(rest);
}

function maySatisfy(matcher: string, value: string, rule: ConvertedPath): boolean {
  // Traefik 2 has patterns in braces.
  if (value.includes('{')) return true;
  if (matcher === 'Host') return sharesHost(value.toLowerCase(), rule);
  return matcher === 'Path' || matcher === 'PathPrefix' ? sharesPath(value, matcher === 'Path', rule) : true;
}

function sharesHost(host: string, rule: ConvertedPath): boolean {
  return host === '' || rule.host === '' || intersectHostnames(host, rule.host) !== undefined;
}

function sharesPath(other: string, isExact: boolean, { path: { type, value } }: ConvertedPath): boolean {
  const own =
    type === 'RegularExpression'
      ? textPrefixOf(value)
      : value.replace(/(?<=.)\/$/, type === 'Exact' ? '/' : '');
  // The two may be spelled with different escapes.
  if (own === undefined || own.includes('%')) return true;
  if (isExact ? own === other : own.startsWith(other)) return true;
  return type !== 'Exact' && other.startsWith(type === 'PathPrefix' ? own.replace(/\/?$/, '/') : own);
}
