import { inject, injectable } from 'inversify';

import type { TricksterQuery } from '../src/control-plane/apis/infra/trickster-query.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TricksterQuery requests a report on its namespace from every replica. It does not change the configuration and starts no
 * pass; `src/control-plane/queries` runs it. A query that only a finalizer keeps has ended.
 */
@injectable()
export class TricksterQueryReconciler implements ResourceSource<TricksterQuery> {
  readonly kind = 'TricksterQuery';
  readonly snapshots$: Reconciled<TricksterQuery>;

  constructor(@inject(TOKENS.sources.TricksterQuery) source: ResourceSource<TricksterQuery>) {
    this.snapshots$ = reconcile(source, {
      select: ({ metadata }) => metadata.deletionTimestamp === undefined,
    });
  }
}
