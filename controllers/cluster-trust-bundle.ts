import { inject, injectable } from 'inversify';

import type { ClusterTrustBundle } from '../src/control-plane/apis/core/cluster-trust-bundle.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { type Reconciled, reconcile } from './reconcile.js';

/**
 * ClusterTrustBundles hold CA certificates for backend and client validation. All are selected; the aggregator parses
 * one only when something refers to it.
 */
@injectable()
export class ClusterTrustBundleReconciler implements ResourceSource<ClusterTrustBundle> {
  readonly kind = 'ClusterTrustBundle';
  readonly snapshots$: Reconciled<ClusterTrustBundle>;

  constructor(@inject(TOKENS.sources.ClusterTrustBundle) source: ResourceSource<ClusterTrustBundle>) {
    this.snapshots$ = reconcile(source);
  }
}
