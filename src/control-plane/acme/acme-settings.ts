/** The `acme` section of the configuration file. Times are in ms. */
export interface AcmeSettings {
  /** The URL of the certificate authority's directory. */
  readonly directory: string;
  readonly email?: string | undefined;
  readonly profile?: string | undefined;
  readonly caFile?: string | undefined;
  readonly externalAccount?: { readonly keyId: string; readonly hmacKeyFile: string } | undefined;
  readonly storage?: string | undefined;
  readonly retryIntervalMs: number;
  readonly maxCheckIntervalMs: number;
}
