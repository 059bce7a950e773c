import type { RevocationList } from '../../../shared/formats/tls/revocation-list.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    'client-certificate': ClientCertificateAuth;
  }
}

/** The certificate of the client's TLS connection. */
export interface ClientCertificateAuth {
  readonly type: 'client-certificate';
  /** Rejects requests without a valid certificate. */
  readonly isRequired: boolean;
  /** Rejects a client whose certificate fails verification, even if a certificate is optional. */
  readonly refusesInvalid: boolean;
  /** The status for requests that are rejected because they have no valid certificate. */
  readonly unverifiedStatus: number;
  /** The PEM bundle of the issuing CAs, for when the handshake did not verify against them. */
  readonly caBundle?: string;
  /** The revocation lists of those CAs. */
  readonly revocations?: readonly RevocationList[];
  /** The maximum number of intermediate certificates between the client's and the CAs. Default: 0. */
  readonly intermediates?: number;
  /**
   * The certificate must have one of these subject alternative names. `*.a.test` matches any name below
   * `a.test`. An empty list accepts any.
   */
  readonly names: readonly string[];
  /** An RE2 pattern for the whole subject in RFC 4514 format. */
  readonly subject?: string;
  readonly headers: readonly { readonly part: CertificatePart; readonly header: string }[];
  /** The subject and issuer have nginx's format, in headers and for `subject`. Only Ingresses set this. */
  readonly hasNginxNames?: boolean;
  /** The URL that rejected clients are redirected to. Default: respond with 403. */
  readonly refusalUrl?: string;
}

/** A part of the client certificate that can be passed to a backend. */
export type CertificatePart =
  | 'verification'
  | 'subject'
  | 'issuer'
  | 'subject-alt-names'
  | 'serial-number'
  | 'fingerprint'
  | 'certificate';
