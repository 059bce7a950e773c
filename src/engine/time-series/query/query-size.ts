/** The size of a query. */
export interface QuerySize {
  readonly rangeMs: number;
  readonly points: number;
}
