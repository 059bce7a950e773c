import { atField } from '../../../shared/causes/problem-message.js';
import type { BackendTrafficPolicy } from '../../apis/gateway/backend-traffic-policy.js';
import { findSessionFault } from '../nodes/session-fault.js';
import type { PolicyCheck } from './checked.js';

export function checkBackendTrafficPolicy({ spec }: BackendTrafficPolicy): PolicyCheck {
  const strange = spec.targetRefs.find(({ group, kind }) => group !== '' || kind !== 'Service');
  if (!strange) return { fault: findSessionFault(spec.sessionPersistence)?.cause };
  const problem = `${strange.kind} of group "${strange.group}" is not a supported backend; use a Service`;
  return { fault: atField('spec.targetRefs', problem) };
}
