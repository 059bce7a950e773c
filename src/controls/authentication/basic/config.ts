import type { SecretBytes } from '../../../shared/util/secret-bytes.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    'basic-auth': BasicAuth;
  }
}

/** Basic authentication with user name and password (RFC 7617). */
export interface BasicAuth {
  readonly type: 'basic-auth';
  readonly realm: string;
  /** A JSON object: user → stored password. */
  readonly users: SecretBytes;
  /** Whether browsers should prompt for a password. */
  readonly prompt: boolean;
  readonly forwardCredentials: boolean;
  /** The request header that passes the user name to the backend. */
  readonly userHeader?: string;
}
