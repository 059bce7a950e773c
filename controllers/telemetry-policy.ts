import { inject, injectable } from 'inversify';

import type { TelemetryPolicy } from '../src/apis/gateway/telemetry-policy.js';
import type { PolicyCheck } from '../src/graph/checks/policy-check.js';
import { checkTelemetryPolicy } from '../src/graph/checks/telemetry-policy.js';
import type { ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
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
