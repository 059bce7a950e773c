import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import type { CacheSettings } from './cache-settings.js';
import { CACHING_FIELDS } from './caching-fields.js';
import { FORWARDING_FIELDS } from './forwarding-fields.js';
import type { SettingField } from './setting-field.js';
import { TIME_SERIES_FIELDS } from './time-series-fields.js';

type Spec = TricksterCachePolicy['spec'];

export interface ReadSettings {
  readonly settings: CacheSettings;
  /** The settings that apply with or without caching. */
  readonly forwarding: CacheSettings;
  /** The fields of the policy that have no effect without caching. */
  readonly cachingFields: readonly string[];
}

/** One unusable value makes the whole policy unusable. */
export type ParsedCacheSettings = ReadSettings | { readonly problem: string };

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
  read(fields: readonly SettingField[]): string | undefined {
    for (const { path, read } of fields) {
      const made = read(this.#spec) ?? {};
      if (typeof made === 'string') return `spec.${path}: ${made}`;
      for (const name of Object.keys(made)) {
        const other = this.#pathOf.get(name);
        if (other !== undefined) return `spec.${path} and spec.${other} are the same setting: set only one`;
        this.#pathOf.set(name, path);
      }
      this.settings = { ...this.settings, ...made };
    }
    return undefined;
  }
}
