import { inject, injectable } from 'inversify';

import type { TricksterTrafficPolicy } from '../src/control-plane/apis/policy/traffic/trickster-traffic-policy.js';
import {
  checkTricksterTrafficPolicy,
  type TricksterTrafficCheck,
} from '../src/control-plane/graph/checks/trickster-traffic-policy.js';
import type { Libraries } from '../src/control-plane/graph/libraries.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TricksterTrafficPolicy adds access controls, rewrites and backend settings to its targets.
 *
 * The check validates fields, patterns and targets, and notes whether the policy restricts access. An invalid policy
 * that does fails closed: requests to its targets get 500. The aggregator resolves Secrets, ConfigMaps and Services.
 */
@injectable()
export class TricksterTrafficPolicyReconciler implements ResourceSource<TricksterTrafficPolicy> {
  readonly kind = 'TricksterTrafficPolicy';
  readonly snapshots$: Reconciled<TricksterTrafficPolicy, TricksterTrafficCheck>;

  constructor(
    @inject(TOKENS.sources.TricksterTrafficPolicy) source: ResourceSource<TricksterTrafficPolicy>,
    @inject(TOKENS.Libraries) libraries: Libraries,
  ) {
    this.snapshots$ = reconcile(source, {
      check: (policy) => checkTricksterTrafficPolicy(policy, libraries),
    });
  }
}
