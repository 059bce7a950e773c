import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import type { CacheSettings } from './cache-settings.js';
import { findBadEdit, type HeaderEdit, isFieldName, toEdits } from './header-edits.js';

type Spec = TricksterCachePolicy['spec'];

/** The settings that a value makes, or what is wrong with it. */
type Reader<T> = (value: T) => CacheSettings | string;

/** A field of a policy's `spec`, and how it is read. */
export interface SettingField {
  readonly path: string;
  /** Undefined when the policy does not have the field. */
  readonly read: (spec: Spec) => CacheSettings | string | undefined;
}

export function field<T>(
  path: string,
  valueOf: (spec: Spec) => T | undefined,
  reader: Reader<T>,
): SettingField {
  return {
    path,
    read: (spec) => {
      const value = valueOf(spec);
      return value === undefined ? undefined : reader(value);
    },
  };
}

export function duration(toSettings: (ms: number) => CacheSettings): Reader<string> {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined ? `"${text}" is not a duration with a unit` : toSettings(ms);
  };
}

export function edits(
  toSettings: (edits: readonly HeaderEdit[]) => CacheSettings,
): Reader<Readonly<Record<string, string>>> {
  return (map) => findBadEdit(map) ?? toSettings(toEdits(map));
}

/** Names of header fields, in lower case. */
export function headerNames(
  toSettings: (names: readonly string[]) => CacheSettings,
): Reader<readonly string[]> {
  return (names) => {
    const bad = names.find((name) => !isFieldName(name));
    if (bad !== undefined) return `"${bad}" is not a valid header name`;
    return toSettings(sortedOnce(names.map((name) => name.toLowerCase())));
  };
}

export function sortedOnce(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort();
}
