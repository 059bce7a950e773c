import { inject, injectable } from 'inversify';

import type { CachePurge } from '../src/control-plane/apis/infra/cache-purge.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A CachePurge tells every replica to purge cached responses. It does not change the configuration; `src/control-plane/purges`
 * carries it out.
 */
@injectable()
export class CachePurgeReconciler implements ResourceSource<CachePurge> {
  readonly kind = 'CachePurge';
  readonly snapshots$: Reconciled<CachePurge>;

  constructor(@inject(TOKENS.sources.CachePurge) source: ResourceSource<CachePurge>) {
    this.snapshots$ = reconcile(source);
  }
}
