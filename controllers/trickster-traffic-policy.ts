import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';

import type { TricksterTrafficPolicy } from '../src/apis/policy/traffic/trickster-traffic-policy.js';
import type { ResourceSnapshot, ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
import { followOurs } from './follow-ours.js';

/** Follows all TricksterTrafficPolicies. */
@injectable()
export class TricksterTrafficPolicyReconciler implements ResourceSource<TricksterTrafficPolicy> {
  readonly kind = 'TricksterTrafficPolicy';
  readonly snapshots$: Observable<ResourceSnapshot<TricksterTrafficPolicy>>;

  constructor(@inject(TOKENS.sources.TricksterTrafficPolicy) source: ResourceSource<TricksterTrafficPolicy>) {
    this.snapshots$ = followOurs(source);
  }
}
