import { absentObject, atField, type Message, suffixed } from '../../../shared/causes/problem-message.js';
import type { ClusterSnapshot } from '../../apis/cluster-snapshot.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import { objectRefOf, type ObjectRef } from '../../apis/object-ref.js';
import { nearestKey } from '../../../shared/util/text/nearest-key.js';
import type { Rows } from '../context.js';
import type { Tables } from '../memory/lookup.js';
import type { AnyRoute } from '../nodes/kind-resolver.js';
import type { List } from '../../../shared/util/collections/list.js';

/** A reference to something that does not exist, while one of our objects is called nearly so. */
export interface NearMiss {
  readonly ref: ObjectRef;
  readonly message: Message;
}

/**
 * Finds objects that would be ours but for a letter or a namespace. Nobody else can tell their authors: who names a
 * Gateway that does not exist gets no status from any controller. What names something that exists is left alone.
 *
 * @param strangers routes with a parent that is not ours
 */
export function findNearMisses(
  foreignParentRoutes: List<AnyRoute>,
  cluster: ClusterSnapshot,
  { gateways, classes }: Pick<Tables<Rows>, 'gateways' | 'classes'>,
): readonly NearMiss[] {
  const routes = foreignParentRoutes.flatMap((route) => {
    const message = missedParent(route, cluster, gateways);
    return message === undefined ? [] : [{ ref: objectRefOf(route.kind, route), message }];
  });
  return [...routes, ...missedClasses(cluster, classes)];
}

function missedParent(
  { metadata, spec }: AnyRoute,
  { Gateway, Namespace }: ClusterSnapshot,
  ours: ReadonlyMap<string, unknown>,
): Message | undefined {
  for (const [index, ref] of (spec.parentRefs ?? []).entries()) {
    const { group, kind, name, namespace = metadata.namespace } = ref;
    if (group !== GATEWAY_GROUP || kind !== 'Gateway' || Gateway.has(`${namespace}/${name}`)) continue;
    // What is in a namespace that is not watched cannot be known.
    if (namespace !== metadata.namespace && !Namespace.has(namespace)) continue;
    const meant = nearestKey(`${namespace}/${name}`, ours.keys())?.key;
    if (meant !== undefined)
      return atField(
        `spec.parentRefs[${index}]`,
        suffixed(absentObject('Gateway', `${namespace}/${name}`), `, did you mean ${meant}?`),
      );
  }
  return undefined;
}

function missedClasses(
  { Gateway, GatewayClass }: ClusterSnapshot,
  ours: ReadonlyMap<string, unknown>,
): readonly NearMiss[] {
  return [...Gateway.values()].flatMap((gateway) => {
    const { gatewayClassName: name } = gateway.spec;
    const meant = GatewayClass.has(name) ? undefined : nearestKey(name, ours.keys())?.key;
    if (meant === undefined) return [];
    const message = atField(
      'spec.gatewayClassName',
      suffixed(absentObject('GatewayClass', name), `, did you mean ${meant}?`),
    );
    return [{ ref: objectRefOf('Gateway', gateway), message }];
  });
}
