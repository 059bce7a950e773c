import type { CauseId } from '../../../shared/causes/causes.js';
import { canonicalAddress } from '../../../shared/formats/network/canonical-address.js';
import type { StreamApplication } from '../../../shared/ir/listener.js';
import type { CheckedConnection } from '../../pipeline/exchange/connection-record.js';

/** Why a new connection or session is not served. */
export interface StreamRefusal {
  readonly cause: CauseId;
  readonly detail?: string;
}

/** Returns undefined if the client is allowed. */
export type AddressCheck = (connection: CheckedConnection) => StreamRefusal | undefined;

/** What a stream needs of a `ControlSlot`. */
interface AddressControlSlot {
  readonly key: string;
  readonly control?:
    { allowsAddress?(address: string, connection: CheckedConnection): boolean | undefined } | undefined;
}

/** Applies the access controls of a TCP, TLS or UDP listener. Undefined if it has none. */
export function addressCheckOf(
  { accessControls, closure }: StreamApplication,
  slotOf: (key: string) => AddressControlSlot,
): AddressCheck | undefined {
  if (closure !== undefined) return () => ({ cause: 'address-list-invalid', detail: closure });
  const slots = accessControls?.map(slotOf);
  if (!slots) return undefined;
  return (connection) => {
    const address = canonicalAddress(connection.client) ?? connection.client;
    for (const { key, control } of slots) {
      const isAllowed = control?.allowsAddress?.(address, connection);
      if (isAllowed === undefined) return { cause: 'address-list-invalid', detail: `${key} is unusable` };
      if (!isAllowed) return { cause: 'address-denied', detail: `the client is denied by ${key}` };
    }
    return undefined;
  };
}
