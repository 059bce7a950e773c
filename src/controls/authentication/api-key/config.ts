import type { SecretBytes } from '../../../shared/util/secret-bytes.js';
import type { TokenLocation } from '../jwt/config.js';

declare module '../config.js' {
  interface AuthenticationMethodTypes {
    'api-key': ApiKeyAuth;
  }
}

/** The default location. Caches, limits and backends tell callers apart by it, so a key with the scheme moves there. */
export const KEY_HEADER = 'x-api-key';
/** The scheme that a 401 names. */
export const SCHEME = 'ApiKey';
export const WITH_SCHEME = { type: 'header', name: 'authorization', prefix: `${SCHEME} ` } as const;

/** Authentication by a key that belongs to a named caller. */
export interface ApiKeyAuth {
  readonly type: 'api-key';
  /** A JSON object: the caller's name → its keys, separated by line feeds. */
  readonly users: SecretBytes;
  /** The first location that has a key is used. */
  readonly locations: readonly TokenLocation[];
  readonly forwardCredentials: boolean;
  /** The request header that passes the caller's name to the backend. */
  readonly userHeader?: string;
}
