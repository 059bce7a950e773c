import { duration, field, type SettingField } from './setting-field.js';

/** Fields of a policy for backends that are databases of time series. */
export const TIME_SERIES_FIELDS: readonly SettingField[] = [
  field(
    'provider',
    ({ provider }) => provider,
    (provider) => ({ provider }),
  ),
  field(
    'timeSeries.volatileWindow',
    ({ timeSeries }) => timeSeries?.volatileWindow,
    duration((volatileMs) => ({ volatileMs })),
  ),
  field(
    'timeSeries.ttl',
    ({ timeSeries }) => timeSeries?.ttl,
    duration((seriesTtlMs) => ({ seriesTtlMs })),
  ),
  field(
    'timeSeries.retention',
    ({ timeSeries }) => timeSeries?.retention,
    duration((retentionMs) => ({ retentionMs })),
  ),
  field(
    'timeSeries.servePartial',
    ({ timeSeries }) => timeSeries?.servePartial,
    (servePartial) => ({ servePartial }),
  ),
  field(
    'timeSeries.maxQueryRange',
    ({ timeSeries }) => timeSeries?.maxQueryRange,
    duration((maxQueryRangeMs) => ({ maxQueryRangeMs })),
  ),
  field(
    'timeSeries.maxPoints',
    ({ timeSeries }) => timeSeries?.maxPoints,
    (maxQueryPoints) => ({ maxQueryPoints }),
  ),
  field(
    'stepAlignment',
    ({ stepAlignment }) => stepAlignment,
    (stepAlignment) => ({ stepAlignment }),
  ),
];
