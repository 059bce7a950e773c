/** Describes the problems that `status` finds in endpoints and traffic as Events of the objects that they affect. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { type ObjectRef, objectRefOf } from '../../control-plane/apis/object-ref.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { labelOf } from '../management/api/format.js';
import type { Problem } from '../management/api/overview.js';
import { backendId, objectId } from './object-ids.js';
import { hasNoPods } from './service-slices.js';

/** The messages contain no counts or addresses, so that a repeated outage is one Event with a count. */
const MESSAGES = {
  NoEndpoints: (backends: string) => `No endpoint of ${backends} is ready`,
  EndpointsFailing: (backends: string) => `All endpoints of ${backends} are failing`,
  FailingOver: (backends: string) => `Requests for ${backends} fail over to another backend`,
  HighErrorRate: (backends: string) =>
    `A high share of the requests for ${backends || 'the route'} got a server error in the last minute`,
};

type OutageReason = keyof typeof MESSAGES;

interface Finding {
  /** The id of a route or Service. */
  readonly subject: string;
  readonly reason: OutageReason;
  /** Absent if the gateway itself sends the errors. */
  readonly backend?: string;
}

export interface OutageSources {
  readonly cluster: ClusterSnapshot;
  readonly isStandalone: boolean;
  readonly ofBackends: readonly Problem[];
  readonly ofErrorShares: readonly Problem[];
  /** With the ids of the backends whose requests go elsewhere. */
  readonly failovers: readonly { readonly subject: string; readonly replaced: readonly string[] }[];
  readonly impaired: readonly UpstreamHealth[];
}

/** The outages of one moment. */
export interface Outages {
  /** At most one for each object and reason. */
  readonly events: readonly PlannedEvent[];
  /** Whether the object is a route in service or an existing Service. An object that is neither has not recovered. */
  readonly isServed: (object: ObjectRef) => boolean;
  /** The ids of the routes in service. */
  readonly routes: ReadonlySet<string>;
}

export function outagesOf(sources: OutageSources, routes: ReadonlySet<string>): Outages {
  const groups = Map.groupBy(findingsOf(sources), ({ subject, reason }) => `${subject} ${reason}`);
  return {
    events: [...groups.values()].flatMap((findings) => eventOf(findings, sources) ?? []),
    isServed: (object) =>
      (object.kind === 'Service' || routes.has(objectId(object))) &&
      objectOf(objectId(object), sources.cluster)?.uid === object.uid,
    routes,
  };
}

function findingsOf({ ofBackends, ofErrorShares, failovers, impaired }: OutageSources): readonly Finding[] {
  const ofRoutes = ({ subject, routes }: Problem, reason: OutageReason): readonly Finding[] =>
    routes?.map((route) => ({ subject: route, reason, backend: subject })) ?? [{ subject, reason }];
  return [
    // A warning about a backend leaves it endpoints that work.
    ...ofBackends
      .filter(({ severity }) => severity === 'error')
      .flatMap((problem) =>
        ofRoutes(problem, problem.id === 'NoEndpoints' ? 'NoEndpoints' : 'EndpointsFailing'),
      ),
    ...ofErrorShares.flatMap((problem) => (problem.responses ? ofRoutes(problem, 'HighErrorRate') : [])),
    ...failovers.flatMap(({ subject, replaced }) =>
      replaced.map((backend): Finding => ({ subject, reason: 'FailingOver', backend })),
    ),
    ...impaired.flatMap(serviceFindings),
  ];
}

/** The owners of a Service also learn that its health checks fail, because its routes can be in other namespaces. */
function serviceFindings({ upstream, endpoints, out }: UpstreamHealth): readonly Finding[] {
  const service = parseObjectKey(upstream);
  if (service.kind !== 'Service' || out.length < endpoints) return [];
  return [{ subject: objectId(service), reason: 'EndpointsFailing', backend: backendId(upstream) }];
}

function eventOf(
  findings: readonly Finding[],
  { cluster, isStandalone }: OutageSources,
): PlannedEvent | undefined {
  const [first] = findings;
  const object = first && objectOf(first.subject, cluster);
  if (!object) return undefined;
  const { reason } = first;
  const backends = findings.flatMap(({ backend }) => backend ?? []);
  const names = [...new Set(backends.map((backend) => nameOf(backend, object)))].sort(compareText);
  const message = MESSAGES[reason](names.join(' and '));
  // Failed requests are a warning whatever their cause.
  const isScaledToZero =
    reason !== 'HighErrorRate' && !isStandalone && backends.every((backend) => hasNoPods(backend, cluster));
  return isScaledToZero
    ? {
        object,
        type: 'Normal',
        reason,
        message: `${message}: it is scaled to zero, or no running pod matches its selector`,
      }
    : { object, type: 'Warning', reason, message };
}

/** A route has written the names of its backends, but an Ingress can get the default backend of its class. */
function nameOf(backend: string, { kind, namespace }: ObjectRef): string {
  const isForeign = kind === 'Ingress' && parseObjectKey(backend).namespace !== namespace;
  return isForeign ? 'a backend in another namespace' : labelOf(backend);
}

function objectOf(id: string, cluster: ClusterSnapshot): ObjectRef | undefined {
  const { kind: text, namespace, name } = parseObjectKey(id);
  const kind = KINDS.find((one) => one.kind === text)?.kind;
  const object = kind && cluster[kind].get(`${namespace}/${name}`);
  return object && objectRefOf(kind, object);
}
