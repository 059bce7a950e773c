import { inject, injectable } from 'inversify';

import type { TcpRoute } from '../src/control-plane/apis/gateway/index.js';
import { checkStreamRoute, type RuleFaults } from '../src/control-plane/graph/checks/route-rules.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { attachesToGateway } from './attaches-to-gateway.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TCPRoute forwards every connection of a TCP listener.
 *
 * 1. Select: routes without a Gateway or ListenerSet among their parents (service mesh routes) are dropped.
 * 2. Check: a rule with a restricting field of a newer API version is invalid and forwards nothing.
 *
 * The aggregator attaches the route to listeners and resolves its backends.
 */
@injectable()
export class TcpRouteReconciler implements ResourceSource<TcpRoute> {
  readonly kind = 'TCPRoute';
  readonly snapshots$: Reconciled<TcpRoute, RuleFaults>;

  constructor(@inject(TOKENS.sources.TCPRoute) source: ResourceSource<TcpRoute>) {
    this.snapshots$ = reconcile(source, {
      select: attachesToGateway,
      check: checkStreamRoute,
    });
  }
}
