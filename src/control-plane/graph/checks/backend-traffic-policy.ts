import { atField, type Message } from '../../../shared/causes/problem-message.js';
import type { BackendTrafficPolicy } from '../../apis/gateway/backend-traffic-policy.js';
import { findSessionFault } from '../nodes/session-fault.js';
import type { PolicyCheck } from './checked.js';

export function checkBackendTrafficPolicy(policy: BackendTrafficPolicy): PolicyCheck {
  return { fault: findFault(policy) };
}

function findFault({ spec }: BackendTrafficPolicy): Message | undefined {
  const strange = spec.targetRefs.find(({ group, kind }) => group !== '' || kind !== 'Service');
  if (strange)
    return atField(
      'spec.targetRefs',
      `${strange.kind} of group "${strange.group}" is not a supported backend; use a Service`,
    );
  return findSessionFault(spec.sessionPersistence)?.cause;
}
