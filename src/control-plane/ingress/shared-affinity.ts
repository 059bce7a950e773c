import type { IngressPath } from '../apis/ingress/index.js';
import { pathsOf } from './canary-tls.js';
import type { ServedIngress } from './served-ingress.js';

/**
 * In ingress-nginx, session affinity belongs to the Service. An Ingress without affinity, such as one with
 * longer timeouts for WebSockets, therefore uses the cookie that another Ingress sets for the same Service.
 */
export function withSharedAffinity<T extends ServedIngress>(members: readonly T[]): readonly T[] {
  const cookies = new Map<string, string>();
  for (const member of members) {
    const { nginxMode, cache, canary } = member.features;
    if (!nginxMode || canary || cache?.sticky !== 'cookie' || cache.stickyKey === undefined) continue;
    for (const path of pathsOf(member)) cookies.set(serviceKeyOf(member, path), cache.stickyKey);
  }
  if (cookies.size === 0) return members;
  return members.map((member) => {
    if (!followsOthers(member) || !pathsOf(member).some((path) => cookies.has(serviceKeyOf(member, path))))
      return member;
    const hosts = member.hosts.map((host) => ({
      ...host,
      paths: host.paths.map((path) => {
        const affinityCookie = cookies.get(serviceKeyOf(member, path));
        return affinityCookie === undefined ? path : { ...path, affinityCookie };
      }),
    }));
    return { ...member, hosts };
  });
}

function followsOthers({ features: { nginxMode, cache, traffic } }: ServedIngress): boolean {
  return (
    nginxMode !== undefined && cache?.sticky === undefined && traffic?.backends?.balancing?.key === undefined
  );
}

function serviceKeyOf({ className, ingress }: ServedIngress, { backend: { service } }: IngressPath): string {
  return [
    className,
    ingress.metadata.namespace,
    service?.name,
    service?.port.number ?? service?.port.name,
  ].join('/');
}
