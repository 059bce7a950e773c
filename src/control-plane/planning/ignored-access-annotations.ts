/**
 * Access annotations that are misspelled, or are not on an Ingress. ingress-nginx ignores them too, so the routes stay
 * open. They are looked for only when a report is requested, and cost a pass nothing.
 */
import { BoundedMap } from '../../shared/util/collections/bounded-map.js';
import type { ClusterSnapshot } from '../apis/cluster-snapshot.js';
import {
  controllerOfAnnotation,
  isSwitchedOff,
  OLD_NGINX_PREFIX,
} from '../apis/ingress/foreign-annotations.js';
import {
  isNear,
  REQUIRED_POLICIES,
  resemblesRequiredPolicies,
} from '../apis/ingress/required-policies-annotation.js';
import { INGRESS_PATHS, ingressPathsOf } from '../apis/ingress/origin-annotations.js';
import { classNameOf, type Ingress, serviceNamesOf } from '../apis/ingress/ingress.js';
import { keyOf, type KubernetesObject } from '../apis/meta.js';
import type { ObjectRef } from '../apis/object-ref.js';
import type { TricksterTrafficPolicy } from '../apis/policy/traffic/trickster-traffic-policy.js';
import { ignoredPoliciesOf } from '../graph/policies/foreign/foreign-targets.js';
import { selectedTargets } from '../graph/policies/selected-targets.js';
import type { ObjectProblem } from './planned-problems.js';
import type { StatusPlan } from './status-plan.js';

const NGINX_PREFIX = 'nginx.ingress.kubernetes.io/';
const OPEN = 'so the site is open to the clients that it should deny';

/** Each with its wrong names that are more than a typo, in lower case and without separators. */
const ACCESS_ANNOTATIONS: readonly (readonly [name: string, wrongNames?: RegExp])[] = [
  ['whitelist-source-range', /^(?:ip)?whitelist(?:s?$|source|ip|range|cidr)/],
  ['allowlist-source-range', /^(?:ip)?allow(?:list|ed)?(?:s?$|source|ip|range|cidr)/],
  ['denylist-source-range', /^(?:ip)?(?:deny|black|block)(?:list)?(?:s?$|source|ip|range|cidr)/],
  ['auth-type', /^(?:basicauth|authbasic)$/],
  ['auth-secret', /^(?:basicauthsecret|authsecretname)$/],
  ['auth-url', /^(?:external|forward|global)auth(?:url)?$/],
  ['auth-tls-secret', /^tlsauthsecret$/],
  ['auth-tls-match-cn'],
  ['enable-modsecurity', /^modsecurity(?:enabled?)?$/],
];

type Mistake = Pick<ObjectProblem, 'field' | 'cause' | 'fix'>;

/** Adds these mistakes to the problems of a pass. Each replaces the general warning about its annotation. */
export function withIgnoredAccessAnnotations(
  problems: readonly ObjectProblem[],
  statuses: StatusPlan,
  cluster: ClusterSnapshot,
): readonly ObjectProblem[] {
  const closed = new Set(
    problems
      .filter(({ id }) => id === 'IngressClosed' || id === 'PolicyNotApplied')
      .map(({ object }) => locationOf(object)),
  );
  const found = new Map<string, ObjectProblem>();
  for (const { object } of statuses)
    for (const mistake of closed.has(locationOf(object)) ? [] : mistakesOf(object, cluster))
      found.set(locationOf(object, mistake.field || mistake.cause), {
        id: 'InvalidAnnotation',
        effect: 'ignored',
        ...mistake,
        object,
        location: '',
      });
  const reworded = problems.map((problem) => {
    const key = locationOf(problem.object, problem.field);
    const mistake = found.get(key);
    found.delete(key);
    return mistake ? { ...problem, ...mistake, id: problem.id } : problem;
  });
  return [...reworded, ...found.values()];
}

function locationOf({ kind, namespace, name }: ObjectRef, field = ''): string {
  return `${kind}/${namespace}/${name} ${field}`;
}

function mistakesOf({ kind, namespace, name }: ObjectRef, cluster: ClusterSnapshot): readonly Mistake[] {
  const key = `${namespace}/${name}`;
  const ingress = kind === 'Ingress' ? cluster.Ingress.get(key) : undefined;
  if (ingress) return [...misspelled(ingress, cluster), ...misplaced(ingress, cluster)];
  const object = kind === 'Gateway' || kind.endsWith('Route') ? cluster[kind].get(key) : undefined;
  const mistakes = accessAnnotationsOf(object).flatMap(({ field, meant }) => {
    if (meant === REQUIRED_POLICIES) return unreadRequirement(kind, field);
    return {
      field,
      cause: `${field} applies only to an Ingress, ${OPEN}, unless a policy denies them`,
      fix: 'Replace the annotation with a TricksterTrafficPolicy.',
    };
  });
  return object && !ingressPathsOf(object.metadata) ? [...mistakes, MALFORMED_PATHS] : mistakes;
}

const PATHS_FIELD = `metadata.annotations["${INGRESS_PATHS}"]`;
const MALFORMED_PATHS: Mistake = {
  field: PATHS_FIELD,
  cause: `${PATHS_FIELD} is not the JSON that migrate writes, so the metrics of ingress-nginx may have other labels`,
  fix: 'Restore the value that migrate printed, or remove the annotation.',
};

/** An HTTPRoute or GRPCRoute reads the annotation, and fails closed if it is misspelled. */
function unreadRequirement(kind: string, field: string): readonly Mistake[] {
  if (kind === 'HTTPRoute' || kind === 'GRPCRoute') return [];
  const fix = 'Move the annotation to an HTTPRoute, GRPCRoute or Ingress.';
  return [{ field, cause: `${field} has no effect, so traffic is served while the policy is missing`, fix }];
}

