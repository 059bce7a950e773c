import { aboutField, atField, type Message } from '../../../shared/causes/problem-message.js';
import type { BackendTlsPolicy } from '../../apis/gateway/backend-tls-policy.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { describeUnsupported, narrowingFields } from '../nodes/unsupported-fields.js';
import type { PolicyCheck } from './checked.js';

export function checkBackendTlsPolicy(policy: BackendTlsPolicy): PolicyCheck {
  return { fault: findFault(policy) };
}

/** What this version of the CRD would have refused, and what cannot be supported. */
function findFault(policy: BackendTlsPolicy): Message | undefined {
  const { spec } = policy;
  const {
    caCertificateRefs = [],
    wellKnownCACertificates: wellKnown,
    subjectAltNames = [],
  } = spec.validation;
  if (caCertificateRefs.length > 0 && wellKnown !== undefined)
    return aboutField('spec.validation', 'has both caCertificateRefs and wellKnownCACertificates');
  if (caCertificateRefs.length === 0 && wellKnown === undefined)
    return aboutField('spec.validation', 'has neither caCertificateRefs nor wellKnownCACertificates');
  // An unknown set of root CAs must not be mistaken for the system's.
  if (wellKnown !== undefined && wellKnown !== 'System')
    return atField(
      'spec.validation.wellKnownCACertificates',
      `"${wellKnown}" is not supported; use "System"`,
    );
  return findNameFault(subjectAltNames) ?? findUnsupported(policy);
}

function findUnsupported(policy: BackendTlsPolicy): Message | undefined {
  const unsupported = narrowingFields(policy);
  return unsupported.length > 0 ? describeUnsupported(unsupported) : undefined;
}

function findNameFault(
  names: NonNullable<BackendTlsPolicy['spec']['validation']['subjectAltNames']>,
): Message | undefined {
  const newer = names.map(({ type }) => type).find(isUnsupported);
  if (newer !== undefined)
    return atField('spec.validation.subjectAltNames', `type "${writtenValue(newer)}" is not supported`);
  const nameless = names.findIndex(({ type, hostname, uri }) =>
    type === 'Hostname' ? hostname === undefined : uri === undefined,
  );
  return nameless < 0
    ? undefined
    : aboutField(`spec.validation.subjectAltNames[${nameless}]`, 'has no value for its type');
}
