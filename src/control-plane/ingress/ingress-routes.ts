import type { HttpRoute } from '../apis/gateway/index.js';
import { keyOf } from '../apis/meta.js';
import type { Memo } from '../graph/memory/memo.js';
import { toBackendRef } from './backend-reference.js';
import { type CertificatesByHost, hasCertificate, listenerNameOf, parentOf } from './implied-listeners.js';
import { impliedRoutes, type RouteParts } from './implied-route.js';
import { wantsRegex } from './path-match.js';
import { type ServedIngress, servesUnknownHosts } from './served-ingress.js';
import type { Services } from './tracked-objects.js';
import { defaultBackendRefs, getsUnmatched } from './unmatched-paths.js';
import type { PathContext } from './path-match.js';
import type { IngressHost } from './ingress-hosts.js';

/** How the Ingresses of a class use a host, as bits. */
export type HostUse = number;
/** An Ingress serves `/`, so a default backend gets nothing. */
const ROOTED = 1;
/** If one path is a regular expression, all are, because they share one order. */
const REGEX = 2;
/** An Ingress has a rule for the requests that no path matches. */
const COVERED = 4;

/** The use of each host that an Ingress names. */
export function hostUses(served: readonly ServedIngress[]): ReadonlyMap<string, HostUse> {
  const uses = new Map<string, HostUse>();
  for (const member of served) {
    for (const host of member.hosts) {
      uses.set(host.host, (uses.get(host.host) ?? 0) | useOf(member, host));
      for (const { path } of member.features.nginxMode === 'strict' ? host.paths : [])
        uses.set(pathKey(host.host, path), 0);
    }
  }
  if (served.some(({ ingress, hosts }) => hosts.length === 0 && ingress.spec.defaultBackend))
    uses.set('', (uses.get('') ?? 0) | COVERED);
  const wildcards = served.flatMap(({ ingress: { metadata, spec }, hosts }) =>
    [...hosts.map(({ host }) => host), ...(spec.tls ?? []).flatMap((tls) => tls.hosts ?? [])].flatMap(
      (host) => (host.startsWith('*.') ? [{ host, namespace: metadata.namespace }] : []),
    ),
  );
  for (const [host, users] of Map.groupBy(wildcards, (one) => one.host))
    if (users.some(({ namespace }) => namespace !== users[0]?.namespace))
      uses.set(sharedWildcardKey(host), ROOTED);
  return uses;
}

function useOf(
  { ingress, features }: ServedIngress,
  { paths, hasSnippetRoot, isRedirected }: IngressHost,
): HostUse {
  const hasPrefix = (text: string): boolean =>
    paths.some(({ path, pathType }) => path === text && pathType !== 'Exact');
  const hasRegex = paths.some(({ path }) => wantsRegex(path, features.paths));
  const isCovered =
    hasPrefix('') || (hasSnippetRoot ?? isRedirected ?? ingress.spec.defaultBackend) !== undefined;
  return (hasPrefix('/') ? ROOTED : 0) | (hasRegex ? REGEX : 0) | (isCovered ? COVERED : 0);
}

export function pathContextOf(
  uses: Pick<ReadonlyMap<string, HostUse>, 'get'>,
  host: string,
  path: string,
): PathContext {
  return {
    isRegexHost: ((uses.get(host) ?? 0) & REGEX) !== 0,
    hasBare: /.\/$/.test(path) && uses.get(pathKey(host, path.slice(0, -1))) !== undefined,
  };
}

/** With `nginx_strict`, {@link hostUses} has this key for each path. */
function pathKey(host: string, path: string): string {
  return `path ${host} ${path}`;
}

/** The key that {@link hostUses} has for a wildcard in the rules, aliases or certificates of several namespaces. */
export function sharedWildcardKey(wildcard: string): string {
  return `shared ${wildcard}`;
}

interface NamespaceContext {
  /** With `nginx_strict`, the oldest Ingress of each host. It gets the unmatched paths. */
  readonly oldestOf: ReadonlyMap<string, ServedIngress['ingress']>;
  /** With `nginx_strict`, the hosts that `ssl-redirect` applies to. */
  readonly tlsHosts: ReadonlySet<string>;
  readonly isBehindProxy: boolean;
  /** Whether `nginx_strict` applies to the class. */
  readonly isStrict: boolean;
  readonly certificates: CertificatesByHost;
  /** Hosts that `spec.tls` omits, but that are served over TLS too. */
  readonly unsecured: CertificatesByHost;
  readonly uses: Pick<ReadonlyMap<string, HostUse>, 'get'>;
  readonly services: Services;
}

