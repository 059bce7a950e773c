import { inject, injectable } from 'inversify';

import type { BackendTlsPolicy } from '../src/control-plane/apis/gateway/index.js';
import { checkBackendTlsPolicy } from '../src/control-plane/graph/checks/backend-tls-policy.js';
import type { PolicyCheck } from '../src/control-plane/graph/checks/checked.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A BackendTLSPolicy requires TLS towards a Service.
 *
 * The check requires exactly one source of CA certificates and valid subject alternative names. An invalid policy fails
 * closed: nothing is sent to its Service in plain text. The aggregator resolves the CA references and conflicts.
 */
@injectable()
export class BackendTlsPolicyReconciler implements ResourceSource<BackendTlsPolicy> {
  readonly kind = 'BackendTLSPolicy';
  readonly snapshots$: Reconciled<BackendTlsPolicy, PolicyCheck>;

  constructor(@inject(TOKENS.sources.BackendTLSPolicy) source: ResourceSource<BackendTlsPolicy>) {
    this.snapshots$ = reconcile(source, {
      check: checkBackendTlsPolicy,
    });
  }
}
