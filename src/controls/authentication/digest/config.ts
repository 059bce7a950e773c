import type { SecretBytes } from '../../../shared/util/secret-bytes.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    'digest-auth': DigestAuth;
  }
}

/** Digest authentication (RFC 7616). */
export interface DigestAuth {
  readonly type: 'digest-auth';
  readonly realm: string;
  /** A JSON object: user → MD5 of `user:realm:password`. */
  readonly users: SecretBytes;
}
