/**
 * Makes the paths of an Ingress fail closed if a GKE BackendConfig protects their backend with Identity-Aware
 * Proxy or Cloud Armor.
 */

import { BACKEND_CONFIG_ANNOTATIONS, backendConfigOf } from '../apis/backend-config.js';
import type { Service } from '../apis/core/service.js';
import type { ForeignPolicy } from '../apis/foreign-policy.js';
import { ingressOfRoute } from '../apis/ingress/implied-names.js';
import type { Ingress } from '../apis/ingress/ingress.js';
import { keyOf } from '../apis/meta.js';
import { ignoredPoliciesOf, ignoresPolicy } from '../graph/policies/foreign/foreign-targets.js';
import type { ImpliedObject } from './implied-objects.js';
import type { Services } from './tracked-objects.js';

/** Returns the BackendConfig that protects a Service port, unless the Ingress or the Service ignores it. */
export function guardingConfig(
  configs: readonly ForeignPolicy[],
  ingress: Ingress,
  service: Service | undefined,
  port: number | undefined,
): ForeignPolicy | undefined {
  const config = backendConfigOf(service, port, configs);
  const isIgnored =
    !config ||
    [ingress, service].some((object) => ignoresPolicy(object, config)) ||
    ignoredPoliciesOf(ingress).some((key) => BACKEND_CONFIG_ANNOTATIONS.includes(key));
  return isIgnored ? undefined : config;
}

/**
 * Returns a foreign policy for each rule whose backend a BackendConfig protects. That rule then fails closed.
 *
 * @example
 * // in:  Ingress web, whose backend's BackendConfig enables Identity-Aware Proxy
 * // out: that BackendConfig as a foreign policy, which targets the rule with that backend
 */
export function backendConfigPolicies(
  configs: readonly ForeignPolicy[],
  ingresses: readonly Ingress[],
  implied: Iterable<ImpliedObject>,
  services: Services,
): readonly ForeignPolicy[] {
  if (configs.length === 0) return [];
  const byKey = new Map(ingresses.map((ingress) => [keyOf(ingress), ingress]));
  return [...implied].flatMap((route) => {
    if (route.kind !== 'HTTPRoute') return [];
    const { namespace, name } = route.metadata;
    const ingress = byKey.get(`${namespace}/${ingressOfRoute(name)?.name ?? ''}`);
    if (!ingress) return [];
    return route.spec.rules.flatMap(({ backendRefs = [] }, ruleIndex) =>
      backendRefs
        .filter(({ kind }) => kind === 'Service')
        .flatMap(
          (ref) => guardingConfig(configs, ingress, services.get(`${namespace}/${ref.name}`), ref.port) ?? [],
        )
        .map((config) => ({ ...config, targetRefs: [{ kind: route.kind, name, ruleIndex }] })),
    );
  });
}
