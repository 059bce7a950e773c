/**
 * How much a snapshot knows, and what follows from that. A source is current unless a gap names it. An object that is
 * absent from a source with a gap is unknown: it is neither missing nor deleted.
 */
import type { Kind } from './kinds.js';
import type { KubernetesObject } from './meta.js';

/** A source that is not current. */
export interface SourceGap {
  /** One of our kinds, or `plural.group` of another implementation's. */
  readonly kind: string;
  /** Absent: all namespaces. */
  readonly namespace?: string;
  /** Set if the source is a single object. */
  readonly name?: string;
  /** A stale source was read earlier and may have changed. An unreadable one is forbidden or was never read. */
  readonly state: 'stale' | 'unreadable';
  /** Whether changes in its scope wait until the source is current. */
  readonly blocksChanges: boolean;
  /** Set for the Services that record which pod ports belong to the addresses of Gateways. */
  readonly holdsPodPorts?: boolean;
  /** The cause. Absent during a brief interruption, such as the renewal of a watch, which is not reported. */
  readonly problem?: string;
}

/**
 * What happens to a change of each kind while changes are blocked:
 * - `exposes`: additions and edits wait. A deletion closes what it can without handing requests to another route.
 * - `restricts`: everything waits, except a new traffic policy, because restrictions are cumulative.
 * - `credentials`: everything applies, so that certificates are renewed and passwords revoked.
 * - `neutral`: everything applies. Only these kinds block nothing when they are not current themselves.
 */
export const ACCESS_ROLES = {
  GatewayClass: 'exposes',
  Gateway: 'exposes',
  ListenerSet: 'exposes',
  HTTPRoute: 'exposes',
  GRPCRoute: 'exposes',
  TLSRoute: 'exposes',
  TCPRoute: 'exposes',
  UDPRoute: 'exposes',
  ReferenceGrant: 'exposes',
  XBackend: 'exposes',
  IngressClass: 'exposes',
  Ingress: 'exposes',
  BackendTLSPolicy: 'restricts',
  TricksterCachePolicy: 'restricts',
  TricksterTrafficPolicy: 'restricts',
  TricksterFilter: 'restricts',
  ConfigMap: 'restricts',
  Namespace: 'restricts',
  Secret: 'credentials',
  XBackendTrafficPolicy: 'neutral',
  XTelemetryPolicy: 'neutral',
  AddressPool: 'neutral',
  CachePurge: 'neutral',
  TricksterQuery: 'neutral',
  Service: 'neutral',
  EndpointSlice: 'neutral',
  ClusterTrustBundle: 'neutral',
} as const satisfies Record<Kind, 'exposes' | 'restricts' | 'credentials' | 'neutral'>;

/** What a deleted route refers to while changes wait. No object can have this name, so the route fails closed. */
export const DELETED_ROUTE = '(deleted route)';

interface WithGaps {
  readonly gaps?: readonly SourceGap[];
}

interface Subject {
  readonly kind: string;
  /** Absent: any namespace. */
  readonly namespace?: string;
  readonly name?: string;
}

/** The gap of the source that holds these objects, if it has one. */
export function gapOf({ gaps = [] }: WithGaps, { kind, namespace, name }: Subject): SourceGap | undefined {
  return gaps.find(
    (gap) =>
      gap.kind === kind &&
      (gap.namespace === undefined || namespace === undefined || gap.namespace === namespace) &&
      (gap.name === undefined || gap.name === name),
  );
}

/**
 * Whether absence from the snapshot, or from a plan made of it, means that an object is gone or unwanted. A writer
 * checks this before it withdraws a status. Any blocked namespace counts, because objects refer to
 * other namespaces.
 */
export function provesAbsence(snapshot: WithGaps, subject?: Subject): boolean {
  if (snapshot.gaps?.some(({ blocksChanges }) => blocksChanges)) return false;
  return subject === undefined || gapOf(snapshot, subject) === undefined;
}

/** The namespaces whose changes wait, if that applies only to some. */
export function blockedNamespaces({ gaps = [] }: WithGaps): readonly string[] {
  return [
    ...new Set(gaps.flatMap(({ blocksChanges, namespace }) => (blocksChanges ? (namespace ?? []) : []))),
  ].sort();
}

/** The namespaces that a replica has left out since its start. */
export function unreadNamespaces(
  snapshot: WithGaps & { readonly Namespace: ReadonlyMap<string, unknown> },
): readonly string[] {
  return blockedNamespaces(snapshot).filter((name) => !snapshot.Namespace.has(name));
}

/** Whether the Services that hold the pod ports of Gateways were never read. */
export function lacksPodPorts({ gaps = [] }: WithGaps): boolean {
  return gaps.some((gap) => gap.kind === 'Service' && gap.holdsPodPorts === true && gap.blocksChanges);
}

/** Whether the changes of every namespace wait. */
export function blocksAll({ gaps = [] }: WithGaps): boolean {
  return gaps.some(({ blocksChanges, namespace }) => blocksChanges && namespace === undefined);
}

/** Whether an object is one of these namespaces, or is in one. */
export function belongsTo(namespaces: ReadonlySet<unknown>, { kind, metadata }: KubernetesObject): boolean {
  return namespaces.has(kind === 'Namespace' ? metadata.name : metadata.namespace);
}

export function isReported({ problem }: SourceGap): boolean {
  return problem !== undefined;
}

/** An outage affects every kind, and a longer list would not be read. */
const MAX_KINDS = 6;

/** One sentence for each namespace and state, with the cause of its first source. */
export function describeGaps(gaps: readonly SourceGap[]): readonly string[] {
  const sorted = gaps.toSorted(
    (a, b) => Number(b.blocksChanges) - Number(a.blocksChanges) || labelOf(a).localeCompare(labelOf(b)),
  );
  const groups = Map.groupBy(
    sorted,
    ({ namespace, state }) => `${namespace === undefined ? '' : ` in namespace ${namespace}`}: ${state}`,
  );
  return [...groups].map(([scope, group]) => {
    const kinds = group.slice(0, MAX_KINDS).map(labelOf).join(', ');
    const more = group.length > MAX_KINDS ? ` and ${group.length - MAX_KINDS} more` : '';
    const [first] = group;
    const effect = first?.blocksChanges ? '. New and changed routes wait' : '';
    return `${kinds}${more}${scope} (${first?.problem ?? 'no response yet'})${effect}`;
  });
}

function labelOf({ kind, name }: SourceGap): string {
  return name === undefined ? kind : `${kind} ${name}`;
}
