import type { SeriesFrame } from '../series.js';
import type { StampedRow } from './stamped-rows.js';

/** How ClickHouse writes rows. */
export interface ResponseFormat {
  readonly contentType: string;
  /**
   * Takes the column with the time of the bucket out of a response.
   * @throws UncacheableResponse
   */
  read(body: string): { readonly frame: SeriesFrame; readonly rows: readonly StampedRow[] };
  /** @param found how many rows there would be without a limit; undefined when there is none. */
  write(frame: SeriesFrame, rows: readonly Buffer[], found: number | undefined): readonly Buffer[];
}
