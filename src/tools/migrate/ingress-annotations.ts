/** Decides for each annotation of another controller whether the converted Ingress is served without it. */

import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import {
  AWS_ALB,
  controllerOfAnnotation,
  controllerOfClass,
  effectOfAnnotation,
  type IngressController,
  isNamedLikeNginxGuard,
  isOfUnrelatedTool,
  TRAEFIK,
} from '../../control-plane/apis/ingress/foreign-annotations.js';
import type { Ingress } from '../../control-plane/apis/ingress/ingress.js';
import {
  IGNORE_POLICIES,
  ignoredPoliciesOf,
} from '../../control-plane/graph/policies/foreign/foreign-targets.js';
import { unappliedAnnotations } from '../../control-plane/ingress/annotations/unapplied-annotations.js';
import {
  classNameOf,
  USUAL_CLASS,
  withMissingClasses,
} from '../../control-plane/ingress/migrate/classes-in-files.js';
import type { Finding } from '../../control-plane/ingress/migrate/finding.js';
import type { MigratedIngress } from '../../control-plane/ingress/migrate/migrate-ingresses.js';
import { NGINX_CONTROLLER } from '../../control-plane/ingress/settings.js';
import { groupBy } from '../../shared/util/collections/collections.js';

/** `native` is ingress-nginx or this gateway, which ignore the annotations of other controllers. */
export type IngressSource = IngressController | 'native' | 'unknown';

/** The annotations that the gateway reads itself, and those of certificate issuers. */
const READ =
  /^(?:trickstercache\.org|nginx\.ingress\.kubernetes\.io|(?:acme\.)?cert-manager\.io)\/|^kubernetes\.io\/ingress\.class$/;
const ALB_SCHEME = 'alb.ingress.kubernetes.io/scheme';

export function sourceOfClass(
  members: readonly MigratedIngress[],
  { IngressClass }: ClusterSnapshot,
  ownController: string,
): IngressSource {
  const controller = IngressClass.get(members[0]?.className ?? '')?.spec.controller;
  if (controller === NGINX_CONTROLLER || controller === ownController) return 'native';
  if (controller !== undefined) return controllerOfClass(controller) ?? 'unknown';
  return guessController(members.map(({ ingress }) => ingress)) ?? 'native';
}

/** Adds the missing IngressClasses. One counts as a class of ingress-nginx unless its Ingresses have no use for that. */
export function withForeignClasses(cluster: ClusterSnapshot): ClusterSnapshot {
  const byClass = groupBy(cluster.Ingress.values(), (ingress) => classNameOf(ingress) ?? USUAL_CLASS);
  return withMissingClasses(cluster, (name) => {
    const ingresses = byClass.get(name) ?? [];
    const needsNginx = keysOf(ingresses).some((key) => key.startsWith('nginx.ingress.'));
    return guessController(ingresses) && !needsNginx ? `${name}.invalid/controller` : NGINX_CONTROLLER;
  });
}

/** The name of a class tells its controller, or else the annotations of its Ingresses do. */
function guessController(ingresses: readonly Ingress[]): IngressController | undefined {
  const [name = ''] = ingresses.flatMap((ingress) => classNameOf(ingress) ?? []);
  if (/nginx|trickster/.test(name)) return undefined;
  return (
    controllerOfClass(name) ??
    keysOf(ingresses)
      .map(controllerOfAnnotation)
      .find((one) => one === TRAEFIK)
  );
}

function keysOf(ingresses: readonly Ingress[]): readonly string[] {
  return ingresses.flatMap(({ metadata }) => Object.keys(metadata.annotations ?? {}));
}

/** `converted` has the annotations that a converter has read. A finding that is `closed` must close all rules. */
export function assessAnnotations(
  { ingress, supportsNginx, isProtected }: MigratedIngress,
  source: IngressSource,
  converted: ReadonlySet<string>,
  services: ClusterSnapshot['Service'],
): readonly Finding[] {
  const own = unappliedAnnotations(ingress, supportsNginx).filter(
    ([key]) => !READ.test(key) && !converted.has(key) && !isOfUnrelatedTool(key),
  );
  if (source === 'native')
    return own
      .filter(([key, value]) => !isProtected && isGuard(key, value))
      .map(([key]) => closing(key, 'restricts access and is not converted'));
  const ignored = ignoredPoliciesOf(ingress);
  const ofServices = serviceNamesOf(ingress).flatMap((name) =>
    Object.entries(services.get(`${ingress.metadata.namespace}/${name}`)?.metadata.annotations ?? {})
      .filter(([key]) => controllerOfAnnotation(key) && !ignored.includes(key))
      .flatMap(([key, value]) => assess(key, value, source))
      .map((finding) => ({ ...finding, what: `${finding.what} of Service ${name}`, hasNoEvent: true })),
  );
  const isInternalByDefault =
    source === AWS_ALB &&
    !(ALB_SCHEME in (ingress.metadata.annotations ?? {})) &&
    !ignored.includes(ALB_SCHEME);
  return [
    ...own.flatMap(([key, value]) => assess(key, value, source)),
    ...ofServices,
    ...(isInternalByDefault
      ? [
          {
            ...closing(ALB_SCHEME, 'is not set, so the load balancer is internal by default'),
            hasNoEvent: true,
          },
        ]
      : []),
  ];
}

function isGuard(key: string, value: string): boolean {
  return effectOfAnnotation(key, value) === 'guard' || isNamedLikeNginxGuard(key, value);
}

function assess(key: string, value: string, source: IngressSource): readonly Finding[] {
  if (isGuard(key, value)) return [closing(key, 'restricts access and is not converted')];
  if (!controllerOfAnnotation(key) && source !== 'unknown') return [];
  switch (effectOfAnnotation(key, value)) {
    case 'irrelevant':
      return [];
    case 'setting':
      return [{ what: key, message: 'is not converted', effect: 'different', isOfMigration: true }];
    default:
      return [closing(key, 'is not converted, and may restrict access')];
  }
}

export function closing(key: string, reason: string): Finding {
  return {
    what: key,
    message: `${reason}. The rules respond with 500: add a policy and remove their first filter, or accept the difference with the annotation ${IGNORE_POLICIES}: ${key}`,
    effect: 'closed',
    isOfMigration: true,
    hasNoEvent: !controllerOfAnnotation(key),
  };
}

function serviceNamesOf({ spec }: Ingress): readonly string[] {
  const backends = (spec.rules ?? []).flatMap(({ http }) =>
    (http?.paths ?? []).map(({ backend }) => backend),
  );
  return [...new Set([...backends, spec.defaultBackend].flatMap((backend) => backend?.service?.name ?? []))];
}
