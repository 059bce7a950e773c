import { ANNOTATION_SLICE_LABEL } from '../apis/core/endpoint-slice.js';
import type { Service } from '../apis/core/index.js';
import { impliedName } from '../apis/ingress/implied-names.js';
import { parseObject } from '../apis/validate.js';
import { fieldPath, type FieldProblem } from '../apis/validation/field-problem.js';
import { parseIp } from '../../shared/formats/network/ip-range.js';
import { objectKey, type ReadObject } from './read-object.js';

/** `host:port`, several separated by commas; `name=host:port` is for the Service's port of that name only. */
export const ENDPOINT_ANNOTATION = 'trickstercache.org/endpoint';

interface AnnotatedEndpoint {
  /** The name of a port of the Service. If absent, the endpoint applies to all ports. */
  readonly portName?: string;
  readonly addressType: 'IPv4' | 'IPv6' | 'FQDN';
  readonly address: string;
  readonly port: number;
}

export function isAnnotated({ metadata }: Service): boolean {
  return metadata.annotations?.[ENDPOINT_ANNOTATION] !== undefined;
}

/**
 * The slices of a Service whose endpoints are listed in its annotation. With files, no other controller
 * creates them.
 */
export function serviceSlices(service: Service): readonly ReadObject[] {
  const endpoints = itemsOf(service).flatMap((item) => parseEndpoint(item, service) ?? []);
  // All addresses in a slice share its ports and its address family.
  const groups = Map.groupBy(
    endpoints,
    ({ portName = '', addressType, port }) => `${portName}/${addressType}/${port}`,
  );
  return [...groups.values()].flatMap((group, index) => toSlice(service, group, index));
}

export function endpointProblems(service: Service): readonly FieldProblem[] {
  return itemsOf(service).flatMap((item) => (parseEndpoint(item, service) ? [] : problemOf(item, service)));
}

/** An annotation without entries counts as one invalid entry. */
function itemsOf({ metadata }: Service): readonly string[] {
  const text = metadata.annotations?.[ENDPOINT_ANNOTATION];
  return text === undefined ? [] : (text.match(/[^,\s]+/g) ?? [text]);
}

/** The engine resolves a hostname when it connects, and follows its DNS changes. */
function parseEndpoint(item: string, { spec }: Service): AnnotatedEndpoint | undefined {
  const [, portName, bracketed, plain = '', port] =
    /^(?:([a-z0-9-]+)=)?(?:\[([^\]]+)\]|([^[\]:]+)):(\d{1,5})$/.exec(item) ?? [];
  const address = bracketed ?? plain;
  const addressType = addressTypeOf(address);
  const number = Number(port);
  if (!addressType || !(number >= 1 && number <= 65535)) return undefined;
  if (portName !== undefined && !spec.ports.some(({ name }) => name === portName)) return undefined;
  return { ...(portName !== undefined && { portName }), addressType, address, port: number };
}

function addressTypeOf(address: string): AnnotatedEndpoint['addressType'] | undefined {
  const ip = parseIp(address);
  if (ip) return ip.version === 4 ? 'IPv4' : 'IPv6';
  const labels = address.split('.');
  // A last label of digits is a mistyped IP address. Compose allows underscores in the names of services.
  return labels.every((label) => /^\w[\w-]{0,62}$/.test(label)) && !/^\d+$/.test(labels.at(-1) ?? '')
    ? 'FQDN'
    : undefined;
}

function problemOf(item: string, { spec }: Service): FieldProblem {
  const names = spec.ports.flatMap(({ name }) => (name === '' ? [] : [name]));
  const named =
    names.length > 0 ? ` (or "name=IP:port" with a port of the Service: ${names.join(', ')})` : '';
  return {
    path: fieldPath('metadata.annotations', ENDPOINT_ANNOTATION),
    message: `must be "IP:port" or "hostname:port", several separated by commas${named}, not ${JSON.stringify(item)}`,
  };
}

function toSlice(
  { metadata, spec }: Service,
  group: readonly AnnotatedEndpoint[],
  index: number,
): ReadObject[] {
  const [first] = group;
  if (!first) return [];
  const ports = spec.ports.filter(({ name }) => first.portName === undefined || name === first.portName);
  const parsed = parseObject('EndpointSlice', {
    metadata: {
      name: `${metadata.name}-annotation-${index}`,
      namespace: metadata.namespace,
      labels: { 'kubernetes.io/service-name': metadata.name, [ANNOTATION_SLICE_LABEL]: 'true' },
    },
    addressType: first.addressType,
    endpoints: group.map(({ address }) => ({ addresses: [address] })),
    ports: ports.map(({ name, protocol, appProtocol }) => ({
      name,
      protocol,
      appProtocol,
      port: first.port,
    })),
  });
  if ('problems' in parsed) return [];
  const { namespace, name: plain } = parsed.object.metadata;
  // Translation accepts hostnames only in a slice with a name that no user can give.
  const name = first.addressType === 'FQDN' ? impliedName(plain) : plain;
  const object = { ...parsed.object, metadata: { ...parsed.object.metadata, name } };
  return [{ key: objectKey('EndpointSlice', namespace, name), object, lineOf: () => 1 }];
}
