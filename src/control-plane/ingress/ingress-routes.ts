import type { HttpRoute } from '../apis/gateway/index.js';
import { keyOf } from '../apis/meta.js';
import type { Views } from '../graph/memory/lookup.js';
import type { Memo } from '../graph/memory/memo.js';
import { toBackendRef } from './backend-reference.js';
import type { HostRules } from './host-rules.js';
import type { HostTeams, Team } from './host-teams.js';
import { type HostUses, pathContextOf } from './host-uses.js';
import { hasCertificate, isValidFor, listenerNameOf, secretsOf } from './implied-listeners.js';
import { impliedRoutes, type RouteParts } from './implied-route.js';
import type { IngressHost } from './ingress-hosts.js';
import { type ServedIngress, servesUnknownHosts } from './served-ingress.js';
import type { Services } from './tracked-objects.js';
import { defaultBackendRefs, getsUnmatched } from './unmatched-paths.js';

/** By host: the other namespace whose listener serves it over TLS, if grants let several namespaces share the host. */
export interface HostOwners {
  readonly certifyingOwners: string;
  /** See `HostRules.implicitTlsHosts`. */
  readonly implicitTlsOwners: string;
}

/** Of equal owners, the first by name with a usable certificate provides it. One that names the host comes first. */
export function hostOwnersOf(
  team: Team,
  teams: HostTeams,
  rulesOf: (namespace: string) => HostRules | undefined,
  namesOfSecret: (key: string) => readonly string[],
): Views<HostOwners> {
  const find = (host: string, table: 'certificates' | 'implicitTlsHosts'): string | undefined => {
    const secretsOfOwner = (owner: string): readonly string[] =>
      secretsOf(host, rulesOf(owner)?.[table] ?? new Map());
    const namesOf = (owner: string): readonly string[] =>
      secretsOfOwner(owner).flatMap((secret) => namesOfSecret(`${owner}/${secret}`));
    const owners = teams.ownersOf(team, host).filter((owner) => secretsOfOwner(owner).length > 0);
    if (owners.length < 2) return owners[0];
    const usable = owners.filter((owner) => namesOf(owner).length > 0);
    return usable.find((owner) => isValidFor(host, namesOf(owner))) ?? usable[0] ?? owners[0];
  };
  const unlessOwn = (owner: string | undefined): string | undefined =>
    owner === team.namespace ? undefined : owner;
  return {
    certifyingOwners: { get: (host) => unlessOwn(find(host, 'certificates')) },
    implicitTlsOwners: {
      get: (host) =>
        find(host, 'certificates') === undefined ? unlessOwn(find(host, 'implicitTlsHosts')) : undefined,
    },
  };
}

export function tlsOwnerOf(host: string, owners: Views<HostOwners>): string | undefined {
  return owners.certifyingOwners.get(host) ?? owners.implicitTlsOwners.get(host);
}

export interface NamespaceContext {
  readonly owners: Views<HostOwners>;
  readonly rules: HostRules;
  readonly uses: Views<HostUses>;
  readonly services: Services;
  readonly isBehindProxy: boolean;
  readonly namesLocations: boolean;
}

/**
 * Builds the HTTPRoutes of an Ingress. All differences between ordinary classes and those of ingress-nginx in
 * the handling of hosts come from `context.rules`.
 *
 * @example
 * // in:  Ingress web with rules for a.test and b.test, and a default backend
 * // out: the routes ingress:web (a.test), ingress:web:1 (b.test) and ingress:web:2 (every other host)
 */
export function routesOf(
  member: ServedIngress & { readonly supportsNginx: boolean },
  context: NamespaceContext,
  memory: Memo<readonly HttpRoute[]>,
): readonly HttpRoute[] {
  const { ingress, className, features, supportsNginx } = member;
  const { rules, uses, services, isBehindProxy, namesLocations } = context;
  // A canary only adds its backend to the routes of its main Ingress.
  if (features.canary) return [];
  const { defaultBackend } = ingress.spec;
  return servedHostsOf(member).flatMap((host, index) => {
    const { hasRoot = false, hasCatchAll = false } = uses.hosts.get(host.host) ?? {};
    const ownsUnmatched = rules.ownerOfUnmatched(host.host) === ingress && !hasRoot && !hasCatchAll;
    const parts: RouteParts = {
      ingress,
      className,
      features,
      supportsNginx,
      index,
      host,
      hasImplicitTls: rules.implicitTlsHosts.has(host.host),
      staysPlain: rules.staysPlain(host),
      ...tlsPartsOf(host, context),
      isBehindProxy,
      namesLocations,
      contextOf: (path) => pathContextOf(uses, host.host, path),
      ...unmatchedParts(features, host, ownsUnmatched, services),
      ...(defaultBackend && !hasRoot && { fallback: defaultBackend }),
      serviceOf: (name) => services.get(`${ingress.metadata.namespace}/${name}`),
    };
    const routes = memoizedRoutes(memory, parts);
    return ownsUnmatched && host.host === '' ? [...routes, ...unknownHostRoutes(parts)] : routes;
  });
}

/** The hosts of the rules, and `''` if the default backend also serves the hosts that no Ingress names. */
function servedHostsOf(member: ServedIngress): readonly IngressHost[] {
  const { hosts } = member;
  const needsCatchAll = servesUnknownHosts(member) && !hosts.some(({ host }) => host === '');
  return needsCatchAll ? [...hosts, { host: '', paths: [] }] : hosts;
}

function tlsPartsOf(
  { host }: IngressHost,
  { rules, uses, owners }: NamespaceContext,
): Pick<RouteParts, 'isSecure' | 'listeners'> & Partial<RouteParts> {
  const tlsOwner = tlsOwnerOf(host, owners);
  if (tlsOwner !== undefined) {
    const isSecure =
      owners.certifyingOwners.get(host) !== undefined || hasCertificate(host, rules.certificates);
    return { isSecure, hasImplicitTls: true, staysPlain: false, tlsOwner };
  }
  if (host !== '') return { isSecure: hasCertificate(host, rules.certificates) };
  // A rule without a host attaches only to the listeners of hosts that no Ingress names.
  const unnamed = [...rules.certificates.keys()].filter((one) => one === '' || !uses.namedHosts.get(one));
  const hostnames = rules.attachesToImplicitCatchAll ? [...unnamed, ''] : unnamed;
  return { isSecure: unnamed.length > 0, listeners: hostnames.map(listenerNameOf) };
}

/**
 * Decides what happens to the requests that match no path. With `nginx_strict`, the host's oldest Ingress gets a rule
 * for them. The routes that `migrate` prints cannot have that rule, so they only redirect those requests to HTTPS.
 */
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

/**
 * If an Ingress has a rule without a host, ingress-nginx adds `add-headers` to the 404 for unmatched
 * requests. This route does the same. Its name is not a valid Ingress name, so no annotation applies to it.
 */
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
    namesLocations: false,
  });
}

/** Reuses the routes of a host while their inputs are unchanged. They depend on Services only through port numbers. */
function memoizedRoutes(memory: Memo<readonly HttpRoute[]>, parts: RouteParts): readonly HttpRoute[] {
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
