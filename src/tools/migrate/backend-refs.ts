/** Converts and checks the `backendRefs` of a Gateway API route. */

import type { HttpBackendRef } from '../../control-plane/apis/gateway/http-route.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import { Conversion, ENVOY_GROUP, type Fields, type RuleLocation } from './conversion.js';
import { convertBackend } from './envoy-gateway/backend.js';
import { reportVariable, variablesIn } from './envoy-gateway/header-variables.js';
import { needsBackendTls } from './traefik/route-matches.js';

export function checkBackendTls(
  refs: readonly HttpBackendRef[],
  { route, path, conversion }: RuleLocation,
): void {
  for (const { kind, name, port, namespace = route.metadata.namespace } of refs)
    if (kind === 'Service' && needsBackendTls(conversion.workspace.cluster, { namespace, name, port }))
      conversion.close(
        route,
        `${path} would send plain HTTP to Service ${namespace}/${name}, for which Traefik uses TLS: add a BackendTLSPolicy`,
      );
}

interface ConvertedRef {
  readonly ref: Fields;
  /** The name of the converted backend, if Envoy Gateway uses it as a fallback. */
  readonly fallback?: string;
}

/** A Backend with `fallback` becomes a standby. */
export function convertBackendRefs(
  refs: readonly HttpBackendRef[],
  location: RuleLocation,
): readonly Fields[] {
  const { route, path, conversion } = location;
  const converted = refs.map((ref) => convertBackendRef(ref, refs, location));
  const standbys = converted.flatMap(({ fallback }) => fallback ?? []);
  const hasOthers = converted.some(({ ref, fallback }) => fallback === undefined && ref['weight'] !== 0);
  if (standbys.length === 0 || !hasOthers) return converted.map(({ ref }) => ref);
  const report = (message: string): void => {
    conversion.workspace.report(route, `${path} ${message}`);
  };
  if (route.kind === 'HTTPRoute' || route.kind === 'GRPCRoute') {
    conversion.addPolicy({ backends: { failover: { standbys } } });
    report('uses its fallback only when no other endpoint is usable, where Envoy Gateway begins below 72 %');
    if (standbys.length > 1) report('uses its fallbacks in order, where Envoy Gateway uses all of them');
  } else
    report(
      `does not use its fallback: list ${standbys.join(', ')} in backends.failover.standbys of a policy on its listener`,
    );
  return converted.map(({ ref, fallback }) => (fallback === undefined ? ref : { ...ref, weight: 0 }));
}

/** `all` are the references of the rule. */
function convertBackendRef(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  location: RuleLocation,
): ConvertedRef {
  const { route, path, conversion } = location;
  if (ref.kind === 'Service')
    conversion.require(route, ref.kind, {
      name: ref.name,
      namespace: ref.namespace ?? route.metadata.namespace,
    });
  // A policy cannot rewrite the requests of a single backendRef.
  for (const use of (ref.filters ?? []).flatMap(variablesIn)) reportVariable(use, location);
  const converted = replacementOf(ref, all, location);
  if (typeof converted !== 'string') return converted;
  conversion.workspace.reportClosed(route, `${path}: backend ${ref.kind} ${ref.name} ${converted}`);
  return { ref };
}

/** Returns the problem if there is none. */
function replacementOf(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  location: RuleLocation,
): ConvertedRef | string {
  if (ref.filters?.some(({ type }) => type === 'ExtensionRef') === true)
    return 'has an ExtensionRef filter, which is not converted';
  if (ref.group === ENVOY_GROUP) return replaceEnvoyBackend(ref, all, location);
  return ref.kind === 'TraefikService' ? 'is not converted' : { ref };
}

function replaceEnvoyBackend(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  { route, conversion }: RuleLocation,
): ConvertedRef | string {
  const { workspace } = conversion;
  const routeNamespace = route.metadata.namespace;
  const target = { ...ref, namespace: ref.namespace ?? routeNamespace };
  if (!workspace.permits(route, target)) return 'needs a ReferenceGrant, and the input has none';
  // Only the requests for this backend fail if it has no equivalent.
  const converted = convertBackend(
    target,
    new Conversion(workspace, conversion.target.namespace, conversion.target.routeKind),
  );
  if (!converted) return 'is not converted, or not in the input';
  const { group, kind, name, namespace, port } = converted;
  if (kind !== 'Service' && namespace !== routeNamespace)
    return "becomes an XBackend, which must be in the route's namespace";
  if (converted.needsHttp2 === true && route.kind === 'HTTPRoute') {
    if (all.length > 1) return 'is converted with h2c only if it is the only one of its rule';
    conversion.addPolicy({ backends: { protocol: 'http2' } });
  }
  workspace.grant(
    route,
    { group: GATEWAY_GROUP, kind: route.kind, namespace: routeNamespace },
    { namespace, name },
  );
  return {
    ref: { ...ref, group, kind, name, namespace: namespace === routeNamespace ? undefined : namespace, port },
    ...(converted.isFallback === true && ref.weight !== 0 && { fallback: name }),
  };
}
