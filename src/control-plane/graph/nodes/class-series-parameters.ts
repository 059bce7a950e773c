import { parseDuration } from '../../../shared/util/text/duration.js';
import type { SeriesParameters } from './series-parameters.js';

interface SeriesParameter {
  /** What a key sets, or what is wrong with its value. */
  readonly read: (text: string) => SeriesParameters | string;
  readonly meaning: string;
}

const ALIGNMENTS = ['truncate', 'drop', 'partial', 'partial_start', 'partial_end', 'off'] as const;

/**
 * The default settings for caching range queries where no policy sets them. They use Trickster's names where
 * those exist.
 */
export const SERIES_PARAMETERS: readonly (readonly [string, SeriesParameter])[] = [
  [
    'timeseries_ttl',
    {
      read: duration((seriesTtlMs) => ({ seriesTtlMs })),
      meaning:
        "How long cached points are used. This and the following keys are defaults for the policy's [time-series settings](../concepts/time-series.md#settings).",
    },
  ],
  [
    'volatile_window',
    {
      read: duration((volatileMs) => ({ volatileMs })),
      meaning: 'How long new points can still change.',
    },
  ],
  [
    'backfill_tolerance',
    {
      read: duration((volatileMs) => ({ volatileMs })),
      meaning: 'For compatibility: an alias of `volatile_window`.',
    },
  ],
  [
    'timeseries_retention',
    {
      read: duration((retentionMs) => ({ retentionMs })),
      meaning: 'Older points are not cached.',
    },
  ],
  [
    'timeseries_retention_factor',
    {
      read: count((retentionPoints) => ({ retentionPoints })),
      meaning: 'The retention as a number of steps before now.',
    },
  ],
  [
    'timeseries_serve_partial',
    {
      read: (text) =>
        text === 'true' || text === 'false'
          ? { servePartial: text === 'true' }
          : `"${text}" is not one of true, false`,
      meaning: 'If the backend is down, returns the cached part of the window with a warning.',
    },
  ],
  [
    'max_query_range',
    {
      read: duration((maxQueryRangeMs) => ({ maxQueryRangeMs })),
      meaning: 'Range queries over a longer period are rejected.',
    },
  ],
  [
    'max_query_points',
    {
      read: count((maxQueryPoints) => ({ maxQueryPoints })),
      meaning: 'Range queries with more steps are rejected.',
    },
  ],
  [
    'step_alignment',
    {
      read: (text) => {
        const stepAlignment = ALIGNMENTS.find((mode) => mode === text);
        return stepAlignment ? { stepAlignment } : `"${text}" is not one of ${ALIGNMENTS.join(', ')}`;
      },
      meaning: 'How to handle range queries that start or end within a step.',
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
