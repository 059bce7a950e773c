import type { Problem } from './overview.js';

/** One element of `/trickster/certificates`: a certificate in service, never its key. */
export interface InventoryEntry {
  /** `namespace/name` of the Secret, or `ACME/hostname`. */
  readonly secret: string;
  /** The gateway renews it by itself, and reports if that fails. */
  readonly isAutomatic?: true;
  /** The subject alternative names. */
  readonly names: string;
  readonly issuer: string;
  readonly serialNumber: string;
  /** RFC 3339. The period in which the whole chain is valid. */
  readonly validFrom: string;
  readonly validTo: string;
  /** As `status` reports it. */
  readonly problem?: Problem;
  readonly sha256: string;
  /** The listeners that present it, and the backends that it is presented to. */
  readonly usedBy: readonly string[];
  /** The ids of the served Ingresses that name its Secret. Absent if there are none. */
  readonly ingresses?: readonly string[];
}
