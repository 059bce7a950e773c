import { compareText } from '../../shared/util/collections/collections.js';
import type { Condition } from '../apis/meta.js';
import type { ObjectRef, ParentReference } from '../apis/object-ref.js';
import type { OwnService, StatusAddress } from '../graph/addresses/address-outcome.js';
import type { AddressScope } from '../graph/addresses/address-scope.js';
import type { Reaches } from '../graph/addresses/load-balancer-reach.js';
import type { PodSelection } from '../graph/nodes/backend-node.js';
import type { List } from '../../shared/util/collections/list.js';

/**
 * The planned status of every object that this controller manages. `Programmed` assumes that every listener
 * can be opened. The engine's apply result is overlaid before anything is written.
 */
export type StatusPlan = List<PlannedStatus>;

/** The status of one object. Sorted by kind, namespace, name in the plan; the same object while nothing changed. */
export interface PlannedStatus {
  readonly object: ObjectRef;
  /** The generation that was translated: the status may be written onto no other. */
  readonly generation: number;
  readonly status: DesiredStatus;
}

export type DesiredStatus =
  | GatewayClassStatus
  | GatewayStatus
  | ListenerSetStatus
  | RouteStatus
  | PolicyStatus
  | IngressStatus
  | FilterStatus;

export interface FilterStatus {
  readonly shape: 'filter';
  readonly conditions: readonly Condition[];
  /** The version whose failures the status shows. It is not written to the API server. */
  readonly revision?: string;
  /** Another installation may write the same conditions. */
  readonly isShared?: true;
}

/** An Ingress has no status field for conditions. This process shows them, and publishes them as Events. */
export interface IngressStatus {
  readonly shape: 'ingress';
  readonly addresses: readonly StatusAddress[];
  readonly conditions: readonly Condition[];
}

export interface GatewayClassStatus {
  readonly shape: 'gatewayclass';
  readonly conditions: readonly Condition[];
  /** Sorted. */
  readonly supportedFeatures: readonly string[];
}

export interface GatewayStatus {
  readonly shape: 'gateway';
  /** Which clients can reach it; absent at the shared address. It is not written to the API server. */
  readonly scope?: AddressScope;
  /** Whether its load balancer is private or public. This is not written either. */
  readonly reaches?: Reaches;
  readonly conditions: readonly Condition[];
  readonly addresses: readonly StatusAddress[];
  readonly listeners: readonly ListenerStatus[];
  /** For pool addresses: those in the status that the plan was made from. It is not written to the API server. */
  readonly recordedAddresses?: readonly string[];
  /** Absent when the field is not to be written (the ListenerSet CRD is not installed). */
  readonly attachedListenerSets?: number;
}

export interface ListenerSetStatus extends Pick<
  GatewayStatus,
  'scope' | 'reaches' | 'conditions' | 'listeners'
> {
  readonly shape: 'listenerset';
}

export interface ListenerStatus {
  readonly name: string;
  readonly supportedKinds: readonly { readonly group: string; readonly kind: string }[];
  readonly attachedRoutes: number;
  readonly conditions: readonly Condition[];
  /** Keys of the IR listeners (sockets) that carry it; when one cannot be opened it is not programmed. */
  readonly sockets: readonly string[];
}

/** `status.parents[]`; entries of other controllers are kept. */
export interface RouteStatus {
  readonly shape: 'route';
  readonly parents: readonly ParentStatus[];
}

/** `parentRef` is copied from the spec with group, kind and namespace filled in. */
export interface ParentStatus {
  readonly parentRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
}

/** `status.ancestors[]`; entries of other controllers are kept. */
export interface PolicyStatus {
  readonly shape: 'policy';
  readonly ancestors: readonly AncestorStatus[];
}

export interface AncestorStatus {
  readonly ancestorRef: ParentReference;
  readonly controllerName: string;
  readonly conditions: readonly Condition[];
}

/**
 * The infrastructure of a Gateway: the labels and annotations that it must carry (GEP-1867), and the Service
 * that provides its address if its class requires one per Gateway. Planned only for Gateways that have any of
 * these.
 */
export interface PlannedInfrastructure {
  readonly gateway: ObjectRef;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly service?: OwnService;
}

/** The Service that lists the pods of an XBackend. */
export interface PlannedSelection extends PodSelection {
  readonly backend: ObjectRef;
}

/** A Service of this installation that the snapshot shows as no longer needed. A direct read must confirm that. */
export interface ObsoleteService {
  readonly service: ObjectRef;
  /** A Gateway or an IngressClass. */
  readonly owner: Omit<ObjectRef, 'uid'>;
  /** The version of the owner that gets its address elsewhere. Absent if the snapshot has no such Gateway. */
  readonly unneededBy?: ObjectVersion;
  /** The version of the GatewayClass that says so. */
  readonly gatewayClass?: ObjectVersion & { readonly name: string };
  /** The ConfigMap with the parameters of the class. */
  readonly parameters?: Pick<ObjectRef, 'namespace' | 'name'> & {
    readonly data: Readonly<Record<string, string>>;
  };
}

export interface ObjectVersion {
  readonly uid: string;
  readonly generation: number;
}

export type PlannedService = PlannedInfrastructure | PlannedSelection;

type ObjectName = Readonly<Record<'kind' | 'namespace' | 'name', string>>;

/** The order of statuses and Events in a plan. */
export function compareObjects(a: ObjectName, b: ObjectName): number {
  return compareText(a.kind, b.kind) || compareText(a.namespace, b.namespace) || compareText(a.name, b.name);
}
