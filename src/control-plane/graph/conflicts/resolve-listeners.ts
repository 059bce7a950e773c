import { collect } from '../../../shared/util/collections/collections.js';
import { KeptOrder } from '../../../shared/util/collections/kept-order.js';
import { toArray } from '../../../shared/util/collections/list.js';
import { RepeatedKeys } from '../../../shared/util/collections/repeated-keys.js';
import { isImplied } from '../../apis/ingress/implied-names.js';
import type { Condition } from '../../apis/meta.js';
import { gatewayConditions } from '../conditions/gateway.js';
import { listenerSetConditions } from '../conditions/listener-set.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { HostRecord } from './host-record.js';
import {
  type AddressedListener,
  conflictsWithin,
  findDisplaced,
  type DedicatedPorts,
  PortClaims,
  type Verdict,
} from './listener-conflicts.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { ListenerSetNode } from '../nodes/listener-set-node.js';
import { compareAge } from './precedence.js';

/** The result of comparing all listeners. */
export interface ListenerResolution {
  readonly gateways: readonly GatewayNode[];
  readonly listenerSets: readonly ListenerSetNode[];
  /** Why a listener has lost a conflict, by listener key. */
  readonly verdicts: ReadonlyMap<string, Verdict>;
  /** The ids of the ListenerSets that their Gateway allows, and whose Gateway is accepted. */
  readonly joined: ReadonlySet<string>;
  /** The Gateways that are refused their address. They take no port or hostname from others. */
  readonly withheld: ReadonlySet<string>;
  readonly record: HostRecord;
}

/** The results of address assignment, which comes before the comparison of listeners. */
interface ListenerConstraints extends Pick<ListenerResolution, 'withheld' | 'record'> {
  readonly dedicatedPorts: DedicatedPorts;
}

/** What successive comparisons update instead of computing it again. */
export class ListenerIndexes {
  readonly setsByAge = new KeptOrder<ListenerSetNode>(compareAge);
  readonly repeated = new RepeatedKeys<ListenerNode>(({ hostname }) => hostname);
}

/**
 * Gateways come first, then ListenerSets, each oldest first. Only Gateways of mode `shared` can conflict on
 * an address.
 */
export function resolveListeners(
  gateways: readonly GatewayNode[],
  listenerSets: readonly ListenerSetNode[],
  { withheld, dedicatedPorts, record }: ListenerConstraints,
  { setsByAge, repeated }: ListenerIndexes,
): ListenerResolution {
  const verdicts = findDisplaced(namedListeners(gateways, listenerSets, withheld, repeated), record);
  const claims = new Map<string, PortClaims>();
  const claimsOf = (node: GatewayNode): PortClaims => {
    const key = node.parameters.addressing === 'shared' && !withheld.has(node.id) ? '' : node.id;
    const known =
      claims.get(key) ??
      new PortClaims(node.parameters.addressing === 'service' ? new Set() : dedicatedPorts);
    claims.set(key, known);
    return known;
  };
  for (const node of [...gateways].sort(compareAge)) {
    if (!node.refused) admitAll(node.listeners, claimsOf(node), verdicts);
  }
  const accepted = new Map(
    gateways.filter((node) => isAccepted(acceptGateway(node, verdicts))).map((node) => [node.id, node]),
  );
  const joined = new Set<string>();
  for (const set of toArray(setsByAge.sort(listenerSets))) {
    const parent = accepted.get(set.gateway);
    if (!parent || !set.allowed) continue;
    joined.add(set.id);
    admitAll(set.listeners, claimsOf(parent), verdicts);
  }
  return { gateways, listenerSets, verdicts, joined, withheld, record };
}

