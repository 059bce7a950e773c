/** Where a second tier stores its objects. */
export type TierOptions = FilesOptions | RedisOptions;

interface AnyTierOptions {
  /** How long a request waits for a lookup in the tier, in ms. */
  readonly readTimeoutMs: number;
}

export interface FilesOptions extends AnyTierOptions {
  readonly provider: 'filesystem';
  readonly folder: string;
  /** The limit for the total size of the contents. */
  readonly maxSizeBytes: number;
  /** If absent, only the size limit restricts a body. */
  readonly maxObjectBytes?: number;
}

export interface RedisOptions extends AnyTierOptions {
  readonly provider: 'redis';
  readonly client: 'standard' | 'cluster' | 'sentinel';
  /** host:port of servers or sentinels, or the path of a socket. */
  readonly endpoints: readonly RedisEndpoint[];
  readonly sentinelMaster?: string;
  /** If both are absent and a Sentinel requires authentication, the server's credentials are used. */
  readonly sentinelUsername?: string;
  readonly sentinelPassword?: RedisPassword;
  readonly username?: string;
  readonly password?: RedisPassword;
  readonly db: number;
  /** Prepended to every key. Caches with different prefixes share no objects. */
  readonly keyPrefix: string;
  readonly connectTimeoutMs: number;
  readonly writeTimeoutMs: number;
  readonly retry: { readonly minMs: number; readonly maxMs: number };
  readonly tls?: RedisTls;
}

export type RedisEndpoint = { readonly host: string; readonly port: number } | { readonly path: string };

/** A file is read again for each connection, so that a password can be changed. */
export type RedisPassword = { readonly file: string } | { readonly text: string };

export interface RedisTls {
  readonly caFile?: string;
  readonly serverName?: string;
  readonly isVerified: boolean;
}
