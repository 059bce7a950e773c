import { inject, injectable } from 'inversify';

import type { HttpRoute } from '../src/control-plane/apis/gateway/index.js';
import { checkHttpRoute, type RuleFaults } from '../src/control-plane/graph/checks/route-rules.js';
import type { Libraries } from '../src/control-plane/graph/libraries.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { attachesToGateway } from './attaches-to-gateway.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * An HTTPRoute sends HTTP requests that match its rules through filters to backends.
 *
 * The route arrives with its defaults: a rule without matches has `PathPrefix /`, and a backend has weight 1.
 *
 * 1. Select: routes without a Gateway or ListenerSet among their parents (service mesh routes) are dropped.
 * 2. Check each rule: matches and their regular expressions, filters and their combinations, timeouts, session
 *    persistence, and fields of a newer API version. An invalid rule fails closed: its requests get 500, and never
 *    fall through to another rule. The route reports PartiallyInvalid, or Accepted=False if no rule is valid.
 *
 * The aggregator then does what involves other kinds. It attaches the route to listeners (`graph/nodes/attachment`),
 * resolves backends and ReferenceGrants (`graph/references`), settles hostname conflicts (`graph/conflicts`), applies
 * policies (`graph/policies`) and translates the rules (`translation/http-rules`). Status is written once all workers
 * serve the result.
 */
@injectable()
export class HttpRouteReconciler implements ResourceSource<HttpRoute> {
  readonly kind = 'HTTPRoute';
  readonly snapshots$: Reconciled<HttpRoute, RuleFaults>;

  constructor(
    @inject(TOKENS.sources.HTTPRoute) source: ResourceSource<HttpRoute>,
    @inject(TOKENS.Libraries) libraries: Libraries,
  ) {
    this.snapshots$ = reconcile(source, {
      select: attachesToGateway,
      check: (route) => checkHttpRoute(route, libraries),
    });
  }
}
