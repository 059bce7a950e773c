/** Converts and checks the `backendRefs` of a Gateway API route. */

import type { HttpBackendRef } from '../../control-plane/apis/gateway/http-route.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import { Conversion, ENVOY_GROUP, type Fields, type RuleLocation } from './conversion.js';
import { convertBackend } from './envoy-gateway/backend.js';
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

/** `all` are the references of the rule. */
export function convertBackendRef(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  location: RuleLocation,
): Fields {
  const { route, path, conversion } = location;
  if (ref.kind === 'Service')
    conversion.require(route, ref.kind, {
      name: ref.name,
      namespace: ref.namespace ?? route.metadata.namespace,
    });
  const converted = replacementOf(ref, all, location);
  if (typeof converted !== 'string') return converted;
  conversion.workspace.reportClosed(route, `${path}: backend ${ref.kind} ${ref.name} ${converted}`);
  return ref;
}

/** Returns the problem if there is none. */
function replacementOf(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  location: RuleLocation,
): Fields | string {
  if (ref.filters?.some(({ type }) => type === 'ExtensionRef') === true)
    return 'has an ExtensionRef filter, which is not converted';
  if (ref.group === ENVOY_GROUP) return replaceEnvoyBackend(ref, all, location);
  return ref.kind === 'TraefikService' ? 'is not converted' : ref;
}

function replaceEnvoyBackend(
  ref: HttpBackendRef,
  all: readonly HttpBackendRef[],
  { route, conversion }: RuleLocation,
): Fields | string {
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
  return { ...ref, group, kind, name, namespace: namespace === routeNamespace ? undefined : namespace, port };
}
