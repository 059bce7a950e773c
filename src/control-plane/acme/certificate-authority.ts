import type { KeyObject } from 'node:crypto';

import type { IssuedCertificate } from './issued-certificate.js';
import type { RenewalWindow } from './renewal-time.js';

/** Both methods reject with an `AcmeError`. */
export interface CertificateAuthority {
  order(request: OrderRequest): Promise<IssuedCertificate>;
  /** Undefined if the CA has no renewal information. */
  renewalInfo(certificate: IssuedCertificate): Promise<RenewalInfo | undefined>;
}

export interface OrderRequest {
  readonly hostname: string;
  readonly accountKey: KeyObject;
  readonly replaces: IssuedCertificate | undefined;
  /** Serves the response to an HTTP-01 challenge while `validate` runs. */
  readonly withChallenge: (token: string, response: string, validate: () => Promise<void>) => Promise<void>;
}

export interface RenewalInfo {
  readonly window: RenewalWindow;
  /** When to ask again. */
  readonly retryAfterMs: number | undefined;
}
