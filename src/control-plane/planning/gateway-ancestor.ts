import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import { GATEWAY_NAMESPACE } from '../apis/ingress/implied-names.js';
import type { Condition } from '../apis/meta.js';
import type { AncestorStatus } from './status-plan.js';

/**
 * A status entry whose ancestor is the Gateway `namespace/name`. For Ingresses, the ancestor is their class: the API
 * server rejects the namespace of their implied Gateway, and with it the whole status.
 */
export function gatewayAncestor(
  gateway: string,
  controllerName: string,
  conditions: readonly Condition[],
): AncestorStatus {
  const { namespace, name } = parseNamespacedName(gateway);
  return {
    ancestorRef:
      namespace === GATEWAY_NAMESPACE
        ? { group: 'networking.k8s.io', kind: 'IngressClass', name }
        : { group: GATEWAY_GROUP, kind: 'Gateway', namespace, name },
    controllerName,
    conditions,
  };
}
