import { inject, injectable } from 'inversify';

import type { IngressClass } from '../src/control-plane/apis/ingress/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * An IngressClass names the controller of its Ingresses. Classes of other controllers are selected too, because one of
 * them may be the default class.
 */
@injectable()
export class IngressClassReconciler implements ResourceSource<IngressClass> {
  readonly kind = 'IngressClass';
  readonly snapshots$: Reconciled<IngressClass>;

  constructor(@inject(TOKENS.sources.IngressClass) source: ResourceSource<IngressClass>) {
    this.snapshots$ = reconcile(source);
  }
}
