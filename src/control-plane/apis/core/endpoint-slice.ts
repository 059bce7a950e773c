import { Type } from '@sinclair/typebox';

import { namespaced, openOneOf, portNumber, type Described } from '../schema.js';

export const SERVICE_NAME_LABEL = 'kubernetes.io/service-name';

const names = () => Type.Optional(Type.Array(Type.Object({ name: Type.String() })));

/** Absent `ready` counts as true, absent `serving` as `ready`, absent `terminating` as false. */
export const EndpointSchema = Type.Object(
  {
    addresses: Type.Array(Type.String(), { minItems: 1, maxItems: 100 }),
    conditions: Type.Optional(
      Type.Object({
        ready: Type.Optional(Type.Boolean()),
        serving: Type.Optional(Type.Boolean()),
        terminating: Type.Optional(Type.Boolean()),
      }),
    ),
    zone: Type.Optional(Type.String()),
    nodeName: Type.Optional(Type.String()),
    /** The zones and nodes whose clients should prefer this endpoint. */
    hints: Type.Optional(Type.Object({ forZones: names(), forNodes: names() })),
    /** By this, a replica of the gateway finds its own endpoint, and so its zone. It also tells a pod's version. */
    targetRef: Type.Optional(
      Type.Object(
        { name: Type.Optional(Type.String()) },
        { unread: ['apiVersion', 'kind', 'namespace', 'uid', 'resourceVersion', 'fieldPath'] },
      ),
    ),
  },
  { unread: ['hostname', 'deprecatedTopology'] },
);
export type Endpoint = Described<typeof EndpointSchema>;

/** An address that the name of an ExternalName Service has resolved to. */
export type ResolvedEndpoint = Endpoint & {
  /** The ports that belong to other namespaces there. */
  readonly foreignPorts?: readonly number[];
};

export const EndpointPortSchema = Type.Object({
  name: Type.String({ default: '' }),
  protocol: openOneOf(['TCP', 'UDP', 'SCTP'], { default: 'TCP' }),
  port: Type.Optional(portNumber()),
  appProtocol: Type.Optional(Type.String()),
});
export type EndpointPort = Described<typeof EndpointPortSchema>;

/** The Service it belongs to is in the label `kubernetes.io/service-name`. */
export const EndpointSliceSchema = namespaced(
  'EndpointSlice',
  'discovery.k8s.io/v1',
  {
    addressType: openOneOf(['IPv4', 'IPv6', 'FQDN']),
    endpoints: Type.Array(EndpointSchema, { default: [], maxItems: 1000 }),
    ports: Type.Array(EndpointPortSchema, { default: [], maxItems: 20_000 }),
  },
  { unread: [] },
);
export type EndpointSlice = Described<typeof EndpointSliceSchema>;

/** Marks the slices that the standalone mode makes from a Service's endpoint annotation. */
export const ANNOTATION_SLICE_LABEL = 'trickstercache.org/from-annotation';

/** The `namespace/name` of the Service of an EndpointSlice, if it has one. */
export function serviceKeysOfSlice({ metadata }: EndpointSlice): readonly string[] {
  const service = metadata.labels?.[SERVICE_NAME_LABEL];
  return service === undefined ? [] : [`${metadata.namespace}/${service}`];
}
