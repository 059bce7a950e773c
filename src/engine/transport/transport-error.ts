export interface TransportError {
  /** `ECONNRESET`, `ECONNREFUSED`, `ETIMEDOUT`, `ERR_TLS_…`, … */
  readonly code: string;
  readonly message: string;
}
