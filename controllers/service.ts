import { inject, injectable } from 'inversify';

import type { Service } from '../src/control-plane/apis/core/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * Services are the backends of routes. All are selected, because any route may refer to one; the aggregator resolves
 * ports and `appProtocol`.
 */
@injectable()
export class ServiceReconciler implements ResourceSource<Service> {
  readonly kind = 'Service';
  readonly snapshots$: Reconciled<Service>;

  constructor(@inject(TOKENS.sources.Service) source: ResourceSource<Service>) {
    this.snapshots$ = reconcile(source);
  }
}
