import { inject, injectable } from 'inversify';

import type { AddressPool } from '../src/control-plane/apis/infra/address-pool.js';
import { checkAddressPool } from '../src/control-plane/graph/checks/address-pool.js';
import type { AddressRange, Libraries } from '../src/control-plane/graph/libraries.js';
import type { ResourceSource } from '../src/control-plane/kube/watch/resource-source.js';
import { TOKENS } from '../src/control-plane/tokens.js';
import { reconcile, type Reconciled } from './reconcile.js';

/**
 * An AddressPool lists addresses for the Gateways of classes with `addressing: pool`.
 *
 * The check parses the addresses, ranges and CIDRs. The aggregator assigns them, oldest Gateway first.
 */
@injectable()
export class AddressPoolReconciler implements ResourceSource<AddressPool> {
  readonly kind = 'AddressPool';
  readonly snapshots$: Reconciled<AddressPool, readonly AddressRange[]>;

  constructor(
    @inject(TOKENS.sources.AddressPool) source: ResourceSource<AddressPool>,
    @inject(TOKENS.Libraries) libraries: Libraries,
  ) {
    this.snapshots$ = reconcile(source, {
      check: (pool) => checkAddressPool(pool, libraries),
    });
  }
}
