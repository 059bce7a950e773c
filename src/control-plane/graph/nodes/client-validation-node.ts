import type { RevocationList } from '../../../shared/formats/tls/revocation-list.js';

/** How the clients of a listener must identify themselves (GEP-91). */
export interface ClientValidationNode {
  readonly mode: 'require' | 'insecure-fallback';
  /** PEM. */
  readonly caBundle: string;
  /** The certificate revocation lists (CRLs) that revoke at least one certificate. */
  readonly revocations?: readonly RevocationList[];
}
