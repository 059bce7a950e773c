/** Describes the problems that `status` finds in endpoints and traffic as outages of the objects that they affect. */
import type { ClusterSnapshot } from '../../control-plane/apis/cluster-snapshot.js';
import { KINDS } from '../../control-plane/apis/kinds.js';
import { type ObjectRef, objectRefOf } from '../../control-plane/apis/object-ref.js';
import type { PlannedEvent } from '../../control-plane/planning/events.js';
import { parseObjectKey } from '../../shared/formats/object-keys.js';
import type { UpstreamHealth } from '../../shared/ir/endpoint-health.js';
import type { Upstream } from '../../shared/ir/upstream.js';
import { compareText } from '../../shared/util/collections/collections.js';
import { lazy } from '../../shared/util/lazy.js';
import { labelOf } from '../management/api/format.js';
import type { Problem } from '../management/api/overview.js';
import { FAILURE_LIFETIME_MS } from './backend-failures.js';
import type { EndpointState, EndpointStates } from './endpoint-states.js';
import { errorShareProblems, hasBackendSuccesses, hasSuccesses, type PairResponses } from './error-shares.js';
import { backendId, objectId } from './object-ids.js';
import type { RouteIndex } from './route-index.js';
import { hasNoPods } from './service-slices.js';

/** The messages contain no counts or addresses, so that a repeated outage is one Event with a count. */
const MESSAGES = {
  NoEndpoints: (backends: string) => `No endpoint of ${backends} is ready`,
  EndpointsFailing: (backends: string) => `All endpoints of ${backends} are failing or not responding`,
  FailingOver: (backends: string) => `Requests for ${backends} fail over to another backend`,
  HighErrorRate: (backends: string) =>
    `A high share of the requests for ${backends || 'the route'} got a server error in the last minute`,
};

interface Symptom {
  /** The id of a route or Service. */
  readonly subject: string;
  readonly reason: keyof typeof MESSAGES;
  /** Absent if the gateway itself sends the errors. */
  readonly backend?: string;
}

/** What one check has found about one backend of an object. */
export interface Finding extends Symptom {
  readonly object: ObjectRef;
  /** The backend as the Event names it. */
  readonly label: string | undefined;
  readonly isScaledToZero: boolean;
  /** By endpoint address: the time from which the state `ready` is no evidence, because the failure may have expired. */
  readonly expiries: ReadonlyMap<string, number>;
}

interface OutageSources {
  readonly cluster: ClusterSnapshot;
  readonly isStandalone: boolean;
  readonly upstreams: Iterable<Upstream>;
  readonly index: RouteIndex;
  /** The ids of the routes in service. */
  readonly routes: ReadonlySet<string>;
  readonly states: EndpointStates;
  readonly ofBackends: readonly Problem[];
  readonly responses: readonly PairResponses[];
  readonly impaired: readonly UpstreamHealth[];
  readonly nowMs: number;
}

/** The outages of one moment, and the evidence that earlier ones have ended. */
export class Outages {
  readonly #sources: OutageSources;
  /** One Service port may be several upstreams. */
  readonly #upstreams = lazy(() => Map.groupBy(this.#sources.upstreams, ({ key }) => backendId(key)));
  readonly #byRoute = lazy(() => Map.groupBy(this.#sources.responses, ({ route }) => route));
  readonly #byBackend = lazy(() => Map.groupBy(this.#sources.responses, ({ backend }) => backend));

  constructor(sources: OutageSources) {
    this.#sources = sources;
  }

  get routes(): ReadonlySet<string> {
    return this.#sources.routes;
  }

