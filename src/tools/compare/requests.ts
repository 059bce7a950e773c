/** The requests of `compare`: derived from Ingresses and HTTPRoutes, or read from a list. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import type { ObjectsByKind } from '../../control-plane/apis/objects.js';
import type { PathMatch } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { OperatorError } from '../../shared/util/errors.js';
import { pathProbes } from '../diff/probes.js';

export interface ProbeRequest {
  readonly method: 'GET' | 'OPTIONS';
  readonly url: URL;
}

type HostPaths = readonly [hostname: string, paths: readonly PathMatch[]];

/**
 * For each host and scheme: a GET for each class of paths and each sample of a pattern, and one CORS preflight. The translation adds what annotations
 * imply, such as aliases. The objects add the routes that the translation rejects or leaves to another controller.
 */
export function deriveRequests(
  cluster: ClusterSnapshot,
  configuration: ProxyConfiguration,
): readonly ProbeRequest[] {
  const all = [...translatedPaths(configuration), ...ingressPaths(cluster), ...routePaths(cluster)];
  const byHost = Map.groupBy(all, ([hostname]) => hostname.replace('*', 'other') || 'other.invalid');
  return [...byHost].flatMap(([host, entries]) =>
    requestsFor(
      host,
      entries.flatMap(([, paths]) => paths),
    ),
  );
}

function requestsFor(host: string, matches: readonly PathMatch[]): readonly ProbeRequest[] {
  const probes = pathProbes(matches.map((path) => ({ path, headers: [], queryParams: [] })));
  const preflighted = probes.find(({ label }) => label !== '/' && label !== '/*')?.path ?? '/';
  const origins = [`https://${host}`, `http://${host}`].filter((origin) => URL.canParse(origin));
  return origins.flatMap((origin): readonly ProbeRequest[] => {
    const at = (pathname: string): URL => Object.assign(new URL(origin), { pathname });
    return [
      ...probes.map(({ path }) => ({ method: 'GET' as const, url: at(path) })),
      { method: 'OPTIONS', url: at(preflighted) },
    ];
  });
}

function* translatedPaths({ virtualHosts, routes }: ProxyConfiguration): Generator<HostPaths> {
  const byKey = new Map(Array.from(routes, (route) => [route.key, route]));
  for (const host of virtualHosts) {
    const rules = host.routes.flatMap((key) =>
      key.startsWith('GRPCRoute/') ? [] : (byKey.get(key)?.rules ?? []),
    );
    if (rules.length > 0)
      yield [host.hostname, rules.flatMap(({ matches }) => matches.map(({ path }) => path))];
  }
}

function* ingressPaths({ Ingress }: ClusterSnapshot): Generator<HostPaths> {
  for (const { spec } of Ingress.values()) {
    if (spec.defaultBackend) yield ['', []];
    for (const { host = '', http } of spec.rules ?? []) {
      // Each controller has its own way to enable regular expressions, so the text of the path decides.
      const paths = (http?.paths ?? []).map(({ path, pathType }) =>
        pathMatch(/[(*$[|?+\\]/.test(path) ? 'RegularExpression' : pathType, path),
      );
      yield [host, paths];
    }
  }
}

function* routePaths(cluster: ClusterSnapshot): Generator<HostPaths> {
  for (const route of cluster.HTTPRoute.values()) {
    const paths = route.spec.rules.flatMap(({ matches }) =>
      matches.map(({ path }) => pathMatch(path.type, path.value)),
    );
    for (const hostname of hostnamesOf(route, cluster)) yield [hostname, paths];
  }
}

/** A route without hostnames inherits those of its listeners, and a listener can narrow a route's wildcard. */
function hostnamesOf(
  { metadata, spec }: ObjectsByKind['HTTPRoute'],
  cluster: ClusterSnapshot,
): readonly string[] {
  const inherited = (spec.parentRefs ?? []).flatMap(
    ({ kind, namespace = metadata.namespace, name, sectionName }) => {
      const parent = (kind === 'ListenerSet' ? cluster.ListenerSet : cluster.Gateway).get(
        `${namespace}/${name}`,
      );
      return (parent?.spec.listeners ?? [])
        .filter(
          (listener) =>
            listener.protocol.startsWith('HTTP') && listener.name === (sectionName ?? listener.name),
        )
        .map(({ hostname = '' }) => hostname);
    },
  );
  const { hostnames = [] } = spec;
  if (hostnames.length === 0) return inherited.length > 0 ? inherited : [''];
  const suffixes = hostnames.filter((name) => name.startsWith('*')).map((name) => name.slice(1));
  return [...hostnames, ...inherited.filter((name) => suffixes.some((suffix) => name.endsWith(suffix)))];
}

function pathMatch(type: string, value: string): PathMatch {
  if (type === 'RegularExpression') return { type: 'regex', value };
  return type === 'Exact' ? { type: 'exact', value } : { type: 'prefix', value: value.replace(/\/$/, '') };
}

export function formatRequests(requests: readonly ProbeRequest[]): string {
  return requests.map(({ method, url }) => `${method} ${url.href}\n`).join('');
}

/** Reads the format of `formatRequests`. An error does not quote its line, which may have a secret. */
export function parseRequests(text: string, file: string): readonly ProbeRequest[] {
  return text.split('\n').flatMap((line, index) => {
    const words = line.match(/\S+/g) ?? ['#'];
    if (words[0].startsWith('#')) return [];
    const invalid = (problem: string): Error =>
      new OperatorError('ERR_CONFIG_INVALID', `${file}:${index + 1}: ${problem}`);
    const url = URL.parse(words.pop() ?? '');
    const method = words.join(' ').toUpperCase() || 'GET';
    if (!url || !/^https?:$/.test(url.protocol)) throw invalid('must end with an http:// or https:// URL');
    if (method !== 'GET' && method !== 'OPTIONS') throw invalid('the method must be GET or OPTIONS');
    if (url.username + url.password !== '') throw invalid('the URL must not have credentials');
    return { method, url };
  });
}
