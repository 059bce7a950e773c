import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';

import type { IngressClass } from '../src/apis/ingress/index.js';
import type { ResourceSnapshot, ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
import { followOurs } from './follow-ours.js';

/** Follows all IngressClasses. */
@injectable()
export class IngressClassReconciler implements ResourceSource<IngressClass> {
  readonly kind = 'IngressClass';
  readonly snapshots$: Observable<ResourceSnapshot<IngressClass>>;

  constructor(@inject(TOKENS.sources.IngressClass) source: ResourceSource<IngressClass>) {
    this.snapshots$ = followOurs(source);
  }
}
