import type { Ingress } from '../apis/ingress/ingress.js';
import { readFlag } from './annotations/annotation-reader.js';
import type { CanaryFeatures } from './annotations/ingress-features.js';
import type { Canary, IngressHost } from './ingress-hosts.js';
import type { ServedIngress } from './served-ingress.js';

type Path = IngressHost['paths'][number];

const CANARY = 'nginx.ingress.kubernetes.io/canary';

export function isCanary(ingress: Ingress | undefined): boolean {
  return readFlag(ingress?.metadata.annotations?.[CANARY] ?? '') === true;
}

/**
 * Attaches the backend of each canary to the same path of another Ingress in its namespace. A canary serves nothing by
 * itself. The first canary of a path wins.
 *
 * @example
 * // in:  web has a.test/ to v1; next has a.test/ to v2, with canary and canary-weight: 10
 * // out: the path of web gets { canary: { backend: v2, weight: 10, total: 100 } }, and next has no hosts
 */
export function withCanaries<T extends ServedIngress>(
  members: readonly T[],
  idleServices: ReadonlySet<string>,
): readonly T[] {
  if (!members.some(({ features }) => features.canary)) return members;
  const ready = new Map<string, Canary>();
  const idle = new Map<string, Canary>();
  for (const member of members) {
    const { ingress, features } = member;
    const { canary } = features;
    if (!canary) continue;
    const keepsSessions = features.requiredPolicies === undefined;
    for (const [key, { backend }] of keyedPathsOf(member)) {
      const isIdle = idleServices.has(`${ingress.metadata.namespace}/${backend.service?.name ?? ''}`);
      const found = isIdle ? idle : ready;
      if (!found.has(key)) found.set(key, { ...(isIdle ? atRest(canary) : canary), backend, keepsSessions });
    }
  }
  // An idle canary gets no new clients, but its terminating pods still serve their sessions.
  const all = new Map([...idle, ...ready]);

  const taken = new Set(
    members
      .filter(({ features }) => !features.canary)
      .flatMap((member) => keyedPathsOf(member).map(([key]) => key)),
  );
  return members.map((member) => {
    if (member.features.canary)
      return { ...member, hosts: [], features: withOrphanedPathReported(member, taken) };
    const canaries = hasSessions(member.features) ? all : ready;
    const hasCanary = keyedPathsOf(member).some(([key]) => canaries.has(key));
    return hasCanary
      ? { ...member, hosts: member.hosts.map((host) => joined(member, host, canaries)) }
      : member;
  });
}

/** Whether the annotations of an Ingress turn on sticky sessions. */
export function hasSessions({ cache }: ServedIngress['features']): boolean {
  return (cache?.sticky ?? 'none') !== 'none';
}

function atRest({ total, hasOwnProtocol = false }: CanaryFeatures): CanaryFeatures {
  return { weight: 0, total, hasOwnProtocol };
}

function keyedPathsOf({
  ingress: { metadata },
  hosts,
}: ServedIngress): readonly (readonly [key: string, path: Path])[] {
  // ingress-nginx reads `ImplementationSpecific` as `Prefix`, so a canary may have either type.
  const typeOf = ({ pathType }: Path): string =>
    pathType === 'ImplementationSpecific' ? 'Prefix' : pathType;
  return hosts.flatMap(({ host, paths }) =>
    paths.map((path) => [`${metadata.namespace} ${host} ${typeOf(path)} ${path.path}`, path] as const),
  );
}

function joined(
  member: ServedIngress,
  host: IngressHost,
  canaries: ReadonlyMap<string, Canary>,
): IngressHost {
  const paths = keyedPathsOf({ ...member, hosts: [host] }).map(([key, path]) => {
    const canary = canaries.get(key);
    return canary ? { ...path, canary } : path;
  });
  return { ...host, paths };
}

/** Reports a canary that has no main Ingress, because it gets no requests. */
function withOrphanedPathReported(
  member: ServedIngress,
  taken: ReadonlySet<string>,
): ServedIngress['features'] {
  const { features } = member;
  const lost = keyedPathsOf(member).find(([key]) => !taken.has(key));
  if (!lost) return features;
  const problem = {
    annotation: CANARY,
    type: 'invalid',
    message: `has no effect on ${lost[1].field}: no other Ingress of this namespace has the same host, path and path type. Move the canary to the namespace of the main Ingress, or correct the path`,
    isGuard: false,
  } as const;
  return { ...features, problems: [...(features.problems ?? []), problem] };
}
