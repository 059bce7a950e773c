import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import type { HttpPathMatch } from '../../apis/gateway/index.js';
import { createdAtOf } from '../../graph/conflicts/precedence.js';
import { withCanaries } from '../canaries.js';
import { type ClaimedIngress, ClaimedIngresses } from '../claimed-ingresses.js';
import type { IngressHost } from '../ingress-hosts.js';
import { hostUses, pathContextOf } from '../host-uses.js';
import { redirectedPathOf, toPathMatch } from '../path-match.js';
import type { IngressSettings } from '../settings.js';

/** A path of an Ingress, with the match that it has among the other paths of its host. */
export interface HostPath {
  readonly member: ClaimedIngress;
  readonly host: string;
  readonly path: IngressHost['paths'][number];
  readonly match: HttpPathMatch;
  /** Set if `match` is the path without its trailing slash, which is redirected to `path`. */
  readonly isRedirect?: boolean;
}

/**
 * The paths of ingress-nginx classes by class and host, oldest first. The result does not depend on Services,
 * Secrets or addresses.
 */
export function hostPaths(
  cluster: ClusterSnapshot,
  settings: IngressSettings,
): ReadonlyMap<string, readonly HostPath[]> {
  const claimed = new ClaimedIngresses(settings, undefined)
    .of(cluster)
    .filter(({ supportsNginx }) => supportsNginx);
  const members = withCanaries(claimed, new Set()).toSorted(
    (a, b) => createdAtOf(a.ingress) - createdAtOf(b.ingress),
  );
  const all = [...Map.groupBy(members, ({ className }) => className).values()].flatMap((ofClass) => {
    const uses = hostUses(ofClass);
    return ofClass.flatMap((member) => servedHostsOf(member).flatMap((host) => pathsOf(member, host, uses)));
  });
  const isFallback = ({ path }: HostPath): number => Number(path.field === FALLBACK.field);
  return Map.groupBy(
    all.sort((a, b) => isFallback(a) - isFallback(b)),
    ({ member, host }) => `${member.className} ${host}`,
  );
}

/** An Ingress without rules serves every host with its default backend. */
function servedHostsOf({ hosts, features }: ClaimedIngress): readonly IngressHost[] {
  return hosts.length > 0 || features.canary ? hosts : [{ host: '', paths: [] }];
}

const FALLBACK = { path: '/', pathType: 'Prefix', field: 'spec.defaultBackend' } as const;

function pathsOf(
  member: ClaimedIngress,
  { host, paths }: IngressHost,
  uses: ReturnType<typeof hostUses>,
): readonly HostPath[] {
  const { ingress, features } = member;
  const backend = ingress.spec.defaultBackend;
  return [...paths, ...(backend ? [{ ...FALLBACK, backend }] : [])].flatMap((path): readonly HostPath[] => {
    const context = pathContextOf(uses, host, path.path);
    const own = { member, host, path, match: toPathMatch(path, features, context) };
    const value = redirectedPathOf(path, features, context);
    return value === undefined ? [own] : [own, { ...own, match: { type: 'Exact', value }, isRedirect: true }];
  });
}
