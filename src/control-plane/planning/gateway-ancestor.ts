import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { GATEWAY_GROUP } from '../apis/groups.js';
import type { Condition } from '../apis/meta.js';
import type { AncestorStatus } from './status-plan.js';

/** A status entry whose ancestor is the Gateway `namespace/name`. */
export function gatewayAncestor(
  gateway: string,
  controllerName: string,
  conditions: readonly Condition[],
): AncestorStatus {
  const { namespace, name } = parseNamespacedName(gateway);
  return {
    ancestorRef: { group: GATEWAY_GROUP, kind: 'Gateway', namespace, name },
    controllerName,
    conditions,
  };
}
