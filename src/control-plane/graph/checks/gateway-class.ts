import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { GatewayClass } from '../../apis/gateway/gateway-class.js';

/** The ConfigMap with the parameters of the class (`namespace/name`), or why the reference is invalid. */
export type GatewayClassCheck = { readonly configMap: string | undefined } | { readonly problem: Message };

export function checkGatewayClass({ spec: { parametersRef: ref } }: GatewayClass): GatewayClassCheck {
  if (!ref) return { configMap: undefined };
  if (ref.group !== '' || ref.kind !== 'ConfigMap') {
    return {
      problem: atField(
        'spec.parametersRef',
        `${ref.kind} of group "${ref.group}" is not supported; use a core ConfigMap`,
      ),
    };
  }
  if (ref.namespace === undefined) {
    return { problem: atField('spec.parametersRef', `ConfigMap ${ref.name} needs a namespace`) };
  }
  return { configMap: `${ref.namespace}/${ref.name}` };
}
