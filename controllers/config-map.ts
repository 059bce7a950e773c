import { inject, injectable } from 'inversify';

import type { ConfigMap } from '../src/control-plane/apis/core/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * ConfigMaps hold class parameters, CA certificates, IP lists and error pages. All are selected; the source keeps
 * the data of a large one only if something refers to it.
 */
@injectable()
export class ConfigMapReconciler implements ResourceSource<ConfigMap> {
  readonly kind = 'ConfigMap';
  readonly snapshots$: Reconciled<ConfigMap>;

  constructor(@inject(TOKENS.sources.ConfigMap) source: ResourceSource<ConfigMap>) {
    this.snapshots$ = reconcile(source);
  }
}
