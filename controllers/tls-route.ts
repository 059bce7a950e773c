import { inject, injectable } from 'inversify';

import type { TlsRoute } from '../src/control-plane/apis/gateway/index.js';
import { checkStreamRoute, type RuleFaults } from '../src/control-plane/graph/checks/route-rules.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { attachesToGateway } from './attaches-to-gateway.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TLSRoute forwards TLS connections by server name (SNI), passed through or terminated as the listener says.
 *
 * 1. Select: routes without a Gateway or ListenerSet among their parents (service mesh routes) are dropped.
 * 2. Check: a rule with a restricting field of a newer API version is invalid and forwards nothing.
 *
 * The aggregator attaches the route to listeners and resolves its backends.
 */
@injectable()
export class TlsRouteReconciler implements ResourceSource<TlsRoute> {
  readonly kind = 'TLSRoute';
  readonly snapshots$: Reconciled<TlsRoute, RuleFaults>;

  constructor(@inject(TOKENS.sources.TLSRoute) source: ResourceSource<TlsRoute>) {
    this.snapshots$ = reconcile(source, {
      select: attachesToGateway,
      check: checkStreamRoute,
    });
  }
}
