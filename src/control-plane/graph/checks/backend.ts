import { aboutField, detailed, type Message } from '../../../shared/causes/problem-message.js';
import type { Backend } from '../../apis/gateway/backend.js';
import { isUnsupported, writtenValue } from '../../apis/unsupported-value.js';
import { findSessionFault } from '../nodes/session-fault.js';
import { describeUnsupported, unknownFields } from '../nodes/unsupported-fields.js';
import type { PolicyCheck } from './checked.js';

export function checkBackend(backend: Backend): PolicyCheck {
  const { spec } = backend;
  const unknown = unknownFields(backend);
  const newer = [spec.type, spec.protocol, spec.tls.mode].find(isUnsupported);
  if (unknown.length > 0) return { fault: describeUnsupported(unknown) };
  if (newer !== undefined) return { fault: `"${writtenValue(newer)}" is not supported` };
  return {
    fault:
      findDestinationFields(spec) ?? findTlsFields(spec) ?? findSessionFault(spec.sessionPersistence)?.cause,
  };
}

function findDestinationFields({
  type,
  port,
  externalHostname,
  endpointSelector,
  sessionPersistence,
}: Backend['spec']): Message | undefined {
  if ((port.number ?? port.port) === undefined) return aboutField('spec.port.number', 'is required');
  if (type === 'EndpointSelector') {
    const isValid = Object.keys(endpointSelector?.matchLabels ?? {}).length > 0 && !externalHostname;
    return isValid
      ? undefined
      : detailed(
          'type EndpointSelector needs spec.endpointSelector.matchLabels and no spec.externalHostname',
          { field: 'spec.endpointSelector.matchLabels' },
        );
  }
  if (!externalHostname || endpointSelector)
    return detailed('type ExternalHostname needs spec.externalHostname and no spec.endpointSelector', {
      field: 'spec.externalHostname',
    });
  return sessionPersistence && aboutField('spec.sessionPersistence', 'needs type EndpointSelector');
}

function findTlsFields({
  protocol,
  tls: { mode, validation, clientCertificateRef },
}: Backend['spec']): Message | undefined {
  if ((mode === 'ClientAndServer') !== (clientCertificateRef !== undefined)) {
    return aboutField(
      'spec.tls.clientCertificateRef',
      'must be set if and only if the mode is ClientAndServer',
    );
  }
  if (mode === 'None')
    return protocol === 'HTTP2' || protocol === 'WSS' ? `protocol ${protocol} needs TLS` : undefined;
  if (protocol === 'H2C') return 'protocol H2C excludes TLS: use HTTP2';
  return validation ? undefined : aboutField('spec.tls.validation', `is required for mode ${mode}`);
}
