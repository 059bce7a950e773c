import { aboutField, atField, type Message } from '../../../shared/causes/problem-message.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { CacheSettings } from './cache-settings.js';
import { CACHING_FIELDS } from './caching-fields.js';
import { duration, edits, field, headerNames, type SettingField } from './setting-field.js';

/** Fields of a policy for backends that are databases of time series. */
const TIME_SERIES_FIELDS: readonly SettingField[] = [
  field('provider', (provider) => ({ provider })),
  field(
    'timeSeries.volatileWindow',
    duration((volatileMs) => ({ volatileMs })),
  ),
  field(
    'timeSeries.ttl',
    duration((seriesTtlMs) => ({ seriesTtlMs })),
  ),
  field(
    'timeSeries.ignoreHeaders',
    headerNames((seriesIgnoredHeaders) => ({ seriesIgnoredHeaders })),
  ),
  field(
    'timeSeries.retention',
    duration((retentionMs) => ({ retentionMs })),
  ),
  field('timeSeries.servePartial', (servePartial) => ({ servePartial })),
  field(
    'timeSeries.maxQueryRange',
    duration((maxQueryRangeMs) => ({ maxQueryRangeMs })),
  ),
  field('timeSeries.unknownRange', (mode) => ({ rejectsUnknownRange: mode === 'Reject' })),
  field('timeSeries.maxPoints', (maxQueryPoints) => ({ maxQueryPoints })),
  field('timeSeries.selfCheck', (selfCheck) => ({ selfCheck })),
  field('timeSeries.selfCheckPercent', (selfCheckPercent) => ({ selfCheckPercent })),
  field(
    'timeSeries.reauthorizeAfter',
    duration((reauthorizeMs) => ({ reauthorizeMs })),
  ),
  field(
    'timeSeries.passThroughTTL',
    duration((passThroughTtlMs) => ({ passThroughTtlMs })),
  ),
  field(
    'timeSeries.maxStaleness',
    duration((maxStalenessMs) => ({ maxStalenessMs })),
  ),
  field('stepAlignment', (stepAlignment) => ({ stepAlignment })),
];

/** The fields of a policy that apply with or without caching, and also to gRPC. */
const FORWARDING_FIELDS: readonly SettingField[] = [
  field(
    'timeout',
    duration((timeoutMs) => ({ timeoutMs })),
  ),
  field(
    'requestHeaders',
    edits((requestHeaders) => ({ requestHeaders })),
  ),
  field(
    'responseHeaders',
    edits((responseHeaders) => ({ responseHeaders })),
  ),
  field('cors.mode', (corsMode) => ({ corsMode })),
  field(
    'cors.headers',
    edits((corsHeaders) => ({ corsHeaders })),
  ),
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
  const forwarding = new SettingsReader(spec);
  const caching = new SettingsReader(spec);
  const problem =
    forwarding.read(FORWARDING_FIELDS) ?? caching.read([...CACHING_FIELDS, ...TIME_SERIES_FIELDS]);
  if (problem !== undefined) return { problem };
  const { handler } = spec;
  return {
    settings: { ...(handler && { handler }), ...forwarding.settings, ...caching.settings },
    forwarding: forwarding.settings,
    // A provider implies the caching handler.
    cachingFields: caching.paths.filter((path) => path !== 'provider'),
  };
}

class SettingsReader {
  readonly #spec: Spec;
  /** Setting → the field that set it. */
  readonly #pathOf = new Map<string, string>();
  settings: CacheSettings = {};

  constructor(spec: Spec) {
    this.#spec = spec;
  }

  /** Fields that the policy has. */
  get paths(): readonly string[] {
    return [...this.#pathOf.values()];
  }

  /** What is wrong, or undefined. */
  read(fields: readonly SettingField[]): Message | undefined {
    for (const { path, read } of fields) {
      const made = read(this.#spec) ?? {};
      if (typeof made === 'string') return atField(`spec.${path}`, made);
      for (const name of Object.keys(made)) {
        const other = this.#pathOf.get(name);
        if (other !== undefined)
          return aboutField(`spec.${path}`, `and spec.${other} are the same setting: set only one`);
        this.#pathOf.set(name, path);
      }
      this.settings = { ...this.settings, ...made };
    }
    return undefined;
  }
}