/** The HTTPRoutes of an Ingress. */
export function routesOf(
  { ingress, className, hosts, features, supportsNginx }: ServedIngress & { readonly supportsNginx: boolean },
  { isStrict, certificates, unsecured, uses, services, isBehindProxy, oldestOf, tlsHosts }: NamespaceContext,
  memory: Memo<readonly HttpRoute[]>,
): readonly HttpRoute[] {
  if (features.canary) return [];
  const { defaultBackend } = ingress.spec;
  const { namespace } = ingress.metadata;
  const all =
    servesUnknownHosts({ ingress, hosts, features }) && !hosts.some(({ host }) => host === '')
      ? [...hosts, { host: '', paths: [] }]
      : hosts;
  // A rule without a host attaches to the listeners of hosts that no Ingress names.
  const leftOver = all.some(({ host }) => host === '')
    ? [...certificates.keys()].filter((host) => host === '' || uses.get(host) === undefined)
    : [];
  const isUsed = (host: string, use: HostUse): boolean => ((uses.get(host) ?? 0) & use) !== 0;
  const listeners = [...leftOver, ...(isStrict && unsecured.has('') ? [''] : [])].map(listenerNameOf);
  const staysPlain = ({ host, standsFor = host }: IngressHost): boolean =>
    isStrict
      ? ![standsFor, parentOf(standsFor), parentOf(host)].some((one) => tlsHosts.has(one))
      : host === '' && !leftOver.includes('');
  return all.flatMap((host, index) => {
    const ownsUnmatched = oldestOf.get(host.host) === ingress && !isUsed(host.host, ROOTED | COVERED);
    const parts: RouteParts = {
      ingress,
      className,
      features,
      supportsNginx,
      index,
      host,
      isSecure: host.host === '' ? leftOver.length > 0 : hasCertificate(host.host, certificates),
      hasDefault: unsecured.has(host.host),
      isBehindProxy,
      ...(host.host === '' && { listeners }),
      staysPlain: staysPlain(host),
      contextOf: (path) => pathContextOf(uses, host.host, path),
      ...unmatchedParts(features, host, ownsUnmatched, services),
      ...(defaultBackend && !isUsed(host.host, ROOTED) && { fallback: defaultBackend }),
      serviceOf: (name) => services.get(`${namespace}/${name}`),
    };
    const routes = rememberedRoutes(memory, parts);
    return ownsUnmatched && host.host === '' ? [...routes, ...unknownHostRoutes(parts)] : routes;
  });
}

/** Converted routes can only redirect unmatched paths. */
function unmatchedParts(
  features: ServedIngress['features'],
  host: IngressHost,
  isOwner: boolean,
  services: Services,
): Pick<RouteParts, 'redirectsUnmatched' | 'unmatchedBackends'> {
  return getsUnmatched(features, host) && (isOwner || host.hasSnippetRoot === true)
    ? { redirectsUnmatched: false, unmatchedBackends: defaultBackendRefs(features, services) }
    : { redirectsUnmatched: isOwner && host.host !== '' };
}

/** The 404 with `add-headers` beside an Ingress without a host. No Ingress can have its name, so no annotation applies. */
function unknownHostRoutes(parts: RouteParts): readonly HttpRoute[] {
  const { ingress, className, features } = parts;
  const set = features.unmatched?.headers ?? [];
  if (set.length === 0) return [];
  return impliedRoutes({
    ...parts,
    ingress: { ...ingress, metadata: { ...ingress.metadata, name: `${className}_unmatched` } },
    host: { host: '', paths: [] },
    features: { filters: [{ type: 'ResponseHeaderModifier', responseHeaderModifier: { set } }] },
    unmatchedBackends: [],
  });
}

/** Routes depend on Services only through their port numbers. */
function rememberedRoutes(memory: Memo<readonly HttpRoute[]>, parts: RouteParts): readonly HttpRoute[] {
  const { serviceOf, contextOf, listeners, unmatchedBackends, ...others } = parts;
  const inputs: unknown[] = [listeners?.join(), JSON.stringify(unmatchedBackends), ...Object.values(others)];
  for (const { path } of [{ path: '/' }, ...parts.host.paths])
    inputs.push(Object.values(contextOf(path)).join());
  for (const backend of [
    parts.fallback,
    ...parts.host.paths.flatMap((path) => [path.backend, path.canary?.backend]),
  ])
    if (backend) inputs.push(toBackendRef(backend, serviceOf).port);
  return memory.get(`${keyOf(parts.ingress)}/${parts.index}`, inputs, () => impliedRoutes(parts));
}
