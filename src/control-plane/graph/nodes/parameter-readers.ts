/** Readers for the values of class parameters. Each returns the settings that a text makes, or what is wrong with it. */
import { parseDuration } from '../../../shared/util/text/duration.js';

type Reader<Settings> = (text: string) => Settings | string;

/** A key of a class. `Names` are the sections of the configuration file that its value may refer to. */
export interface Parameter<Settings, Names = unknown> {
  readonly read: (text: string, names: Names) => Settings | string;
  /** For docs/reference/class-parameters.md. */
  readonly meaning: string;
  readonly default?: string;
}

export function oneOf<const V extends string, Settings>(
  values: readonly V[],
  set: (value: V) => Settings,
): Reader<Settings> {
  const read: Reader<Settings> = (text) => {
    const value = values.find((candidate) => candidate === text);
    return value === undefined ? `"${text}" is not one of ${values.join(', ')}` : set(value);
  };
  // The JSON schema of the configuration file offers the choices.
  return Object.assign(read, { choices: values });
}

export function flag<Settings>(set: (value: boolean) => Settings): Reader<Settings> {
  return oneOf(['true', 'false'], (text) => set(text === 'true'));
}

export function duration<Settings>(set: (ms: number, text: string) => Settings): Reader<Settings> {
  return (text) => {
    const ms = parseDuration(text);
    return ms === undefined ? `"${text}" is not a duration with a unit, such as 30s` : set(ms, text);
  };
}