function misspelled(ingress: Ingress, cluster: ClusterSnapshot): readonly Mistake[] {
  return accessAnnotationsOf(ingress)
    .filter(({ meant }) => !hasAnnotation(ingress, meant) && !hasPolicy(ingress, meant, cluster))
    .map(({ field, meant }) => ({
      field,
      cause: `${field} is not an annotation that the gateway applies, ${OPEN}`,
      fix: `Rename the annotation to ${meant}.${classHint(meant)}`,
    }));
}

function misplaced(ingress: Ingress, cluster: ClusterSnapshot): readonly Mistake[] {
  const { namespace, labels = {} } = ingress.metadata;
  const neighbors = [
    ...serviceNamesOf(ingress).map((name) => cluster.Service.get(`${namespace}/${name}`)),
    cluster.Namespace.get(namespace),
    cluster.IngressClass.get(classNameOf(ingress) ?? ''),
  ].filter((one) => one !== undefined);
  const places = [
    ...neighbors.map((one) => ({ place: `on ${one.kind} ${keyOf(one)}`, found: accessAnnotationsOf(one) })),
    {
      place: 'as a label',
      found: accessAnnotationsOf(ingress, labels).filter(({ key }) => key.includes('/')),
    },
  ];
  return places.flatMap(({ place, found }) =>
    found
      .filter(
        ({ key, meant }) =>
          !hasAnnotation(ingress, meant) &&
          !hasPolicy(ingress, meant, cluster) &&
          !ignoredPoliciesOf(ingress).includes(key),
      )
      .map(({ key, meant }) => ({
        field: '',
        cause: `${key} has no effect ${place}, ${OPEN}`,
        fix: `Move it to the annotations of the Ingress${key === meant ? '' : `, as ${meant}`}.${classHint(meant)}`,
      })),
  );
}

function classHint(key: string): string {
  return key === REQUIRED_POLICIES
    ? ''
    : ' Unless the class is one of ingress-nginx, also set kubernetes.ingress.nginx_annotations: true.';
}

/** Whether a policy on the Ingress replaces the annotation. */
function hasPolicy({ metadata }: Ingress, key: string, cluster: ClusterSnapshot): boolean {
  return [...cluster.TricksterTrafficPolicy.values()].some(
    (policy) =>
      policy.metadata.namespace === metadata.namespace &&
      hasPurposeOf(policy, key) &&
      [...(policy.spec.targetRefs ?? []), ...selectedTargets(policy, cluster)].some(
        ({ kind, name }) => kind === 'Ingress' && name === metadata.name,
      ),
  );
}

/** An address list does not replace a login, nor a deny list an allow list. */
function hasPurposeOf(
  { spec: { ipACL, authentication, waf } }: TricksterTrafficPolicy,
  key: string,
): boolean {
  if (key.endsWith('modsecurity')) return waf !== undefined;
  if (key.includes('auth-tls')) return authentication?.clientCertificate !== undefined;
  if (key.includes('auth-')) return authentication !== undefined;
  if (!ipACL || !key.endsWith('source-range')) return false;
  const otherwise = ipACL.default ?? ((ipACL.allow ?? ipACL.allowFrom) ? 'deny' : 'allow');
  return key.includes('denylist') || otherwise === 'deny';
}

/** The allow list has two names. */
function hasAnnotation({ metadata: { annotations = {} } }: Ingress, key: string): boolean {
  return ['/whitelist', '/allowlist'].some((list) =>
    Object.hasOwn(annotations, key.replace(/\/(?:white|allow)list/, list)),
  );
}

/** Leaves out what the owner has acknowledged, and values that would restrict nothing. */
function accessAnnotationsOf(
  object: KubernetesObject | undefined,
  entries = object?.metadata.annotations ?? {},
): readonly { readonly key: string; readonly field: string; readonly meant: string }[] {
  return Object.entries(entries).flatMap(([key, value]) => {
    const meant = knownKeys.get(key) ?? meantAnnotation(key);
    knownKeys.set(key, meant);
    if (meant === '' || ignoredPoliciesOf(object).includes(key)) return [];
    if (isSwitchedOff(meant.slice(meant.indexOf('/') + 1), value.trim())) return [];
    return { key, field: `metadata.annotations["${key}"]`, meant };
  });
}

/** Thousands of Ingresses repeat the same few keys. */
const knownKeys = new BoundedMap<string>(1_000);

/** Returns `''` for a key that resembles no access annotation. */
function meantAnnotation(key: string): string {
  if (resemblesRequiredPolicies(key)) return REQUIRED_POLICIES;
  // Annotations of other controllers have their own report, and their values may be invalid for ingress-nginx.
  // HAProxy shares the former prefix of ingress-nginx, so only a typo counts there.
  const hasOldPrefix = key.startsWith(OLD_NGINX_PREFIX);
  if (controllerOfAnnotation(key) && !hasOldPrefix) return '';
  const start = key.lastIndexOf(key.includes('/') ? '/' : '.') + 1;
  // Other tools have annotations such as `example.com/auth-url`.
  if (start > 0 && !/nginx|ingress|trickster/i.test(key.slice(0, start))) return '';
  if (/^authors?$/i.test(key.slice(start))) return '';
  const written = key.slice(start).toLowerCase().replace(/[-_.]/g, '');
  const [name] =
    ACCESS_ANNOTATIONS.find(
      ([one, wrongNames]) =>
        (!hasOldPrefix && wrongNames?.test(written) === true) || isNear(written, one.replaceAll('-', '')),
    ) ?? [];
  return name === undefined ? '' : NGINX_PREFIX + name;
}
