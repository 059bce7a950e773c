import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';

import type { GatewayClass } from '../src/apis/gateway/index.js';
import type { ResourceSnapshot, ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
import { followOurs } from './follow-ours.js';

/** Follows all GatewayClasses: that one of another controller exists matters to Gateways that name none of ours. */
@injectable()
export class GatewayClassReconciler implements ResourceSource<GatewayClass> {
  readonly kind = 'GatewayClass';
  readonly snapshots$: Observable<ResourceSnapshot<GatewayClass>>;

  constructor(@inject(TOKENS.sources.GatewayClass) source: ResourceSource<GatewayClass>) {
    this.snapshots$ = followOurs(source);
  }
}
