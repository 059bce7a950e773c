import { createHash } from 'node:crypto';

import { GATEWAY_NAME_LABEL, type Service } from '../apis/core/service.js';
import { GATEWAY_EXPERIMENTAL_GROUP } from '../apis/groups.js';
import type { OwnPort, OwnService } from '../graph/addresses/address-outcome.js';
import { GATEWAY_ANNOTATION } from '../graph/addresses/address-services.js';
import type { PlannedInfrastructure, PlannedSelection, PlannedService } from '../planning/status-plan.js';
import type { ObjectRef } from '../apis/object-ref.js';
import { valueAt } from '../kube/client/json.js';
import { sameValue } from '../kube/watch/same-value.js';
import { trimEnd } from '../../shared/util/text/cut-text.js';

const MAX_LABEL = 63;
/** How much of a long name is kept before the hash that makes it unique. */
const PREFIX = 50;

type Texts = Readonly<Record<string, string>>;

/** The fields of a Service that this controller owns, as the body of a server-side apply. */
export interface ServiceManifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly labels?: Texts;
    readonly annotations?: Texts;
    readonly ownerReferences?: readonly object[];
  };
  readonly spec: Omit<Partial<Service['spec']>, 'ports'> & {
    readonly ports?: readonly (OwnPort & { readonly name: string })[];
  };
}

export function manifestOf(planned: PlannedService, gatewayApiVersion: string): ServiceManifest {
  if ('backend' in planned) return selectionService(planned);
  return planned.service
    ? addressService(planned, planned.service)
    : infrastructureService(planned, gatewayApiVersion);
}

export function ownerOf(planned: PlannedService): ObjectRef {
  return 'backend' in planned ? planned.backend : planned.gateway;
}

/** Whether a Service has every field of the manifest. Further labels, annotations, ports and fields belong to others. */
export function conformsTo({ metadata, spec }: ServiceManifest, service: Service, kept?: Texts): boolean {
  const { ports = [], ...fields } = spec;
  const contains = (actual: unknown, wanted: object = {}): boolean =>
    Object.entries(wanted).every(([key, value]) => sameValue(valueAt(actual, key), value));
  return (
    contains(service.metadata.labels, metadata.labels) &&
    contains(service.metadata.annotations, { ...metadata.annotations, ...kept }) &&
    contains(service.spec, fields) &&
    ports.every(({ name: _name, ...port }) => service.spec.ports.some((one) => contains(one, port)))
  );
}

/**
 * The Service that represents a Gateway's infrastructure. It has no selector and no address, so it carries no
 * traffic. It exists for the labels and annotations that platform tools select by (GEP-1867), and is deleted
 * with its Gateway.
 */
function infrastructureService(
  { gateway, labels, annotations }: PlannedInfrastructure,
  apiVersion: string,
): ServiceManifest {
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
function addressService(
  { gateway, labels }: PlannedInfrastructure,
  { namespace, name, selector, ports, annotations, spec }: OwnService,
): ServiceManifest {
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
      ports: ports.map((one) => ({ ...one, name: `${one.protocol.toLowerCase()}-${one.port}` })),
    },
  };
}

/** Exists only so that Kubernetes writes EndpointSlices for the pods of an XBackend, and is deleted with it. */
function selectionService({ backend, service, portName, port, selector }: PlannedSelection): ServiceManifest {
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
function serviceName({ name }: PlannedInfrastructure['gateway']): string {
  const readable = trimEnd(name.replaceAll(/[^a-z0-9-]/g, '-').slice(0, PREFIX), '-');
  return `gateway-${readable.slice(0, PREFIX - 8)}-${hashOf(name)}`;
}

function labelValue(name: string): string {
  return name.length <= MAX_LABEL ? name : `${trimEnd(name.slice(0, PREFIX), '-._')}-${hashOf(name)}`;
}

function hashOf(name: string): string {
  return createHash('sha256').update(name).digest('hex').slice(0, 8);
}
