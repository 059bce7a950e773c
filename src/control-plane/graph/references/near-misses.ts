import {
  absentObject,
  atField,
  detailed,
  type Message,
  suffixed,
} from '../../../shared/causes/problem-message.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import { objectRefOf, type ObjectRef } from '../../apis/object-ref.js';
import { nearestKey } from '../../../shared/util/text/nearest-key.js';
import type { Rows } from '../context.js';
import type { Tables } from '../memory/lookup.js';
import { allowsNamespace } from '../nodes/attachment.js';
import type { AnyRoute } from '../nodes/kind-resolver.js';
import type { List } from '../../../shared/util/collections/list.js';

/** A reference to something that does not exist, while one of our objects is called nearly so. */
export interface NearMiss {
  readonly ref: ObjectRef;
  readonly message: Message;
}

type ParentKind = 'Gateway' | 'ListenerSet';
type OurParents = Pick<Tables<Rows>, 'gateways' | 'listenerSets'>;

/**
 * Finds objects that would be ours but for a letter, a namespace or a kind. No controller writes a status for a
 * reference to a parent that does not exist. A reference to an object that exists is left alone.
 *
 * @param foreignParentRoutes routes with a parent that is not ours
 */
export function findNearMisses(
  foreignParentRoutes: List<AnyRoute>,
  cluster: ClusterSnapshot,
  tables: OurParents & Pick<Tables<Rows>, 'classes'>,
): readonly NearMiss[] {
  const routes = foreignParentRoutes.flatMap((route) => {
    const message = missedParent(route, cluster, tables);
    return message === undefined ? [] : [{ ref: objectRefOf(route.kind, route), message }];
  });
  return [...routes, ...missedClasses(cluster, tables.classes)];
}

function missedParent(
  { metadata, spec }: AnyRoute,
  cluster: ClusterSnapshot,
  ours: OurParents,
): Message | undefined {
  for (const [index, ref] of (spec.parentRefs ?? []).entries()) {
    const { group, kind, name, namespace = metadata.namespace } = ref;
    const key = `${namespace}/${name}`;
    if (group !== GATEWAY_GROUP || !isParentKind(kind) || cluster[kind].has(key)) continue;
    // What is in a namespace that is not watched cannot be known.
    if (namespace !== metadata.namespace && !cluster.Namespace.has(namespace)) continue;
    const sets = ours.listenerSets.keys().filter((one) => isVisible(one, metadata.namespace, cluster));
    const meant = meantParent(kind, key, { Gateway: ours.gateways.keys(), ListenerSet: sets });
    if (meant !== undefined) return atField(`spec.parentRefs[${index}]`, withHint(kind, key, meant));
  }
  return undefined;
}

/** Every Gateway is suggested. A ListenerSet belongs to a team, so another namespace learns of it only if it admits that namespace. */
function isVisible(key: string, namespace: string, { ListenerSet, Namespace }: ClusterSnapshot): boolean {
  const set = ListenerSet.get(key);
  if (!set) return false;
  const home = set.metadata.namespace;
  return (
    home === namespace ||
    set.spec.listeners.some(({ allowedRoutes }) =>
      allowsNamespace(allowedRoutes.namespaces, home, namespace, (name) => Namespace.get(name)),
    )
  );
}

function withHint(kind: string, key: string, meant: string): Message {
  return detailed(suffixed(absentObject(kind, key), `, did you mean ${meant}?`), {
    fix: `Refer to ${meant}, or create the ${kind}.`,
  });
}

function isParentKind(kind: string): kind is ParentKind {
  return kind === 'Gateway' || kind === 'ListenerSet';
}

/** The same name with the other kind comes first, because `kind` defaults to Gateway and is easily omitted. */
function meantParent(
  kind: ParentKind,
  key: string,
  { Gateway, ListenerSet }: Readonly<Record<ParentKind, Iterable<string>>>,
): string | undefined {
  const nearest = { Gateway: nearestKey(key, Gateway)?.key, ListenerSet: nearestKey(key, ListenerSet)?.key };
  const otherKind = kind === 'Gateway' ? 'ListenerSet' : 'Gateway';
  const other = nearest[otherKind];
  if (other === undefined || (other !== key && nearest[kind] !== undefined)) return nearest[kind];
  return `${other} with kind: ${otherKind}`;
}

function missedClasses(
  { Gateway, GatewayClass }: ClusterSnapshot,
  ours: ReadonlyMap<string, unknown>,
): readonly NearMiss[] {
  return [...Gateway.values()].flatMap((gateway) => {
    const { gatewayClassName: name } = gateway.spec;
    const meant = GatewayClass.has(name) ? undefined : nearestKey(name, ours.keys())?.key;
    if (meant === undefined) return [];
    const message = atField('spec.gatewayClassName', withHint('GatewayClass', name, meant));
    return [{ ref: objectRefOf('Gateway', gateway), message }];
  });
}
