import { aboutField, atField, type Message } from '../../../shared/causes/problem-message.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { CacheSettings } from './cache-settings.js';
import { CACHING_FIELDS } from './caching-fields.js';
import { duration, edits, field, headerNames, type SettingField } from './setting-field.js';

/** Fields of a policy for backends that are databases of time series. */
const TIME_SERIES_FIELDS: readonly SettingField[] = [
  field('provider', (provider) => ({ provider })),
  field('timeSeries.volatileWindow', duration('volatileMs')),
  field('timeSeries.ttl', duration('seriesTtlMs')),
  field('timeSeries.ignoreHeaders', headerNames('seriesIgnoredHeaders')),
  field('timeSeries.retention', duration('retentionMs')),
  field('timeSeries.servePartial', (servePartial) => ({ servePartial })),
  field('timeSeries.maxQueryRange', duration('maxQueryRangeMs')),
  field('timeSeries.unknownRange', (mode) => ({ rejectsUnknownRange: mode === 'Reject' })),
  field('timeSeries.maxPoints', (maxQueryPoints) => ({ maxQueryPoints })),
  field('timeSeries.selfCheck', (selfCheck) => ({ selfCheck })),
  field('timeSeries.selfCheckPercent', (selfCheckPercent) => ({ selfCheckPercent })),
  field('timeSeries.reauthorizeAfter', duration('reauthorizeMs')),
  field('timeSeries.passThroughTTL', duration('passThroughTtlMs')),
  field('timeSeries.maxStaleness', duration('maxStalenessMs')),
  field('stepAlignment', (stepAlignment) => ({ stepAlignment })),
];

/** The fields of a policy that apply with or without caching, and also to gRPC. */
const FORWARDING_FIELDS: readonly SettingField[] = [
  field('timeout', duration('timeoutMs')),
  field('requestHeaders', edits('requestHeaders')),
  field('responseHeaders', edits('responseHeaders')),
  field('cors.mode', (corsMode) => ({ corsMode })),
  field('cors.headers', edits('corsHeaders')),
];

type Spec = TricksterCachePolicy['spec'];

export interface ReadSettings {
  readonly settings: CacheSettings;
  /** The settings that apply with or without caching. */
  readonly forwarding: CacheSettings;
  /** The fields of the policy that have no effect without caching. */
  readonly cachingFields: readonly string[];
}

/** One unusable value makes the whole policy unusable. */
export type ParsedCacheSettings = ReadSettings | { readonly problem: Message };

/** Reads the settings of a policy; what the schema of its CRD should have refused is refused here. */
export function parseCacheSettings(spec: Spec): ParsedCacheSettings {
  const forwarding = readFields(spec, FORWARDING_FIELDS);
  if ('problem' in forwarding) return forwarding;
  const caching = readFields(spec, [...CACHING_FIELDS, ...TIME_SERIES_FIELDS]);
  if ('problem' in caching) return caching;
  const { handler } = spec;
  return {
    settings: { ...(handler && { handler }), ...forwarding.settings, ...caching.settings },
    forwarding: forwarding.settings,
    // A provider implies the caching handler.
    cachingFields: caching.paths.filter((path) => path !== 'provider'),
  };
}

/** Returns the settings that some fields make, and the paths of those fields that the policy has. */
function readFields(
  spec: Spec,
  fields: readonly SettingField[],
): { readonly settings: CacheSettings; readonly paths: readonly string[] } | { readonly problem: Message } {
  const pathBySetting = new Map<string, string>();
  let settings: CacheSettings = {};
  for (const { path, read } of fields) {
    const made = read(spec) ?? {};
    if (typeof made === 'string') return { problem: atField(`spec.${path}`, made) };
    for (const name of Object.keys(made)) {
      const other = pathBySetting.get(name);
      if (other !== undefined)
        return {
          problem: aboutField(`spec.${path}`, `and spec.${other} are the same setting: set only one`),
        };
      pathBySetting.set(name, path);
    }
    settings = { ...settings, ...made };
  }
  return { settings, paths: [...pathBySetting.values()] };
}
