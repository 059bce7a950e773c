export interface WireError {
  /** `ECONNRESET`, `ECONNREFUSED`, `ETIMEDOUT`, `ERR_TLS_…`, … */
  readonly code: string;
  readonly message: string;
}
