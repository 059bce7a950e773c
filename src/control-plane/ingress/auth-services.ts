import type { IngressBackend } from '../apis/ingress/index.js';
import { closedWhereUnguarded, type IngressFeatures } from './annotations/ingress-features.js';
import { type HostTeams, teamOf } from './host-teams.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';
import { servicePortOf } from './backend-reference.js';

/**
 * Resolves an `auth-url` on the host of the request. The Service of that path is called directly, not through the
 * gateway.
 *
 * @example
 * // in:  auth-url: https://$host/oauth2/auth, where an Ingress of the host sends /oauth2 to the Service proxy
 * // out: authentication.service with a backendRef to proxy and the path /oauth2/auth
 */
export function withAuthServices<T extends ServedIngress>(
  members: readonly T[],
  services: Services,
  teams: HostTeams,
): readonly T[] {
  if (!members.some(({ features }) => features.authPath !== undefined)) return members;
  const pathsByHost = Map.groupBy(members.flatMap(servicePathsOf), ({ host }) => host);
  return members.map((member) => {
    const { authPath } = member.features;
    if (authPath === undefined) return member;
    const found = findService(member, authPath, pathsByHost.get(member.hosts[0]?.host) ?? [], teams);
    return { ...member, features: guarded(member, found, { authPath, services }) };
  });
}

/** A path of an Ingress whose backend is a Service. */
interface ServicePath {
  readonly host: string | undefined;
  readonly path: string;
  readonly namespace: string;
  readonly service: NonNullable<IngressBackend['service']>;
  /** The path of its own `auth-url`. */
  readonly authPath: string | undefined;
}

type Found = ServicePath | { readonly whyNot: string };

function servicePathsOf({ ingress, hosts, features: { authPath } }: ServedIngress): readonly ServicePath[] {
  const { namespace } = ingress.metadata;
  return hosts.flatMap(({ host, paths }) =>
    paths.flatMap(({ path, backend: { service } }) =>
      service ? { host, path, namespace, service, authPath } : [],
    ),
  );
}

/**
 * The longest matching path that is served. The application does not stand in for a longer path that is refused: if it
 * responds to every path, it would authorize every request.
 *
 * @param paths those of the first host of the Ingress
 */
function findService(
  member: ServedIngress,
  authPath: string,
  paths: readonly ServicePath[],
  teams: HostTeams,
): Found {
  const requested = (authPath.split('?', 1)[0] ?? '').concat('/');
  const matching = paths
    .filter(({ path }) => requested.startsWith(path.endsWith('/') ? path : `${path}/`))
    .sort((a, b) => b.path.length - a.path.length);
  const served = matching.find(({ namespace, host = '' }) =>
    teams.sharesPath(teamOf(member), namespace, host, requested),
  );
  if (!served) return { whyNot: 'which no Ingress serves: add an Ingress for that path' };
  const isApplication = served.path.length <= 1 || served.authPath === authPath;
  return isApplication && matching.some(({ path }) => path.length > served.path.length)
    ? { whyNot: 'for which the Ingress of another namespace is refused: use the URL of the Service instead' }
    : served;
}

function guarded(
  { ingress, features }: ServedIngress,
  found: Found,
  { authPath, services }: { readonly authPath: string; readonly services: Services },
): IngressFeatures {
  const authentication = features.traffic?.authentication;
  // The Ingress already fails closed.
  if (!authentication) return features;
  const refersTo = `refers to ${authPath} on the same host`;
  if ('whyNot' in found) return closed(features, `${refersTo}, ${found.whyNot}`);
  const { namespace, service } = found;
  const port = portOf(found, services);
  if (port === undefined) return closed(features, `${refersTo}, whose Service port does not exist`);
  const address =
    namespace === ingress.metadata.namespace
      ? { backendRef: { group: '', kind: 'Service', name: service.name, port }, path: authPath }
      : { url: `http://${service.name}.${namespace}.svc:${port}${authPath}` };
  const requested = { ...authentication, service: { ...authentication.service, ...address } };
  return { ...features, traffic: { ...features.traffic, authentication: requested } };
}

function portOf({ namespace, service }: ServicePath, services: Services): number | undefined {
  const { name, port } = service;
  return servicePortOf(port, services.get(`${namespace}/${name}`))?.port ?? port.number;
}

function closed(features: IngressFeatures, message: string): IngressFeatures {
  const problem = {
    annotation: 'nginx.ingress.kubernetes.io/auth-url',
    type: 'invalid',
    message,
    isGuard: true,
  } as const;
  return closedWhereUnguarded({ ...features, problems: [...(features.problems ?? []), problem] });
}
