import { inject, injectable } from 'inversify';

import type { TelemetryPolicy } from '../src/control-plane/apis/gateway/telemetry-policy.js';
import type { PolicyCheck } from '../src/control-plane/graph/checks/checked.js';
import { checkTelemetryPolicy } from '../src/control-plane/graph/checks/telemetry-policy.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { type Reconciled, reconcile } from './reconcile.js';

/**
 * An XTelemetryPolicy configures tracing for Gateways.
 *
 * The check requires a provider, valid sampling rates and complete attributes. The aggregator resolves the provider
 * and conflicts.
 */
@injectable()
export class TelemetryPolicyReconciler implements ResourceSource<TelemetryPolicy> {
  readonly kind = 'XTelemetryPolicy';
  readonly snapshots$: Reconciled<TelemetryPolicy, PolicyCheck>;

  constructor(@inject(TOKENS.sources.XTelemetryPolicy) source: ResourceSource<TelemetryPolicy>) {
    this.snapshots$ = reconcile(source, { check: checkTelemetryPolicy });
  }
}
