import { inject, injectable } from 'inversify';

import type { UdpRoute } from '../src/control-plane/apis/gateway/index.js';
import { checkStreamRoute, type RuleFaults } from '../src/control-plane/graph/checks/route-rules.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { attachesToGateway } from './attaches-to-gateway.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A UDPRoute forwards the datagrams of a UDP listener, with one session for each client.
 *
 * 1. Select: routes without a Gateway or ListenerSet among their parents (service mesh routes) are dropped.
 * 2. Check: a rule with a restricting field of a newer API version is invalid and forwards nothing.
 *
 * The aggregator attaches the route to listeners and resolves its backends.
 */
@injectable()
export class UdpRouteReconciler implements ResourceSource<UdpRoute> {
  readonly kind = 'UDPRoute';
  readonly snapshots$: Reconciled<UdpRoute, RuleFaults>;

  constructor(@inject(TOKENS.sources.UDPRoute) source: ResourceSource<UdpRoute>) {
    this.snapshots$ = reconcile(source, {
      select: attachesToGateway,
      check: checkStreamRoute,
    });
  }
}
