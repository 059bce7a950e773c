import {
  aboutField,
  atField,
  mapProblems,
  type Message,
  renameFields,
} from '../../../shared/causes/problem-message.js';
import { parseIp } from '../../../shared/formats/network/ip-range.js';
import { fingerprint } from '../../../shared/util/collections/fingerprint.js';
import type { Backend } from '../../apis/gateway/backend.js';
import { GATEWAY_EXPERIMENTAL_GROUP } from '../../apis/groups.js';
import { objectRefOf } from '../../apis/object-ref.js';
import { checkBackend } from '../checks/backend.js';
import type { Checked, PolicyCheck } from '../checks/checked.js';
import { backendConditions } from '../conditions/backend.js';
import type { Scope } from '../context.js';
import type { BackendTlsSettings } from '../policies/backend-tls-node.js';
import { resolveBackendTlsPolicy } from '../policies/backend-tls-policy.js';
import type { CertificateNode } from '../references/certificate-node.js';
import { resolveCertificates } from '../references/certificate.js';
import { findDestinationFault, namedEndpoint, serviceNamedBy } from '../references/destination.js';
import type { BackendTarget } from '../references/resolved-backend.js';
import type { XBackendNode } from './backend-node.js';

const PORT_NAME = 'backend';
const HTTP2: ReadonlySet<string> = new Set(['HTTP2', 'H2C', 'GRPC']);

/** The Service that lists the pods of an XBackend. Its name contains the UID, so it cannot be relied on in DNS. */
export function selectionServiceOf({ metadata: { namespace, name, uid = '' } }: Backend): string {
  return `xbackend-${fingerprint(`${namespace}/${name}/${uid}`).slice(0, 10)}`;
}

export function resolveRuleBackend(backend: Checked<Backend, PolicyCheck>, scope: Scope): XBackendNode {
  const { metadata, spec } = backend;
  const { namespace, name } = metadata;
  const id = `${namespace}/${name}`;
  const service = selectionServiceOf(backend);
  const { problem, certificate, ...tls } = resolveTls(backend, scope);
  const fault =
    (backend.check ?? checkBackend(backend)).fault ??
    findHostFault(spec.externalHostname?.hostname, scope) ??
    problem;
  const target = toTarget(backend, service, tls, scope);
  const node = { id, ref: objectRefOf('XBackend', backend), generation: metadata.generation ?? 0 };
  if (fault !== undefined)
    return { ...node, accepted: backendConditions.invalid(fault), target: { ...target, fault } };
  const exists = scope.lookup.find('services', `${namespace}/${service}`) !== undefined;
  const selector = spec.endpointSelector?.matchLabels;
  return {
    ...node,
    accepted: backendConditions.accepted(),
    target,
    ...(certificate && { certificate }),
    ...(selector && { selection: { service, portName: PORT_NAME, port: target.port, selector, exists } }),
  };
}

function toTarget(
  { metadata, spec }: Backend,
  service: string,
  tls: Pick<ResolvedTls, 'tls'>,
  { settings }: Scope,
): BackendTarget {
  const { externalHostname, sessionPersistence, protocol = '' } = spec;
  const port = spec.port.number ?? spec.port.port ?? 0;
  return {
    namespace: metadata.namespace,
    service,
    port,
    portName: PORT_NAME,
    transport: 'TCP',
    protocol: HTTP2.has(protocol) ? 'h2c' : 'http',
    backend: {
      name: metadata.name,
      ...(externalHostname && {
        endpoint: {
          ...namedEndpoint(externalHostname.hostname, port, settings),
          referrer: { kind: 'XBackend', namespace: metadata.namespace },
        },
      }),
      ...tls,
      ...(sessionPersistence && { sessionPersistence }),
    },
  };
}

/** An external hostname must not lead back into the cluster, past ReferenceGrants. */
function findHostFault(hostname: string | undefined, { settings, lookup }: Scope): Message | undefined {
  if (hostname === undefined) return undefined;
  const field = 'spec.externalHostname.hostname';
  if (parseIp(hostname)) return aboutField(field, 'must not be an IP address');
  const isBare =
    settings.allowedLocalNetworks !== undefined && !hostname.includes('.') && hostname !== 'localhost';
  if (isBare || hostname.endsWith('.cluster.local') || serviceNamedBy(hostname, lookup)) {
    return atField(field, `${hostname} is a name within the cluster; use a Service as the backend`);
  }
  const fault = findDestinationFault(hostname, settings);
  return fault === undefined ? undefined : atField(field, fault);
}

interface ResolvedTls {
  readonly tls?: BackendTlsSettings;
  readonly certificate?: CertificateNode;
  readonly problem?: Message;
}

/** `validation` means what it means in a BackendTLSPolicy. */
function resolveTls({ metadata, spec }: Backend, scope: Scope): ResolvedTls {
  const { mode, validation, clientCertificateRef } = spec.tls;
  if (mode === 'None' || !validation) return {};
  const policy = {
    apiVersion: '',
    kind: 'BackendTLSPolicy',
    metadata,
    spec: { targetRefs: [], validation },
  } as const;
  const { tls, accepted } = resolveBackendTlsPolicy(policy, scope);
  if (!tls)
    return {
      problem: mapProblems(accepted, (one) =>
        renameFields(one, (field) => field.replace('spec.validation', 'spec.tls.validation')),
      ),
    };
  if (!clientCertificateRef) return { tls };
  const from = {
    group: GATEWAY_EXPERIMENTAL_GROUP,
    kind: 'XBackend',
    namespace: metadata.namespace,
    field: 'spec.tls.clientCertificateRef',
  };
  const {
    certificates: [certificate],
    problem,
  } = resolveCertificates([clientCertificateRef], from, scope);
  if (!certificate) return { problem: problem ?? aboutField(from.field, 'has no certificate') };
  return { tls: { ...tls, clientCertificate: certificate.key }, certificate };
}
