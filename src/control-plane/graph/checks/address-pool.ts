import type { AddressPool } from '../../apis/infra/address-pool.js';
import type { AddressRange, Libraries } from '../libraries.js';

/** The valid ranges of a pool. An invalid entry is skipped, so that it does not take the pool away from every Gateway. */
export function checkAddressPool({ spec }: AddressPool, libraries: Libraries): readonly AddressRange[] {
  return spec.addresses.flatMap((text) => libraries.parseAddressRange(text) ?? []);
}