  findings(): readonly Finding[] {
    const { cluster, isStandalone } = this.#sources;
    const expiries = new Map<string, Finding['expiries']>();
    return this.#symptoms().flatMap((symptom) => {
      const { subject, reason, backend = '' } = symptom;
      const object = objectOf(subject, cluster);
      if (!object) return [];
      return {
        ...symptom,
        object,
        label: backend === '' ? undefined : this.#labelOf(backend, object),
        // Failed requests are a warning whatever their cause.
        isScaledToZero: reason !== 'HighErrorRate' && !isStandalone && hasNoPods(backend, cluster),
        expiries: expiries.getOrInsertComputed(backend, () => this.#expiriesOf(backend)),
      };
    });
  }

  /** Whether the object is a route in service or an existing Service. Other objects get no `Resolved`. */
  isServed(object: ObjectRef): boolean {
    const id = objectId(object);
    const { routes, cluster } = this.#sources;
    return (object.kind === 'Service' || routes.has(id)) && objectOf(id, cluster)?.uid === object.uid;
  }

  /** Whether there is evidence of recovery. Findings from traffic also disappear when the traffic stops. */
  hasRecovered({ subject, object, reason, backend, expiries }: Finding): boolean {
    const { index, states, nowMs } = this.#sources;
    const ofRoute = this.#byRoute().get(subject) ?? [];
    if (backend === undefined) return hasSuccesses(ofRoute);
    const upstreams = this.#upstreams().get(backend) ?? [];
    const isUsed = object.kind === 'Service' ? upstreams.length > 0 : index.uses(subject, backend, states);
    if (!isUsed) return true;
    // A deleted Service has no upstream.
    if (reason === 'NoEndpoints') return upstreams.length > 0;
    if (reason === 'HighErrorRate')
      return hasBackendSuccesses(ofRoute.filter((one) => one.backend === backend));
    // The responses of the last minute can be older than the outage, so they count only with a ready endpoint.
    const hasResponded = hasBackendSuccesses(this.#byBackend().get(backend) ?? []);
    return upstreams
      .flatMap((upstream) => states.of(upstream))
      .some(
        ({ address, state }) =>
          state === 'ready' && (hasResponded || nowMs < (expiries.get(address) ?? Infinity)),
      );
  }

  #symptoms(): readonly Symptom[] {
    const { ofBackends, responses, index, states, impaired } = this.#sources;
    const ofRoutes = ({ subject, routes }: Problem, reason: Symptom['reason']): readonly Symptom[] =>
      routes?.map((route) => ({ subject: route, reason, backend: subject })) ?? [{ subject, reason }];
    const endpointsOf = ({ subject }: Problem): readonly (readonly EndpointState[])[] =>
      (this.#upstreams().get(subject) ?? []).map((one) => states.of(one)).filter((all) => all.length > 0);
    return [
      ...ofBackends.flatMap((found) => {
        const routes = new Set([...(found.routes ?? []), ...index.authenticatedBy(found.subject)]);
        const problem = { ...found, routes: [...routes] };
        if (problem.id === 'NoEndpoints') return ofRoutes(problem, 'NoEndpoints');
        return endpointsOf(problem).some((all) => all.every(isDown))
          ? ofRoutes(problem, 'EndpointsFailing')
          : [];
      }),
      // Another problem may explain the errors, but does not say that clients were affected.
      ...errorShareProblems(responses, []).flatMap((problem) => {
        if (problem.responses) return ofRoutes(problem, 'HighErrorRate');
        // The backend hangs, unless the clients were waiting for its first endpoint.
        return endpointsOf(problem).length > 0 ? ofRoutes(problem, 'EndpointsFailing') : [];
      }),
      ...index
        .failovers(states)
        .flatMap(({ subject, replaced }) =>
          replaced.map((backend): Symptom => ({ subject, reason: 'FailingOver', backend })),
        ),
      ...impaired.flatMap(serviceSymptoms),
    ];
  }

  /**
   * A success clears a remembered failure, and only a passed health check restores an unhealthy endpoint. A timer ends an
   * ejection, and the state of an HTTP endpoint does not show that it hangs, so those endpoints need a response.
   */
  #expiriesOf(backend: string): Finding['expiries'] {
    const entries = (this.#upstreams().get(backend) ?? []).flatMap((upstream) =>
      this.#sources.states.of(upstream).map(({ address, failure, health }) => {
        if (failure) return [address, failure.atMs + FAILURE_LIFETIME_MS] as const;
        const failsHealthCheck = health !== undefined && health.backInMs === undefined;
        return [address, failsHealthCheck || upstream.protocol === 'stream' ? Infinity : -Infinity] as const;
      }),
    );
    return new Map(entries);
  }

  /** An Event names a backend of another namespace only if the route does. A class or a Gateway's policy can add others. */
  #labelOf(backend: string, object: ObjectRef): string {
    const isKnown =
      parseObjectKey(backend).namespace === object.namespace ||
      (object.kind !== 'Ingress' && this.#sources.index.hasBackend(objectId(object), backend));
    return isKnown ? labelOf(backend) : 'a backend in another namespace';
  }
}

/** The Event for findings that differ only in their backend. The failures of terminating pods need none. */
export function eventOf(findings: readonly Finding[]): PlannedEvent | undefined {
  const [first] = findings;
  if (!first) return undefined;
  const { object, reason, isScaledToZero } = first;
  const labels = [...new Set(findings.flatMap(({ label }) => label ?? []))].sort(compareText);
  const message = MESSAGES[reason](labels.join(' and '));
  if (!isScaledToZero) return { object, type: 'Warning', reason, message };
  if (reason === 'EndpointsFailing') return undefined;
  const cause = 'it is scaled to zero, or no running pod matches its selector';
  return { object, type: 'Normal', reason, message: `${message}: ${cause}` };
}

/** A single failed request is remembered for minutes, but says little about an endpoint. */
function isDown({ health, failure }: EndpointState): boolean {
  return health !== undefined || failure?.isRepeated === true;
}

/** The owners of a Service also learn that its health checks fail, because its routes can be in other namespaces. */
function serviceSymptoms({ upstream, endpoints, out }: UpstreamHealth): readonly Symptom[] {
  const service = parseObjectKey(upstream);
  if (service.kind !== 'Service' || out.length < endpoints) return [];
  return [{ subject: objectId(service), reason: 'EndpointsFailing', backend: backendId(upstream) }];
}

function objectOf(id: string, cluster: ClusterSnapshot): ObjectRef | undefined {
  const { kind: text, namespace, name } = parseObjectKey(id);
  const kind = KINDS.find((one) => one.kind === text)?.kind;
  const object = kind && cluster[kind].get(`${namespace}/${name}`);
  return object && objectRefOf(kind, object);
}
