/**
 * What the time series cache needs to know about a kind of database. Each provider has its own folder and is
 * listed in providers.ts. It must not depend on exchanges, stores or fetches.
 */
import type { QueryHints } from './query/query-hints.js';
import type { QuerySize } from './query/query-size.js';
import type { Series, SeriesResponse, SeriesFrame } from './series.js';
import type { StepGrid, StepRange } from './step-grid.js';
import type { QueryRequest } from './query/database-request.js';

export interface Provider {
  /** Whether it may be a query: only then a body is collected, and `read` called. Everything else is the object cache's. */
  concerns(method: string, path: string): boolean;
  /** Readings do not depend on when a request came, so that of one that comes again is not made anew. */
  readonly isTimeless?: true;
  /** An error in the form of the database; `{"error": …}` when absent. */
  describeProblem?(message: string): object;
  /**
   * What is asked for. It depends only on the request, including its time. Call it through `readQuery`.
   * @throws NotSplittable
   */
  read(request: QueryRequest): Reading;
}

export type Reading =
  /** Something must be known of the database first. */
  | {
      readonly type: 'ahead';
      readonly questions: readonly PreliminaryQuery[];
      readonly then: (responses: readonly Buffer[]) => Reading;
    }
  /** Put together of what is stored and what is missing. */
  | { readonly type: 'range'; readonly seriesQuery: RangeQuery }
  /** Stored as a whole for a short time. */
  | { readonly type: 'object'; readonly seriesQuery: ObjectQuery }
  | {
      /** For the backend alone. */
      readonly type: 'backend';
      /** A word or some with hyphens, for Cache-Status. */
      readonly reason: string;
      /** For the limits of the policy; undefined when it cannot be read. */
      readonly size?: QuerySize | undefined;
    };

/** A small query, whose response holds for some minutes. */
export interface PreliminaryQuery {
  /** Everything that the response depends on, except the caller. */
  readonly key: string;
  readonly query: SubQuery;
}

/** A query whose value at each step is independent of the requested window. */
export interface RangeQuery {
  /** Everything that a response depends on, except the window and the caller. */
  readonly key: string;
  /** The query for operators to read, without credentials. */
  readonly text: string;
  readonly grid: StepGrid;
  readonly steps: StepRange;
  /**
   * The steps that the window covers completely. A partly covered bucket has a different value, so it is
   * fetched each time. Empty (`to` before `from`) if there is none. Default: all steps.
   */
  readonly whole?: StepRange;
  /** How far into the future of its own time a step reads, in ms. */
  readonly lookaheadMs: number;
  /** The latest time that every step reads (`@ 1700000000`), in ms since 1970. */
  readonly pinnedMs: number | undefined;
  readonly points: PointFormat;
  /** Of a response; JSON when absent. */
  readonly contentType?: string;
  /** The same query for other steps. */
  ask(steps: StepRange): SubQuery;
  /**
   * The series of a response to {@link ask}, or to the client's own request, in its order.
   * @throws UncacheableResponse when it is partial, has warnings, is an error or is not understood: it is never stored.
   */
  parse(body: Buffer, steps: StepRange): SeriesResponse;
  /** The order of two series in a response, by what {@link Series.metric} says of them. */
  compare(metric: string, other: string): number;
  /**
   * A response as the backend would have written it, in chunks that follow each other. Undefined: what is known in parts does
   * not say what the whole is.
   */
  write(frame: SeriesFrame, series: readonly JoinedSeries[]): readonly Buffer[] | undefined;
  /** The cache hints in the comments of the query. */
  readonly hints?: QueryHints;
  /** The frame of a response that is made of neighbouring ones; that of the last when absent. */
  joinFrames?(frames: readonly SeriesFrame[]): SeriesFrame;
  /** The frame of a response that says that a part of it is missing; without it no such response is given. */
  warn?(frame: SeriesFrame, warning: string): SeriesFrame;
  /**
   * `ask` requests different rows than the client does, so the two kinds of response are never interchanged.
   */
  readonly isRewritten?: boolean;
}

export interface ObjectQuery {
  /** Everything that the response depends on, except the caller. */
  readonly key: string;
  /** The query for operators to read, without credentials. */
  readonly text: string;
  /** How long a response holds. */
  readonly ttlMs: number;
  /** The latest data that it reads, in ms since 1970: when that is final, the response holds as long as stored points. */
  readonly settledAtMs?: number | undefined;
  /** Whether a response with status 200 may be stored: it is whole and no error. */
  isWhole(body: Buffer): boolean;
}

export interface SubQuery {
  /** With the query string. */
  readonly path: string;
  /** In place of the body of the client's request; undefined when that had none. */
  readonly body: Buffer | undefined;
  /** Of the body; the client's when absent. */
  readonly contentType?: string;
}

/** How the points of one series stand in a response: text in the order of their times, which is cut and never rewritten. */
export interface PointFormat {
  /** The separator between two points. */
  readonly separator: Buffer;
  /** The points from one time to another, both included, in ms: a view without separators around it. */
  crop(points: Buffer, fromMs: number, toMs: number): Buffer;
  /** Times of the first and the last one; undefined when they cannot be read. */
  span(points: Buffer): readonly [firstMs: number, lastMs: number] | undefined;
}

/** A series with its points in chunks that follow each other, without the separators between them. */
export interface JoinedSeries extends Pick<Series, 'metric'> {
  readonly chunks: readonly Buffer[];
}
