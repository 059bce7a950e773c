import { atField } from '../../../shared/causes/problem-message.js';
import type { Service } from '../../apis/core/service.js';
import type { GatewayAddress } from '../../apis/gateway/gateway.js';
import type { Condition } from '../../apis/meta.js';
import { gatewayConditions } from '../conditions/gateway.js';
import { listenerConditions } from '../conditions/listener.js';
import type { GatewayNode } from '../nodes/gateway-node.js';
import type { ListenerNode } from '../nodes/listener-node.js';
import type { Libraries } from '../libraries.js';
import { loadBalancerAnnotations } from './address-scope.js';
import { portKeyOf } from './socket.js';
import type { AddressOutcome, StatusAddress } from './address-outcome.js';

/** The addresses of the published Service, which mode `shared` uses. Undefined if no such Service is configured. */
export type PublishedAddresses = readonly StatusAddress[] | undefined;

const ALL_ADDRESSES: readonly string[] = ['::'];

/**
 * Gives a Gateway the addresses of a Service, or those among them that `spec.addresses` selects. The Service is the published
 * one in mode `shared`, and the Gateway's own in mode `service`.
 */
export function selectServiceAddresses(
  node: GatewayNode,
  published: PublishedAddresses,
  libraries: Libraries,
  service?: string,
): AddressOutcome {
  const available = published ?? [];
  if (node.requestedAddresses.length === 0) {
    const missing = published?.length === 0;
    return {
      bind: ALL_ADDRESSES,
      addresses: available,
      ...(missing && {
        problem: gatewayConditions.addressNotAssigned(
          `${service ?? 'The published Service'} has no address yet; check that the cluster has a load balancer`,
        ),
      }),
    };
  }
  const chosen: StatusAddress[] = [];
  const missing: GatewayAddress[] = [];
  for (const wanted of node.requestedAddresses) {
    const found = available.filter((address) => matchesRequest(address, wanted, libraries));
    if (found.length === 0) missing.push(wanted);
    for (const address of found) if (!chosen.includes(address)) chosen.push(address);
  }
  return missing.length === 0
    ? { bind: ALL_ADDRESSES, addresses: chosen }
    : outcomeWithUnmetRequests(node, chosen, missing, service ?? 'the published Service');
}

/** A Gateway that gets none of the addresses that it names is not served, unless its class allows the fallback. */
function outcomeWithUnmetRequests(
  node: GatewayNode,
  chosen: readonly StatusAddress[],
  missing: readonly GatewayAddress[],
  source: string,
): AddressOutcome {
  const why = `is not an address of ${source}`;
  // An entry without a value accepts any address.
  const hasNoNamedAddress = chosen.length === 0 && missing.every(({ value = '' }) => value !== '');
  if (!hasNoNamedAddress || node.parameters.addressFallback === true)
    return { bind: ALL_ADDRESSES, addresses: chosen, problem: notUsable(missing, why) };
  const fix =
    node.parameters.addressing === 'shared'
      ? 'Use a GatewayClass with addressing: service or pool'
      : 'Request the address with the annotation of your load balancer in spec.infrastructure.annotations';
  return withheld(
    notUsable(missing, `${why}, so the Gateway is not served. ${fix}, or remove spec.addresses. ${OPT_OUT}`),
  );
}

const OPT_OUT = 'To serve it there regardless, set the class parameter address_fallback: true';

function withheld(problem: Condition): AddressOutcome {
  return { bind: [], addresses: [], problem, isWithheld: true };
}

/** Refuses the shared address to a Gateway that requests another kind of load balancer, such as an internal one. */
export function refuseSharedAddress(
  node: GatewayNode,
  published: Service | undefined,
): AddressOutcome | undefined {
  if (node.parameters.addressFallback === true) return undefined;
  const provided = published?.metadata.annotations ?? {};
  const unmet = loadBalancerAnnotations(node).filter(([key, value]) => provided[key] !== value);
  if (unmet.length === 0) return undefined;
  const keys = unmet
    .map(([key]) => key)
    .sort()
    .join(', ');
  return withheld(
    gatewayConditions.addressNotUsable(
      atField(
        'spec.infrastructure.annotations',
        `the Service of the shared address does not have ${keys} with the same value, so the Gateway is not served. Use a GatewayClass with addressing: service, such as trickster-dedicated. ${OPT_OUT}`,
      ),
    ),
  );
}

/** An entry without a value takes every address of its type. */
function matchesRequest(
  address: StatusAddress,
  { type, value = '' }: GatewayAddress,
  libraries: Libraries,
): boolean {
  if (address.type !== type) return false;
  if (value === '') return true;
  return type === 'IPAddress'
    ? libraries.canonicalAddress(address.value) === libraries.canonicalAddress(value)
    : address.value.toLowerCase() === value.toLowerCase();
}

export function notUsable(addresses: readonly GatewayAddress[], why: string): Condition {
  const withoutValue = addresses.find(({ value = '' }) => value === '');
  if (withoutValue) {
    return gatewayConditions.addressNotAssigned(
      atField('spec.addresses', `no address of type ${withoutValue.type} can be assigned`),
    );
  }
  const values = addresses.map(({ value }) => value).join(', ');
  return gatewayConditions.addressNotUsable(atField('spec.addresses', `${values} ${why}`));
}

/** Why clients cannot reach a listener at the address of its Gateway. */
export function findUnreachable(
  listener: ListenerNode,
  { reachable }: AddressOutcome,
): Condition | undefined {
  const portKey = portKeyOf(listener);
  return reachable && !reachable.ports.includes(portKey)
    ? listenerConditions.portNotPublished(portKey, reachable.service, reachable.ports)
    : undefined;
}
