import { GATEWAY_NAMESPACE, ingressOfRoute, isImplied } from '../apis/ingress/implied-names.js';
import { keyOf, type Condition } from '../apis/meta.js';
import { objectRefOf } from '../apis/object-ref.js';
import type { StatusAddress } from '../graph/addresses/gateway-address.js';
import type { Ingress } from '../apis/ingress/index.js';
import { StableValues } from '../graph/memory/memo.js';
import { groupBy } from '../util/collections.js';
import { isBad } from '../planning/condition-state.js';
import { type PlannedEvent, warning } from '../planning/events.js';
import { inOrder } from '../planning/plan-events.js';
import { byObject, type PlannedStatuses } from '../planning/plan-statuses.js';
import type { ParentStatus, PlannedStatus } from '../planning/status-plan.js';
import type { AnnotationProblem } from './annotations/annotation-reader.js';
import { NO_DEFAULT } from './default-certificate.js';
import type { ServedIngress } from './served-ingress.js';

/** Made of single Ingresses, whose names they have. */
const INGRESS_KINDS: ReadonlySet<string> = new Set([
  'HTTPRoute',
  'TricksterTrafficPolicy',
  'TricksterCachePolicy',
]);

/** Says of Ingresses what was planned to say of the objects that they became. */
export class IngressPlanner {
  readonly #statuses = new StableValues<PlannedStatus>();

  plan(planned: PlannedStatuses, served: readonly ServedIngress[]): PlannedStatuses {
    if (served.length === 0) return planned;
    const real = planned.statuses.filter(({ object }) => !isImplied(object));
    const parents = parentsByIngress(
      planned.statuses,
      new Map(served.map((one) => [keyOf(one.ingress), one])),
    );
    const addresses = addressesByClass(planned.statuses);
    const statuses = served.map((one) => {
      const key = keyOf(one.ingress);
      return this.#statuses.keep(key, statusOf(one, parents.get(key) ?? [], addresses));
    });
    this.#statuses.endGeneration();
    return {
      statuses: [...real, ...statuses].sort(byObject),
      events: inOrder([...saidOf(planned.events, served), ...served.flatMap(ownEvents)]),
    };
  }
}

function parentsByIngress(
  statuses: readonly PlannedStatus[],
  ingresses: ReadonlyMap<string, ServedIngress>,
): ReadonlyMap<string, readonly ParentStatus[]> {
  const byIngress = new Map<string, ParentStatus[]>();
  for (const { object, status } of statuses) {
    const made = object.kind === 'HTTPRoute' ? ingressOfRoute(object.name) : undefined;
    if (!made || status.shape !== 'route') continue;
    const key = `${object.namespace}/${made.name}`;
    const ingress = ingresses.get(key);
    if (!ingress) continue;
    const parents = status.parents.map((parent) => ({
      ...parent,
      conditions: parent.conditions.map((condition) => ({
        ...condition,
        message: withFieldsOf(ingress, made.index, condition.message),
      })),
    }));
    byIngress.set(key, [...(byIngress.get(key) ?? []), ...parents]);
  }
  return byIngress;
}

function addressesByClass(statuses: readonly PlannedStatus[]): ReadonlyMap<string, readonly StatusAddress[]> {
  return new Map(
    statuses.flatMap(({ object, status }) =>
      object.namespace === GATEWAY_NAMESPACE && status.shape === 'gateway'
        ? [[object.name, status.addresses] as const]
        : [],
    ),
  );
}

function statusOf(
  { ingress, className }: ServedIngress,
  parents: readonly ParentStatus[],
  addresses: ReadonlyMap<string, readonly StatusAddress[]>,
): PlannedStatus {
  const conditions = parents.flatMap((parent) => parent.conditions);
  return {
    object: objectRefOf('Ingress', ingress),
    generation: ingress.metadata.generation ?? 0,
    status: {
      shape: 'ingress',
      addresses: addresses.get(className) ?? [],
      conditions: ['Accepted', 'ResolvedRefs'].flatMap((type) => worst(type, conditions) ?? []),
    },
  };
}

