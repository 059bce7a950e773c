import type { HeaderOperation } from '../../../shared/ir/cache-policy.js';
import type { TricksterCachePolicy } from '../../apis/policy/trickster-cache-policy.js';
import { parseDuration } from '../../../shared/util/text/duration.js';
import type { CacheSettings } from './cache-settings.js';
import { findBadEdit, isFieldName, toEdits } from './header-edits.js';

type Spec = TricksterCachePolicy['spec'];

/** The settings that a value makes, or what is wrong with it. */
type Reader<T> = (value: T) => CacheSettings | string;

/** A field of a policy's `spec`, and how it is read. */
export interface SettingField {
  readonly path: string;
  /** Undefined when the policy does not have the field. */
  readonly read: (spec: Spec) => CacheSettings | string | undefined;
}

/** `name` or `section.name`. */
type Path = { [Key in keyof Spec]-?: Key | `${Key}.${keyof NonNullable<Spec[Key]> & string}` }[keyof Spec];
type Member<T, Key> = NonNullable<T[Key & keyof T]>;
type ValueAt<P> = P extends `${infer Section}.${infer Name}`
  ? Member<Member<Spec, Section>, Name>
  : Member<Spec, P>;

export function field<P extends Path>(path: P, reader: Reader<ValueAt<P>>): SettingField {
  const keys = path.split('.');
  return {
    path,
    read: (spec) => {
      const value = keys.reduce<unknown>((parent, key) => Reflect.get(parent ?? {}, key), spec);
      return value === undefined ? undefined : reader(value as ValueAt<P>);
    },
  };
}

type SettingOfType<T> = {
  [Name in keyof CacheSettings]-?: T extends CacheSettings[Name] ? Name : never;
}[keyof CacheSettings];

export function duration(setting: SettingOfType<number>): Reader<string> {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined ? `"${text}" is not a duration with a unit` : { [setting]: ms };
  };
}

export function edits(
  setting: SettingOfType<readonly HeaderOperation[]>,
): Reader<Readonly<Record<string, string>>> {
  return (map) => findBadEdit(map) ?? { [setting]: toEdits(map) };
}

/** Names of header fields, in lower case. */
export function headerNames(setting: SettingOfType<readonly string[]>): Reader<readonly string[]> {
  return (names) => {
    const bad = names.find((name) => !isFieldName(name));
    if (bad !== undefined) return `"${bad}" is not a valid header name`;
    return { [setting]: sortedOnce(names.map((name) => name.toLowerCase())) };
  };
}

export function sortedOnce(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort();
}
