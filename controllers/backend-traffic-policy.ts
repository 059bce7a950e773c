import { inject, injectable } from 'inversify';

import type { BackendTrafficPolicy } from '../src/control-plane/apis/gateway/index.js';
import { checkBackendTrafficPolicy } from '../src/control-plane/graph/checks/backend-traffic-policy.js';
import type { PolicyCheck } from '../src/control-plane/graph/checks/checked.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * An XBackendTrafficPolicy sets a retry budget and session persistence for a Service.
 *
 * The check validates the kinds of the targets and the session settings. The aggregator picks the oldest policy of each
 * Service.
 */
@injectable()
export class BackendTrafficPolicyReconciler implements ResourceSource<BackendTrafficPolicy> {
  readonly kind = 'XBackendTrafficPolicy';
  readonly snapshots$: Reconciled<BackendTrafficPolicy, PolicyCheck>;

  constructor(@inject(TOKENS.sources.XBackendTrafficPolicy) source: ResourceSource<BackendTrafficPolicy>) {
    this.snapshots$ = reconcile(source, {
      check: checkBackendTrafficPolicy,
    });
  }
}
