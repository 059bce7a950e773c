import { inject, injectable } from 'inversify';

import type { GrpcRoute } from '../src/control-plane/apis/gateway/index.js';
import { checkGrpcRoute, type RuleFaults } from '../src/control-plane/graph/checks/route-rules.js';
import type { Libraries } from '../src/control-plane/graph/libraries.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { attachesToGateway } from './attaches-to-gateway.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A GRPCRoute sends gRPC calls to backends by service, method and metadata.
 *
 * 1. Select: routes without a Gateway or ListenerSet among their parents (service mesh routes) are dropped.
 * 2. Check each rule: method and header matches, filters, session persistence, and fields of a newer API version.
 *    An invalid rule fails closed.
 *
 * From there it takes the same path as an HTTPRoute.
 */
@injectable()
export class GrpcRouteReconciler implements ResourceSource<GrpcRoute> {
  readonly kind = 'GRPCRoute';
  readonly snapshots$: Reconciled<GrpcRoute, RuleFaults>;

  constructor(
    @inject(TOKENS.sources.GRPCRoute) source: ResourceSource<GrpcRoute>,
    @inject(TOKENS.Libraries) libraries: Libraries,
  ) {
    this.snapshots$ = reconcile(source, {
      select: attachesToGateway,
      check: (route) => checkGrpcRoute(route, libraries),
    });
  }
}
