import { inject, injectable } from 'inversify';

import { SERVICE_NAME_LABEL, type EndpointSlice } from '../src/control-plane/apis/core/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * EndpointSlices list the endpoints of Services. Slices without a Service are dropped. A change updates upstreams only,
 * and never rebuilds a route.
 */
@injectable()
export class EndpointSliceReconciler implements ResourceSource<EndpointSlice> {
  readonly kind = 'EndpointSlice';
  readonly snapshots$: Reconciled<EndpointSlice>;

  constructor(@inject(TOKENS.sources.EndpointSlice) source: ResourceSource<EndpointSlice>) {
    this.snapshots$ = reconcile(source, {
      select: ({ metadata }) => metadata.labels?.[SERVICE_NAME_LABEL] !== undefined,
    });
  }
}
