import { merge, tap, type Observable, type Subscription } from 'rxjs';

import {
  bundleVersions,
  type BundleVersionOptions,
} from '../../control-plane/kube/discovery/bundle-version.js';
import type { ServedKinds } from '../../control-plane/kube/discovery/discovery.js';
import type { Metrics } from '../../shared/telemetry/metrics.js';

/** Says in metrics and log whether the Gateway API is installed, and which version of it. */
export function reportGatewayApi(
  served$: Observable<ServedKinds>,
  { metrics, ...access }: BundleVersionOptions & { readonly metrics: Metrics },
): Subscription {
  const availability$ = served$.pipe(
    tap((served) => {
      metrics.set('gatewayApiAvailable', served.has('Gateway') ? 1 : 0);
    }),
  );
  return merge(availability$, bundleVersions(served$, access)).subscribe();
}
