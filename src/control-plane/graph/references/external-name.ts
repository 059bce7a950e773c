import type { NamespacedName } from '../../../shared/formats/object-keys.js';
import type { Service, ServicePort } from '../../apis/core/service.js';
import type { Scope } from '../context.js';
import { findDestinationFault, serviceNamedBy } from './destination.js';

/** Where a Service of type ExternalName leads. */
type ExternalDestination =
  { readonly service: NamespacedName } | { readonly port: ServicePort } | { readonly problem: string };

/** Why such a Service is not a backend by default: the rest of a sentence that begins with its name. */
export const NO_EXTERNAL_NAME =
  'is of type ExternalName, which is off by default: set kubernetes.external_names: true';

/** A name of a cluster Service counts as a reference to it, so the caller applies the same ReferenceGrant rules. */
export function watchExternalName(
  { metadata, spec }: Service,
  wanted: Pick<ServicePort, 'protocol'> & { readonly port: number | undefined },
  { settings, lookup }: Scope,
): ExternalDestination {
  if (settings.allowsExternalNames !== true) return { problem: NO_EXTERNAL_NAME };
  const { externalName: name = '' } = spec;
  const fault = findDestinationFault(name, settings);
  if (fault !== undefined) return { problem: `cannot be used: ${fault}` };
  if (wanted.port === undefined) return { problem: 'needs a port in the reference' };
  const service = serviceNamedBy(name, lookup);
  if (!service) {
    // Such a Service does not have to list its ports.
    const listed = spec.ports.find(
      ({ port, protocol }) => port === wanted.port && protocol === wanted.protocol,
    );
    return { port: listed ?? { name: '', port: wanted.port, protocol: wanted.protocol } };
  }
  const key = `${service.namespace}/${service.name}`;
  if (!name.toLowerCase().startsWith(`${service.name}.${service.namespace}`))
    return { problem: `names a single pod of Service ${key}: name the Service instead` };
  if (lookup.find('services', key)?.spec.type === 'ExternalName')
    return { problem: `names Service ${key}, which is of type ExternalName too: use the final name` };
  if (lookup.find('backendTls', `${metadata.namespace}/${metadata.name}`))
    return {
      problem: `stands for Service ${key}, so its TLS settings would not apply: give that Service a BackendTLSPolicy instead`,
    };
  return { service };
}
