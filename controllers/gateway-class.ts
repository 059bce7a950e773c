import { inject, injectable } from 'inversify';

import type { GatewayClass } from '../src/control-plane/apis/gateway/index.js';
import {
  checkGatewayClass,
  type GatewayClassCheck,
} from '../src/control-plane/graph/checks/gateway-class.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * A GatewayClass names the controller of its Gateways, and may refer to a ConfigMap with parameters.
 *
 * Classes of other controllers are selected too: a Gateway that names one is not a mistake to report. The check
 * validates `parametersRef`. The aggregator reads the ConfigMap.
 */
@injectable()
export class GatewayClassReconciler implements ResourceSource<GatewayClass> {
  readonly kind = 'GatewayClass';
  readonly snapshots$: Reconciled<GatewayClass, GatewayClassCheck>;

  constructor(@inject(TOKENS.sources.GatewayClass) source: ResourceSource<GatewayClass>) {
    this.snapshots$ = reconcile(source, {
      check: checkGatewayClass,
    });
  }
}
