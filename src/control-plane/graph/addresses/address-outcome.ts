import type { Message } from '../../../shared/causes/problem-message.js';
import type { Condition } from '../../apis/meta.js';
import type { Reaches } from './load-balancer-reach.js';
import type { ServiceTemplate } from './service-template.js';

/** A Gateway's own Service. It selects the same pods as the published Service. */
export interface OwnService extends ServiceTemplate {
  readonly namespace: string;
  readonly name: string;
  readonly selector: Readonly<Record<string, string>>;
  readonly ports: readonly OwnPort[];
}

export interface OwnPort {
  readonly protocol: 'TCP' | 'UDP';
  readonly port: number;
  /** The pod port that is dedicated to this listener. */
  readonly targetPort: number;
}

/** Where a Gateway is reached and where its listeners are bound. */
export interface AddressOutcome {
  /** The addresses to bind. `::` means all IPv4 and IPv6 addresses. Empty while the Gateway has none. */
  readonly bind: readonly string[];
  readonly addresses: readonly StatusAddress[];
  /** Why Programmed is False. */
  readonly problem?: Condition;
  /** A message about the entries of `spec.addresses` that are not satisfied. The Gateway is served at the others. */
  readonly unassigned?: Message;
  /** The address is not of the kind that the Gateway requests, so the Gateway is not served and claims no port or hostname. */
  readonly isWithheld?: true;
  /** The ports that the published Service exposes. If absent, clients can reach every port. */
  readonly reachable?: PublishedPorts;
  /** The pod port for each Service port, such as `80/TCP`. If absent, listeners bind their own port numbers. */
  readonly podPorts?: Readonly<Record<string, number>>;
  /** The Gateway's Service does not exist yet, so its addresses are unknown. Only `diff` serves such a Gateway. */
  readonly isAssumed?: boolean;
  /** The pool addresses in the Gateway's current status. Present only in a cluster, where the status stores the assignment. */
  readonly recorded?: readonly string[];
  /** The Gateway is refused, and keeps these pool addresses until it is corrected. */
  readonly isReserved?: true;
  /** Whether its load balancer is private or public; absent without a known Service. */
  readonly reaches?: Reaches;
  /** The Gateway's own Service. */
  readonly service?: OwnService;
  /** The annotations of the published Service that may restrict access, and that the Gateway's own Service does not inherit. */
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
