import { createHash } from 'node:crypto';

import { GATEWAY_EXPERIMENTAL_GROUP } from '../apis/groups.js';
import { GATEWAY_ANNOTATION } from '../graph/addresses/own-services.js';
import type { OwnService } from '../graph/addresses/own-service.js';
import type { PlannedInfrastructure, PlannedSelection } from '../planning/status-plan.js';
import { trimEnd } from '../../shared/util/text/cut-text.js';

const GATEWAY_NAME_LABEL = 'gateway.networking.k8s.io/gateway-name';

const MAX_LABEL = 63;
/** How much of a long name is kept before the hash that makes it unique. */
const PREFIX = 50;

/**
 * The Service that represents a Gateway's infrastructure. It has no selector and no address, so it carries no
 * traffic. It exists for the labels and annotations that platform tools select by (GEP-1867), and is deleted
 * with its Gateway.
 */
export function infrastructureService(
  { gateway, labels, annotations }: PlannedInfrastructure,
  apiVersion: string,
) {
  const { kind, namespace, name, uid } = gateway;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: serviceName(gateway),
      namespace,
      labels: { ...labels, [GATEWAY_NAME_LABEL]: labelValue(name) },
      annotations,
      ownerReferences: [{ apiVersion, kind, name, uid }],
    },
    spec: { clusterIP: 'None' },
  };
}

/**
 * The Service that provides the address of one Gateway. It is in the namespace of the pods, so the Gateway
 * cannot own it. The leader deletes it when its Gateway is deleted.
 */
export function addressService(
  { gateway, labels }: PlannedInfrastructure,
  { namespace, name, selector, ports, annotations, spec }: OwnService,
) {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name,
      namespace,
      labels: { ...labels, [GATEWAY_NAME_LABEL]: labelValue(gateway.name) },
      annotations: { ...annotations, [GATEWAY_ANNOTATION]: `${gateway.namespace}/${gateway.name}` },
    },
    spec: {
      ...spec,
      selector,
      ports: ports.map((one) => ({ ...one, name: `${one.protocol.toLowerCase()}-${String(one.port)}` })),
    },
  };
}

/** Exists only so that Kubernetes writes EndpointSlices for the pods of an XBackend, and is deleted with it. */
export function selectionService({ backend, service, portName, port, selector }: PlannedSelection) {
  const { kind, namespace, name, uid } = backend;
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: service,
      namespace,
      ownerReferences: [{ apiVersion: `${GATEWAY_EXPERIMENTAL_GROUP}/v1alpha1`, kind, name, uid }],
    },
    spec: {
      clusterIP: 'None',
      selector,
      ports: [{ name: portName, protocol: 'TCP', port, targetPort: port }],
    },
  };
}

/** A DNS label (RFC 1123), distinct for each Gateway of a namespace whatever its name is. */
export function serviceName({ name }: PlannedInfrastructure['gateway']): string {
  const readable = trimEnd(name.replaceAll(/[^a-z0-9-]/g, '-').slice(0, PREFIX), '-');
  return `gateway-${readable.slice(0, PREFIX - 8)}-${hashOf(name)}`;
}

function labelValue(name: string): string {
  return name.length <= MAX_LABEL ? name : `${trimEnd(name.slice(0, PREFIX), '-._')}-${hashOf(name)}`;
}

function hashOf(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 8);
}
