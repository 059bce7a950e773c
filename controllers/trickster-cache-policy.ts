import { inject, injectable } from 'inversify';

import type { TricksterCachePolicy } from '../src/control-plane/apis/policy/trickster-cache-policy.js';
import {
  checkTricksterCachePolicy,
  type TricksterCacheCheck,
} from '../src/control-plane/graph/checks/trickster-cache-policy.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TricksterCachePolicy turns caching on for its targets.
 *
 * The check parses durations, sizes and cache key settings, and lists the targets. An invalid policy caches nothing.
 * The aggregator looks up the named caches and merges the policies that apply to each rule.
 */
@injectable()
export class TricksterCachePolicyReconciler implements ResourceSource<TricksterCachePolicy> {
  readonly kind = 'TricksterCachePolicy';
  readonly snapshots$: Reconciled<TricksterCachePolicy, TricksterCacheCheck>;

  constructor(@inject(TOKENS.sources.TricksterCachePolicy) source: ResourceSource<TricksterCachePolicy>) {
    this.snapshots$ = reconcile(source, {
      check: checkTricksterCachePolicy,
    });
  }
}
