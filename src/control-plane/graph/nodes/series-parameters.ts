import type { CacheSettings } from '../policies/cache-settings.js';

/** The default settings for caching range queries where no policy sets them. */
export type SeriesParameters = Pick<CacheSettings, (typeof NAMES)[number]>;

const NAMES = [
  'stepAlignment',
  'volatileMs',
  'seriesTtlMs',
  'retentionMs',
  'retentionPoints',
  'servePartial',
  'maxQueryRangeMs',
  'maxQueryPoints',
] as const;

/** The parameters of a class that concern range queries. */
export function seriesParametersOf(parameters: SeriesParameters): SeriesParameters {
  return Object.fromEntries(
    NAMES.flatMap((name) => (parameters[name] === undefined ? [] : [[name, parameters[name]]])),
  );
}
