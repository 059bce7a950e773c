import { inject, injectable } from 'inversify';

import type { AddressPool } from '../src/apis/infra/address-pool.js';
import { checkAddressPool } from '../src/graph/checks/address-pool.js';
import type { AddressRange, Libraries } from '../src/graph/libraries.js';
import type { ResourceSource } from '../src/kube/watch/resource-source.js';
import { TOKENS } from '../src/tokens.js';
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
