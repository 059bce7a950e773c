import { inject, injectable } from 'inversify';

import type { ReferenceGrant } from '../src/control-plane/apis/gateway/index.js';
import {
  GATEWAY_EXPERIMENTAL_GROUP,
  GATEWAY_GROUP,
  TRICKSTER_GROUP,
} from '../src/control-plane/apis/groups.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

const REFERRING_GROUPS: ReadonlySet<string> = new Set([
  GATEWAY_GROUP,
  GATEWAY_EXPERIMENTAL_GROUP,
  TRICKSTER_GROUP,
  // Ingresses, for the Secrets, ConfigMaps and Services that their annotations name.
  'networking.k8s.io',
]);

/**
 * A ReferenceGrant allows references into its namespace. Grants for kinds of other API groups are dropped,
 * unless they name Gateways or routes: those let another implementation's access policy select its targets.
 */
@injectable()
export class ReferenceGrantReconciler implements ResourceSource<ReferenceGrant> {
  readonly kind = 'ReferenceGrant';
  readonly snapshots$: Reconciled<ReferenceGrant>;

  constructor(@inject(TOKENS.sources.ReferenceGrant) source: ResourceSource<ReferenceGrant>) {
    this.snapshots$ = reconcile(source, {
      select: ({ spec }) =>
        spec.from.some(({ group }) => REFERRING_GROUPS.has(group)) ||
        spec.to.some(({ group }) => group === GATEWAY_GROUP),
    });
  }
}
