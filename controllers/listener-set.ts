import { inject, injectable } from 'inversify';

import type { ListenerSet } from '../src/control-plane/apis/gateway/index.js';
import { checkListeners, type ListenerCheck } from '../src/control-plane/graph/checks/listeners.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A ListenerSet adds listeners to a Gateway (GEP-1713). Each listener is checked as a Gateway's own listeners are.
 *
 * The aggregator finds the parent, applies its `allowedListeners` and merges the listeners.
 */
@injectable()
export class ListenerSetReconciler implements ResourceSource<ListenerSet> {
  readonly kind = 'ListenerSet';
  readonly snapshots$: Reconciled<ListenerSet, readonly ListenerCheck[]>;

  constructor(@inject(TOKENS.sources.ListenerSet) source: ResourceSource<ListenerSet>) {
    this.snapshots$ = reconcile(source, {
      check: checkListeners,
    });
  }
}
