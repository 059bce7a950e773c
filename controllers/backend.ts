import { inject, injectable } from 'inversify';

import type { Backend } from '../src/control-plane/apis/gateway/backend.js';
import { checkBackend } from '../src/control-plane/graph/checks/backend.js';
import type { PolicyCheck } from '../src/control-plane/graph/checks/checked.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { type Reconciled, reconcile } from './reconcile.js';

/**
 * An XBackend is a destination that is not a Service: an external hostname, or the pods that a selector matches.
 *
 * The check requires the fields of its type and TLS mode. Requests to an invalid XBackend get 500. The aggregator
 * resolves its certificates.
 */
@injectable()
export class BackendReconciler implements ResourceSource<Backend> {
  readonly kind = 'XBackend';
  readonly snapshots$: Reconciled<Backend, PolicyCheck>;

  constructor(@inject(TOKENS.sources.XBackend) source: ResourceSource<Backend>) {
    this.snapshots$ = reconcile(source, { check: checkBackend });
  }
}
