import type { Condition } from '../../apis/meta.js';
import type { Reaches } from './load-balancer-reach.js';
import type { OwnService } from './own-service.js';

/** Where a Gateway is reached and where its listeners are bound. */
export interface AddressOutcome {
  /** Addresses to bind, `::` for all of both families; empty when there is none yet. */
  readonly bind: readonly string[];
  readonly addresses: readonly StatusAddress[];
  /** Why Programmed is False. */
  readonly problem?: Condition;
  /** Which entries of `spec.addresses` are not satisfied while the Gateway is served at the others. */
  readonly unassigned?: string;
  /** The Gateway requests something that this address does not provide, so it is not served and claims nothing. */
  readonly isWithheld?: true;
  /** The only ports that clients reach at these addresses; absent: all. */
  readonly reachable?: PublishedPorts;
  /** Ports of the pod by what clients connect to, `80/TCP`; absent: the same ones. */
  readonly podPorts?: Readonly<Record<string, number>>;
  /** The Gateway's Service does not exist yet, so its addresses are unknown. Only `diff` serves such a Gateway. */
  readonly isAssumed?: boolean;
  /** The addresses in the Gateway's status, if that is the record of its pool addresses. */
  readonly recorded?: readonly string[];
  /** The Gateway is refused, and keeps these pool addresses until it is corrected. */
  readonly isReserved?: true;
  /** Whether its load balancer is private or public; absent without a known Service. */
  readonly reaches?: Reaches;
  /** The Gateway's own Service. */
  readonly service?: OwnService;
  /** The annotations of the published Service that may restrict access, and that this Service does not get. */
  readonly notInherited?: readonly string[];
}

export interface StatusAddress {
  readonly type: 'IPAddress' | 'Hostname';
  readonly value: string;
  /** GEP-5093; absent for the default. */
  readonly routability?: string;
}

/** Ports of the published Service. */
export interface PublishedPorts {
  /** `namespace/name`. */
  readonly service: string;
  /** `80/TCP`, in the order of the Service. */
  readonly ports: readonly string[];
}
