import { inject, injectable } from 'inversify';
import type { Observable } from 'rxjs';

import type { CachePurge } from '../src/apis/infra/cache-purge.js';
import type { ResourceSnapshot, ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
import { followOurs } from './follow-ours.js';

/** Follows all CachePurges. */
@injectable()
export class CachePurgeReconciler implements ResourceSource<CachePurge> {
  readonly kind = 'CachePurge';
  readonly snapshots$: Observable<ResourceSnapshot<CachePurge>>;

  constructor(@inject(TOKENS.sources.CachePurge) source: ResourceSource<CachePurge>) {
    this.snapshots$ = followOurs(source);
  }
}
