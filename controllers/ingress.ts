import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';

import type { Ingress } from '../src/apis/ingress/index.js';
import type { ResourceSnapshot, ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
import { followOurs } from './follow-ours.js';

/** Follows all Ingresses: whose they are is known once their classes are. */
@injectable()
export class IngressReconciler implements ResourceSource<Ingress> {
  readonly kind = 'Ingress';
  readonly snapshots$: Observable<ResourceSnapshot<Ingress>>;

  constructor(@inject(TOKENS.sources.Ingress) source: ResourceSource<Ingress>) {
    this.snapshots$ = followOurs(source);
  }
}
