import type { Gateway } from '../../apis/gateway/gateway.js';
import type { ListenerSet } from '../../apis/gateway/listener-set.js';
import { GATEWAY_GROUP } from '../../apis/groups.js';
import type { WithOwnHandshakes, WithWildcardKinds } from '../../apis/ingress/implied-names.js';
import type { WithPassedHost } from '../../apis/ingress/passed-host.js';
import type { Scope } from '../context.js';
import { allowsNamespace } from './attachment.js';
import type { GatewayNode } from './gateway-node.js';
import { type GatewayScope, toListenerNodes } from './listener.js';
import type { ListenerNode, ListenerOwner, ListenerSetNode } from './listener-node.js';
import { objectRefOf } from '../../apis/object-ref.js';
import { createdAtOf } from '../conflicts/precedence.js';
import { ignoredFieldsOf } from './unsupported-fields.js';
import type { Checked } from '../checks/checked.js';
import { checkListeners, type ListenerCheck } from '../checks/listeners.js';

/** The `namespace/name` of the parent Gateway. Undefined if the parent is not a Gateway. */
export function parentOf({ metadata, spec }: ListenerSet): string | undefined {
  const { group, kind, namespace, name } = spec.parentRef;
  if (group !== GATEWAY_GROUP || kind !== 'Gateway') return undefined;
  return `${namespace ?? metadata.namespace}/${name}`;
}

export function toListenerSetNode(
  listenerSet: Checked<ListenerSet, readonly ListenerCheck[]> &
    WithWildcardKinds &
    WithOwnHandshakes &
    WithPassedHost,
  parent: { readonly node: GatewayNode; readonly gateway: Gateway },
  scope: Scope,
): ListenerSetNode {
  const { metadata } = listenerSet;
  const owner: ListenerOwner = {
    kind: 'ListenerSet',
    namespace: metadata.namespace,
    name: metadata.name,
    createdAt: createdAtOf(listenerSet),
  };
  const inner: GatewayScope = { ...scope, gateway: parent.gateway, parameters: parent.node.parameters };
  return {
    id: `${metadata.namespace}/${metadata.name}`,
    createdAt: owner.createdAt,
    ref: objectRefOf('ListenerSet', listenerSet),
    generation: metadata.generation ?? 0,
    gateway: parent.node.id,
    allowed: allowsNamespace(
      parent.node.allowedListeners,
      parent.gateway.metadata.namespace,
      metadata.namespace,
      (name) => scope.lookup.find('namespaces', name),
    ),
    listeners: toListenerNodes(listenerSet.check ?? checkListeners(listenerSet), owner, inner).map(
      (listener) => asListenerOfIngresses(listener, listenerSet),
    ),
    ...ignoredFieldsOf(listenerSet),
  };
}

function asListenerOfIngresses(
  listener: ListenerNode,
  { wildcardKinds, ownHandshakes, passedHost }: WithWildcardKinds & WithOwnHandshakes & WithPassedHost,
): ListenerNode {
  if (passedHost) return { ...listener, passedHost };
  if (!ownHandshakes) return listener;
  const wildcardKind = wildcardKinds?.[listener.hostname];
  const ingress = ownHandshakes.includes(listener.hostname) ? 'own-handshake' : 'any-handshake';
  return { ...listener, ingress, ...(wildcardKind && { wildcardKind }) };
}
