import type { Message } from '../../../shared/causes/problem-message.js';
import type { SecretBytes } from '../../../shared/util/secret-bytes.js';

/** What a Secret gives as a certificate. A pair beside a problem is the last good one, which stays in service. */
export interface CertificateNode {
  /** `Secret/namespace/name`, or `ACME/hostname`. */
  readonly key: string;
  readonly pair?: {
    readonly chain: string;
    readonly privateKey: SecretBytes;
    readonly names: readonly string[];
  };
  readonly problem?: Message;
  /** Which certificate is served in place of what the Secret holds now, and since when. */
  readonly kept?: string;
  /** It is served, but someone should look at it. */
  readonly warning?: Message;
}

/** What a listener knows of a usable certificate. It has no contents of a Secret, so a renewal changes no listener. */
export interface ListenerCertificate extends Pick<CertificateNode, 'key' | 'kept' | 'warning'> {
  readonly names: readonly string[];
  /** Only a pair that is in no Secret: an automatic one, or the last good one. */
  readonly pair?: NonNullable<CertificateNode['pair']>;
}

export const SECRET_KEY_PREFIX = 'Secret/';

export function toListenerCertificate({ key, pair, kept, warning }: CertificateNode): ListenerCertificate {
  return {
    key,
    names: pair?.names ?? [],
    ...(warning !== undefined && { warning }),
    ...(pair && kept !== undefined && { kept, pair }),
  };
}
