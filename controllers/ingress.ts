import { inject, injectable } from 'inversify';

import type { Ingress } from '../src/control-plane/apis/ingress/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * An Ingress is served through the Gateway, routes and policies that it implies (`src/control-plane/ingress`).
 *
 * All Ingresses are selected and none is checked here: its IngressClass decides whether an Ingress is ours and how its
 * annotations are read. The implied objects then pass the checks of their own kinds.
 */
@injectable()
export class IngressReconciler implements ResourceSource<Ingress> {
  readonly kind = 'Ingress';
  readonly snapshots$: Reconciled<Ingress>;

  constructor(@inject(TOKENS.sources.Ingress) source: ResourceSource<Ingress>) {
    this.snapshots$ = reconcile(source);
  }
}
