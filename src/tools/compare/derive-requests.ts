/** Derives the requests of `compare` from the hosts, paths and origins that the manifests name. */
import type { PathMatch } from '../../shared/ir/http.js';
import type { ProxyConfiguration } from '../../shared/ir/proxy-configuration.js';
import { pathProbes } from '../diff/probes.js';
import type { NamedSite } from './named-sites.js';
import { formatRequest, type ProbeRequest, type RequestList } from './requests.js';
import { hasMoreSamples, MADE_UP, safeSamplesOf } from './safe-samples.js';

const MAX_ORIGINS = 16;

/**
 * For each host and scheme: a GET for each class of paths, a WebSocket handshake for each named path, a CORS preflight from
 * an unknown origin, and a preflight and a GET from each named origin. The translation adds what annotations imply, such
 * as aliases. The manifests add the routes that the translation rejects or leaves to another controller.
 */
export function deriveRequests(named: readonly NamedSite[], configuration: ProxyConfiguration): RequestList {
  const hostOf = ({ hostname }: NamedSite): string => hostname.replace('*', 'other') || 'other.invalid';
  const namedByHost = Map.groupBy(named, hostOf);
  const requests = [...Map.groupBy([...translatedSites(configuration), ...named], hostOf)].flatMap(
    ([host, sites]) => requestsFor(host, sites, namedByHost.get(host) ?? sites),
  );
  const skipped = Array.from(
    namedByHost,
    ([host, sites]) => [host, [...new Set(sites.flatMap(skippedPatterns))]] as const,
  );
  return {
    requests: [...new Map(requests.map((one) => [formatRequest(one), one])).values()],
    skipped: new Map(skipped.filter(([, patterns]) => patterns.length > 0)),
  };
}

/** @param named those of `sites` whose paths get a handshake */
function requestsFor(
  host: string,
  sites: readonly NamedSite[],
  named: readonly NamedSite[],
): readonly ProbeRequest[] {
  const probes = pathProbes(
    sites.flatMap(({ paths }) => paths).map((path) => ({ path, headers: [], queryParams: [] })),
    safeSamplesOf,
  );
  const paths = probes.map(({ path }) => path);
  const preflighted = probes.find(({ label }) => label !== '/' && label !== '/*')?.path ?? '/';
  const crossOrigin = sites.flatMap(({ paths: matches, origins }) =>
    matches
      .flatMap(examplesOf)
      .slice(0, 1)
      .flatMap((path) => origins.slice(0, MAX_ORIGINS).map((origin) => ({ path, origin }))),
  );
  const bases = [`https://${host}`, `http://${host}`].filter((base) => URL.canParse(base));
  return bases.flatMap((base): readonly ProbeRequest[] => {
    const at = (pathname: string): URL => Object.assign(new URL(base), { pathname });
    return [
      ...paths.map((path) => ({ method: 'GET' as const, url: at(path) })),
      { method: 'OPTIONS', url: at(preflighted) },
      ...crossOrigin.flatMap(({ path, origin }) =>
        (['OPTIONS', 'GET'] as const).map((method) => ({ method, url: at(path), origin })),
      ),
      ...named
        .flatMap(({ paths: matches }) => matches.flatMap(examplesOf))
        .filter((path) => !MADE_UP.test(path))
        .map((path) => ({ method: 'GET' as const, url: at(path), isHandshake: true as const })),
    ];
  });
}

function examplesOf({ type, value }: PathMatch): readonly string[] {
  return type === 'regex' ? safeSamplesOf(value).filter((path) => path.startsWith('/')) : [value || '/'];
}

function skippedPatterns({ paths }: NamedSite): readonly string[] {
  return paths
    .filter((path) => examplesOf(path).length === 0 || (path.type === 'regex' && hasMoreSamples(path.value)))
    .map(({ value }) => value);
}

function* translatedSites({ virtualHosts, routes }: ProxyConfiguration): Generator<NamedSite> {
  const byKey = new Map(Array.from(routes, (route) => [route.key, route]));
  for (const { hostname, routes: keys } of virtualHosts) {
    const rules = keys.flatMap((key) => (key.startsWith('GRPCRoute/') ? [] : (byKey.get(key)?.rules ?? [])));
    const paths = rules.flatMap(({ matches }) => matches.map(({ path }) => path));
    if (rules.length > 0) yield { hostname, paths, origins: [] };
  }
}