/** One bad part makes the whole bad; the message says which. */
function worst(type: string, conditions: readonly Condition[]): Condition | undefined {
  const ofType = conditions.filter((condition) => condition.type === type);
  return ofType.find(isBad) ?? ofType[0];
}

function saidOf(events: readonly PlannedEvent[], served: readonly ServedIngress[]): readonly PlannedEvent[] {
  const byKey = new Map(served.map((one) => [keyOf(one.ingress), one]));
  const certified = certifiedIngresses(served);
  return events.flatMap((event) => {
    const { kind, namespace, name } = event.object;
    if (!isImplied(event.object)) return [event];
    if (kind === 'ListenerSet') return certificateEvents(event, certified);
    const made = INGRESS_KINDS.has(kind) ? ingressOfRoute(name) : undefined;
    const one = made && byKey.get(`${namespace}/${made.name}`);
    if (!one) return [];
    const message = withFieldsOf(one, made.index, event.message);
    return [{ ...event, object: objectRefOf('Ingress', one.ingress), message }];
  });
}

function ownEvents({ ingress, traits, withoutCertificate = [] }: ServedIngress): readonly PlannedEvent[] {
  const ref = objectRefOf('Ingress', ingress);
  return [
    ...(traits.problems ?? []).map((problem) =>
      warning(
        ref,
        problem.type === 'invalid' ? 'InvalidAnnotation' : 'UnsupportedAnnotation',
        describe(problem),
      ),
    ),
    ...withoutCertificate.map((field) => warning(ref, 'InvalidCertificate', `${field} ${NO_DEFAULT}`)),
  ];
}

function describe({ annotation, configMap, message, isGuard }: AnnotationProblem): string {
  const place =
    configMap === undefined
      ? `metadata.annotations["${annotation}"]`
      : `ConfigMap ${configMap}${annotation === '' ? '' : `: ${annotation}`}`;
  return `${place} ${message}${isGuard ? '; requests are answered 503 until it is mended or removed' : ''}`;
}

/** Ingresses by the hosts that they bring certificates for; of one that lists none those of every host are its. */
function certifiedIngresses(served: readonly ServedIngress[]): ReadonlyMap<string, readonly Ingress[]> {
  const places = served.flatMap(({ ingress }) => {
    const { metadata, spec } = ingress;
    const hosts = (spec.tls ?? []).flatMap(({ hosts: listed = [] }) => (listed.length > 0 ? listed : [ANY]));
    return [...new Set(hosts)].map((host) => ({ key: `${metadata.namespace} ${host}`, ingress }));
  });
  return new Map(
    [...groupBy(places, ({ key }) => key)].map(([key, some]) => [key, some.map(({ ingress }) => ingress)]),
  );
}

const ANY = '';

/** What concerns the certificate of a host is said of each Ingress that brings one for it. */
function certificateEvents(
  event: PlannedEvent,
  certified: ReturnType<typeof certifiedIngresses>,
): readonly PlannedEvent[] {
  const { namespace } = event.object;
  const concerned = [ANY, event.part ?? ANY].flatMap((host) => certified.get(`${namespace} ${host}`) ?? []);
  return [...new Set(concerned)].map((ingress) => ({ ...event, object: objectRefOf('Ingress', ingress) }));
}

/** Fields of the route by the names that they have in the Ingress. */
function withFieldsOf({ hosts }: ServedIngress, host: number, message: string): string {
  const paths = hosts[host]?.paths ?? [];
  return message.replace(
    /spec\.rules\[(\d+)\]\.backendRefs\[0\]/g,
    (_text, index: string) =>
      `${paths[Number(index)]?.field ?? 'spec.defaultBackend'}${paths[Number(index)] ? '.backend' : ''}`,
  );
}
