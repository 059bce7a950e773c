/** Adds the BackendTLSPolicy for a port of a Service that the old gateway encrypts by its own settings. */

import { isDeepStrictEqual } from 'node:util';

import { ROUTE_KINDS } from '../../control-plane/apis/gap-scope.js';
import { GATEWAY_GROUP } from '../../control-plane/apis/groups.js';
import { type Fields, problemOf, shortened, type Workspace } from './conversion.js';
import type { SpecReader } from './spec-reader.js';

export const SKIP_VERIFY = 'trickstercache.org/insecure-skip-verify';

export interface ServicePort {
  readonly namespace: string;
  readonly name: string;
  readonly port?: number | undefined;
}

export interface BackendTls {
  readonly validation: Fields;
  readonly options?: Fields | undefined;
}

/** Rejects the reader's object if the policy is invalid, or would change the connections of another route. */
export function addServiceTls(reader: SpecReader, service: ServicePort, tls: BackendTls): void {
  const { workspace } = reader.conversion;
  const { namespace, name } = service;
  const { Service, BackendTLSPolicy } = workspace.cluster;
  const sectionName = sectionOf(workspace.cluster, service);
  const isCovered = [...BackendTLSPolicy.values()].some(
    ({ metadata, spec }) =>
      metadata.namespace === namespace &&
      spec.targetRefs.some(
        (ref) =>
          ref.kind === 'Service' && ref.name === name && (ref.sectionName ?? sectionName) === sectionName,
      ),
  );
  if (isCovered) return;
  const [apiVersion, kind] = [`${GATEWAY_GROUP}/v1`, 'BackendTLSPolicy'] as const;
  const spec = { targetRefs: [{ group: '', kind: 'Service', name, sectionName }], ...tls };
  const policy = policyNameOf(service, sectionName);
  const earlier = workspace.objects.get(`${kind} ${namespace}/${policy}`);
  const problem = problemOf(kind, apiVersion, spec);
  const title = `Service ${namespace}/${name}`;
  if (problem !== undefined) reader.reject('', `is not converted, because in a ${kind} ${problem}`);
  else if (earlier && !isDeepStrictEqual(earlier['spec'], spec))
    reader.reject('', `has other TLS settings for ${title} than another route: make them equal`);
  else if (
    hasPlainRoute(workspace, { ...service, port: sectionName === undefined ? undefined : service.port })
  )
    reader.reject('', `needs TLS to ${title}, which another route uses without it: add a second Service`);
  else {
    workspace.add({ apiVersion, kind, metadata: { name: policy, namespace }, spec });
    if (!Service.has(`${namespace}/${name}`))
      reader.differs('', `gets a ${kind} for all ports of ${title}, which is not in the input`);
  }
}

/** Whether a policy that was added for another route encrypts the connections to a port. */
export function isEncrypted({ objects, cluster }: Workspace, service: ServicePort): boolean {
  const policy = policyNameOf(service, sectionOf(cluster, service));
  return objects.has(`BackendTLSPolicy ${service.namespace}/${policy}`);
}

function sectionOf(
  { Service }: Workspace['cluster'],
  { namespace, name, port }: ServicePort,
): string | undefined {
  return Service.get(`${namespace}/${name}`)?.spec.ports.find((one) => one.port === port && one.name !== '')
    ?.name;
}

function policyNameOf({ name }: ServicePort, sectionName: string | undefined): string {
  return `${shortened([name, sectionName ?? []].flat().join('.'), 230)}-trickster`;
}

/** The old gateway reads the new policy too. Without a port, any port counts. */
function hasPlainRoute({ cluster }: Workspace, service: ServicePort): boolean {
  return ROUTE_KINDS.some((routeKind) =>
    [...cluster[routeKind].values()].some(({ metadata, spec }) =>
      (spec.rules ?? []).some(({ backendRefs = [] }) =>
        backendRefs.some(
          ({ kind, name, port, namespace = metadata.namespace }) =>
            kind === 'Service' &&
            name === service.name &&
            namespace === service.namespace &&
            (service.port ?? port) === port,
        ),
      ),
    ),
  );
}
