import type { HttpRoute } from '../apis/gateway/index.js';
import { keyOf } from '../apis/meta.js';
import type { Memo } from '../graph/memory/memo.js';
import { toBackendRef } from './backend-reference.js';
import { type CertificatesByHost, hasCertificate, listenerNameOf } from './implied-listeners.js';
import { impliedRoutes, type RouteParts } from './implied-route.js';
import { wantsRegex } from './path-match.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './asked-objects.js';

/** Hosts that an Ingress names. */
export function namedHosts(served: readonly ServedIngress[]): ReadonlySet<string> {
  return new Set(served.flatMap(({ hosts }) => hosts.map(({ host }) => host)));
}

/** Hosts of which an Ingress takes everything: a default backend gets nothing of them. */
export function hostsWithRoot(served: readonly ServedIngress[]): ReadonlySet<string> {
  const rooted = served.flatMap(({ hosts }) =>
    hosts.filter(({ paths }) => paths.some(({ path, pathType }) => path === '/' && pathType !== 'Exact')),
  );
  return new Set(rooted.map(({ host }) => host));
}

/** Hosts of which one path is a regular expression: then all are, as they have one order. */
export function hostsWithRegex(served: readonly ServedIngress[]): ReadonlySet<string> {
  const withRegex = served.flatMap(({ hosts, traits }) =>
    hosts.filter(({ paths }) => paths.some(({ path }) => wantsRegex(path, traits.paths))),
  );
  return new Set(withRegex.map(({ host }) => host));
}

/** What an Ingress is in words of the Gateway API. */
export function routesOf(
  { ingress, className, hosts, traits }: ServedIngress,
  {
    certificates,
    unsecured,
    named,
    rooted,
    regexHosts,
    services,
  }: {
    readonly certificates: CertificatesByHost;
    /** Hosts that have the default certificate because nobody asks for one. */
    readonly unsecured: ReadonlySet<string>;
    readonly named: ReadonlySet<string>;
    readonly rooted: ReadonlySet<string>;
    readonly regexHosts: ReadonlySet<string>;
    readonly services: Services;
  },
  memory: Memo<readonly HttpRoute[]>,
): readonly HttpRoute[] {
  if (traits.canary) return [];
  const { defaultBackend } = ingress.spec;
  const { namespace } = ingress.metadata;
  // The default backend has every host, after everybody who names one.
  const all =
    defaultBackend && !hosts.some(({ host }) => host === '') ? [...hosts, { host: '', paths: [] }] : hosts;
  // Who names a host has it, so every host is what is left of them.
  const leftOver = all.some(({ host }) => host === '')
    ? [...certificates.keys()].filter((host) => host === '' || !named.has(host))
    : [];
  return all.flatMap((host, index) =>
    rememberedRoutes(memory, {
      ingress,
      className,
      traits,
      index,
      host,
      isSecure: host.host === '' ? leftOver.length > 0 : hasCertificate(host.host, certificates),
      hasDefault: unsecured.has(host.host),
      ...(host.host === '' && { listeners: leftOver.map(listenerNameOf) }),
      isRegexHost: regexHosts.has(host.host),
      ...(defaultBackend && !rooted.has(host.host) && { fallback: defaultBackend }),
      serviceOf: (name) => services.get(`${namespace}/${name}`),
    }),
  );
}

/** Of Services nothing counts but the numbers of their ports. */
function rememberedRoutes(memory: Memo<readonly HttpRoute[]>, parts: RouteParts): readonly HttpRoute[] {
  const { serviceOf, listeners, ...others } = parts;
  const inputs: unknown[] = [listeners?.join(), ...Object.values(others)];
  for (const backend of [
    parts.fallback,
    ...parts.host.paths.flatMap((path) => [path.backend, path.canary?.backend]),
  ])
    if (backend) inputs.push(toBackendRef(backend, serviceOf).port);
  return memory.get(`${keyOf(parts.ingress)}/${parts.index}`, inputs, () => impliedRoutes(parts));
}
