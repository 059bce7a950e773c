import type { SeriesFrame } from '../series.js';
import type { StampedRow } from './stamped-rows.js';

/** A ClickHouse output format. */
export interface ResponseFormat {
  readonly contentType: string;
  /**
   * Parses a response and extracts the bucket time column.
   * @throws UncacheableResponse
   */
  read(body: string): { readonly frame: SeriesFrame; readonly rows: readonly StampedRow[] };
  /** @param found the number of rows before the limit, or undefined if the query has no limit. */
  write(frame: SeriesFrame, rows: readonly Buffer[], found: number | undefined): readonly Buffer[];
}