/** The valid listeners with the same hostname as another, on addresses where hostnames have owners. */
function namedListeners(
  gateways: readonly GatewayNode[],
  listenerSets: readonly ListenerSetNode[],
  withheld: ReadonlySet<string>,
  repeated: RepeatedKeys<ListenerNode>,
): readonly AddressedListener[] {
  const addresses = new Map(
    gateways.map((node) => [node.id, withheld.has(node.id) ? undefined : ownedAddressOf(node)]),
  );
  const all = collect(
    [...gateways, ...listenerSets.filter(({ allowed }) => allowed)],
    ({ listeners }) => listeners,
  );
  return repeated.of(all).flatMap((listener) => {
    const address = addresses.get(listener.gateway);
    return address === undefined || listener.hostname === '' || listener.notAccepted
      ? []
      : [{ listener, address }];
  });
}

/**
 * The address of a Gateway, if its hostnames have owners: `''` for the shared address. A Gateway with its own address
 * chooses its tenants with `allowedRoutes`. An Ingress class has no such field, so its hostnames have owners on any address.
 */
export function ownedAddressOf({ id, ref, refused, parameters }: GatewayNode): string | undefined {
  if (refused) return undefined;
  if (parameters.addressing === 'shared') return '';
  return isImplied(ref) ? id : undefined;
}

/**
 * A listener that conflicts with an older one is rejected. Of the rest, all that are not distinct are
 * rejected.
 */
function admitAll(
  listeners: readonly ListenerNode[],
  claims: PortClaims,
  verdicts: Map<string, Verdict>,
): void {
  const left = listeners.filter((listener) => {
    const verdict = verdicts.get(listener.key) ?? claims.refuse(listener);
    if (verdict) verdicts.set(listener.key, verdict);
    return !verdict;
  });
  const within = conflictsWithin(left);
  for (const listener of left) {
    const verdict = within.get(listener.key);
    if (verdict) verdicts.set(listener.key, verdict);
    else claims.admit(listener);
  }
}

type Verdicts = ReadonlyMap<string, Verdict>;

function isAccepted(condition: Condition): boolean {
  return condition.status === 'True';
}

/** The names of the invalid listeners, and whether at least one listener is valid. */
function validity(listeners: readonly ListenerNode[], verdicts: Verdicts) {
  const invalid = listeners.filter((one) => one.notAccepted !== undefined || verdicts.has(one.key));
  return { invalid: invalid.map(({ name }) => name), someValid: invalid.length < listeners.length };
}

export function acceptGateway(node: GatewayNode, verdicts: Verdicts): Condition {
  if (node.refused) return node.refused;
  const { invalid, someValid } = validity(node.listeners, verdicts);
  if (!someValid) return gatewayConditions.noListenerValid();
  return invalid.length > 0 ? gatewayConditions.someListenersInvalid(invalid) : gatewayConditions.accepted();
}

interface ListenerSetOutcome {
  readonly accepted: Condition;
  readonly programmed: Condition;
}

export function acceptListenerSet(
  node: ListenerSetNode,
  parent: { readonly joined: boolean; readonly programmed: boolean },
  verdicts: Verdicts,
): ListenerSetOutcome {
  if (!node.allowed) {
    return {
      accepted: listenerSetConditions.notAllowed(node.gateway),
      programmed: listenerSetConditions.notProgrammedAsNotAllowed(),
    };
  }
  if (!parent.joined) {
    return {
      accepted: listenerSetConditions.parentNotAccepted(node.gateway),
      programmed: listenerSetConditions.notProgrammedAsParent(node.gateway),
    };
  }
  const { invalid, someValid } = validity(node.listeners, verdicts);
  if (!someValid || !node.listeners.some((one) => one.servable && !verdicts.has(one.key))) {
    return {
      accepted: listenerSetConditions.noListenerValid(),
      programmed: listenerSetConditions.notProgrammedAsListeners(),
    };
  }
  return {
    accepted:
      invalid.length > 0
        ? listenerSetConditions.someListenersInvalid(invalid)
        : listenerSetConditions.accepted(),
    programmed: parent.programmed
      ? listenerSetConditions.programmed()
      : listenerSetConditions.notProgrammedAsParent(node.gateway),
  };
}
