import type { IngressBackend } from '../apis/ingress/index.js';
import { closedWhereUnguarded, type IngressTraits } from './annotations/ingress-traits.js';
import type { ServedIngress } from './served-ingress.js';
import type { Services } from './tracked-objects.js';

/**
 * Resolves an `auth-url` on the host of the request, such as `https://$host/oauth2/auth`. The Service of that path is
 * called directly, not through the gateway.
 */
export function withAuthServices<T extends ServedIngress>(
  members: readonly T[],
  services: Services,
): readonly T[] {
  if (!members.some(({ traits }) => traits.authPath !== undefined)) return members;
  return members.map((member) => {
    const { authPath } = member.traits;
    if (authPath === undefined) return member;
    return {
      ...member,
      traits: guarded(member, findService(member, authPath, members), { authPath, services }),
    };
  });
}

interface Found {
  readonly namespace: string;
  readonly service: NonNullable<IngressBackend['service']>;
}

/** The Service with the longest matching path on the first host of the Ingress. */
function findService(
  { hosts: [first] }: ServedIngress,
  authPath: string,
  members: readonly ServedIngress[],
): Found | undefined {
  const asked = (authPath.split('?', 1)[0] ?? '').concat('/');
  const candidates = members.flatMap(({ ingress, hosts }) =>
    hosts
      .filter(({ host }) => host === first?.host)
      .flatMap(({ paths }) => paths)
      .filter(({ path }) => asked.startsWith(path.endsWith('/') ? path : `${path}/`))
      .flatMap(({ path, backend: { service } }) =>
        service ? [{ path, service, namespace: ingress.metadata.namespace }] : [],
      ),
  );
  return candidates.sort((a, b) => b.path.length - a.path.length)[0];
}

function guarded(
  { ingress, traits }: ServedIngress,
  found: Found | undefined,
  { authPath, services }: { readonly authPath: string; readonly services: Services },
): IngressTraits {
  const authentication = traits.traffic?.authentication;
  // The Ingress already fails closed.
  if (!authentication) return traits;
  const port = found && portOf(found, services);
  if (!found || port === undefined) return closed(traits, authPath);
  const { namespace, service } = found;
  const address =
    namespace === ingress.metadata.namespace
      ? { backendRef: { group: '', kind: 'Service', name: service.name, port }, path: authPath }
      : { url: `http://${service.name}.${namespace}.svc:${port}${authPath}` };
  const asked = { ...authentication, service: { ...authentication.service, ...address } };
  return { ...traits, traffic: { ...traits.traffic, authentication: asked } };
}

function portOf({ namespace, service }: Found, services: Services): number | undefined {
  const { name, port } = service;
  const ports = services.get(`${namespace}/${name}`)?.spec.ports;
  return port.number ?? ports?.find((one) => one.name === port.name)?.port;
}

function closed(traits: IngressTraits, authPath: string): IngressTraits {
  const problem = {
    annotation: 'nginx.ingress.kubernetes.io/auth-url',
    type: 'invalid',
    message: `refers to ${authPath} on the same host, which no Ingress serves: add an Ingress for that path`,
    isGuard: true,
  } as const;
  return closedWhereUnguarded({ ...traits, problems: [...(traits.problems ?? []), problem] });
}
