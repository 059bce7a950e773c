import type { SeriesFrame } from '../series.js';
import type { StampedRow } from './stamped-rows.js';

/** A ClickHouse output format. */
export interface ResponseFormat {
  readonly contentType: string;
  /**
   * Parses a response and extracts the bucket time column.
   * @throws UncacheableResponse
   */
  read(body: Buffer): ParsedRows;
  /** Returns undefined if the response would be too large. */
  write(frame: SeriesFrame, rows: readonly Buffer[], facts: RowFacts): readonly Buffer[] | undefined;
}

export interface ParsedRows {
  readonly frame: SeriesFrame;
  readonly rows: readonly StampedRow[];
  /** Describes the columns, if the rows cannot be written without it. Rows with different columns are not combined. */
  readonly columns?: string;
}

interface RowFacts {
  /** The number of rows before the limit, or undefined if the query has no limit. */
  readonly found?: number | undefined;
  /** Undefined if there are no rows. */
  readonly columns?: string | undefined;
}
