import { parseDuration } from '../../util/text/duration.js';
import type { SeriesParameters } from './series-parameters.js';

interface SeriesParameter {
  /** What a key sets, or what is wrong with its value. */
  readonly read: (text: string) => SeriesParameters | string;
  readonly meaning: string;
}

const ALIGNMENTS = ['truncate', 'drop', 'partial', 'partial_start', 'partial_end', 'off'] as const;

/** Keys that say how range queries are stored where no policy says so, in Trickster's words where it has one. */
export const SERIES_PARAMETERS: readonly (readonly [string, SeriesParameter])[] = [
  [
    'timeseries_ttl',
    {
      read: duration((seriesTtlMs) => ({ seriesTtlMs })),
      meaning:
        'how long stored points of range queries are used where a policy does not say so, as all of the following ([time series](../concepts/time-series.md))',
    },
  ],
  [
    'volatile_window',
    {
      read: duration((volatileMs) => ({ volatileMs })),
      meaning: 'how long the newest points may still change',
    },
  ],
  [
    'backfill_tolerance',
    { read: duration((volatileMs) => ({ volatileMs })), meaning: 'another name of `volatile_window`' },
  ],
  [
    'timeseries_retention',
    {
      read: duration((retentionMs) => ({ retentionMs })),
      meaning: 'points that are older are not stored',
    },
  ],
  [
    'timeseries_retention_factor',
    {
      read: count((retentionPoints) => ({ retentionPoints })),
      meaning: 'likewise, as a number of steps before now',
    },
  ],
  [
    'timeseries_serve_partial',
    {
      read: (text) =>
        text === 'true' || text === 'false'
          ? { servePartial: text === 'true' }
          : `"${text}" is not one of true, false`,
      meaning: 'with the backend down, what is stored is answered with a warning',
    },
  ],
  [
    'max_query_range',
    {
      read: duration((maxQueryRangeMs) => ({ maxQueryRangeMs })),
      meaning: 'range queries over a longer time are refused',
    },
  ],
  [
    'max_query_points',
    {
      read: count((maxQueryPoints) => ({ maxQueryPoints })),
      meaning: 'range queries with more steps are refused',
    },
  ],
  [
    'step_alignment',
    {
      read: (text) => {
        const stepAlignment = ALIGNMENTS.find((mode) => mode === text);
        return stepAlignment ? { stepAlignment } : `"${text}" is not one of ${ALIGNMENTS.join(', ')}`;
      },
      meaning: 'what becomes of range queries that begin or end between two steps',
    },
  ],
];

function duration(set: (ms: number) => SeriesParameters): SeriesParameter['read'] {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined ? `"${text}" is not a duration with a unit, such as 30s` : set(ms);
  };
}

function count(set: (value: number) => SeriesParameters): SeriesParameter['read'] {
  return (text) => (/^\d{1,9}$/.test(text) ? set(Number(text)) : `"${text}" is not a whole number`);
}
