import { atField } from '../../../shared/causes/problem-message.js';
import type { Gateway } from '../../apis/gateway/gateway.js';
import type { Condition } from '../../apis/meta.js';
import { gatewayConditions } from '../conditions/gateway.js';
import { checkListeners, type ListenerCheck } from './listeners.js';

export interface GatewayCheck {
  /** Accepted=False: no listener of the Gateway is served. */
  readonly refused: Condition | undefined;
  readonly listeners: readonly ListenerCheck[];
}

export function checkGateway(gateway: Gateway): GatewayCheck {
  return { refused: refuse(gateway), listeners: checkListeners(gateway) };
}

function refuse({ spec }: Gateway): Condition | undefined {
  const ref = spec.infrastructure?.parametersRef;
  if (ref) {
    return gatewayConditions.invalidParameters(
      atField('spec.infrastructure.parametersRef', `${ref.kind} of group "${ref.group}" is not supported`),
    );
  }
  const strange = spec.addresses?.find(({ type }) => type !== 'IPAddress' && type !== 'Hostname');
  return strange && gatewayConditions.unsupportedAddress(strange.type);
}
