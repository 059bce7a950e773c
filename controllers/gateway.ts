import { inject, injectable } from 'inversify';

import type { Gateway } from '../src/control-plane/apis/gateway/index.js';
import { checkGateway, type GatewayCheck } from '../src/control-plane/graph/checks/gateway.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A Gateway requests addresses and listeners.
 *
 * All Gateways are selected, because only their GatewayClass names the controller. The check finds what makes the
 * Gateway or one listener not Accepted on its own: address types, TLS settings that do not fit the protocol, route
 * kinds that the protocol does not carry, and unknown fields.
 *
 * The aggregator joins the Gateway with its class, resolves certificates, assigns addresses and settles conflicts
 * between listeners.
 */
@injectable()
export class GatewayReconciler implements ResourceSource<Gateway> {
  readonly kind = 'Gateway';
  readonly snapshots$: Reconciled<Gateway, GatewayCheck>;

  constructor(@inject(TOKENS.sources.Gateway) source: ResourceSource<Gateway>) {
    this.snapshots$ = reconcile(source, {
      check: checkGateway,
    });
  }
}
