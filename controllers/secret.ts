import { inject, injectable } from 'inversify';

import type { Secret } from '../src/control-plane/apis/core/index.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * Secrets hold certificates and credentials. The source already selects them: TLS Secrets, and those that an object
 * refers to. The aggregator parses a Secret only when something uses it.
 */
@injectable()
export class SecretReconciler implements ResourceSource<Secret> {
  readonly kind = 'Secret';
  readonly snapshots$: Reconciled<Secret>;

  constructor(@inject(TOKENS.sources.Secret) source: ResourceSource<Secret>) {
    this.snapshots$ = reconcile(source);
  }
}
