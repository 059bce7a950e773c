import { inject, injectable } from 'inversify';

import type { TricksterFilter } from '../src/control-plane/apis/policy/trickster-filter.js';
import type { PolicyCheck } from '../src/control-plane/graph/checks/checked.js';
import { checkTricksterFilter } from '../src/control-plane/graph/checks/trickster-filter.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A TricksterFilter is a TypeScript module that routes and policies run on requests and responses.
 *
 * The check requires exactly one source. The aggregator reads the ConfigMap and the Secrets, and compiles the source if a
 * class allows filters. Requests that need an invalid filter get 500.
 */
@injectable()
export class TricksterFilterReconciler implements ResourceSource<TricksterFilter> {
  readonly kind = 'TricksterFilter';
  readonly snapshots$: Reconciled<TricksterFilter, PolicyCheck>;

  constructor(@inject(TOKENS.sources.TricksterFilter) source: ResourceSource<TricksterFilter>) {
    this.snapshots$ = reconcile(source, { check: checkTricksterFilter });
  }
}
