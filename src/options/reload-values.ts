import { isDeepStrictEqual } from 'node:util';

import type { TSchema } from '@sinclair/typebox';

import { isRecord } from '../shared/util/is-record.js';
import {
  type FieldFacts,
  isValueSchema,
  memberOf,
  type NameFacts,
} from '../shared/formats/options/fields.js';

/** A key of the configuration file, on the way down. */
interface Location {
  readonly key: string;
  readonly schema: TSchema | undefined;
  readonly isLive: boolean;
}

interface ReloadedValue {
  /** What holds from now on. */
  readonly value: unknown;
  /** Keys whose new value is picked up. */
  readonly changed: readonly string[];
  /** Keys whose new value waits for a restart. */
  readonly waiting: readonly string[];
}

/**
 * The running values with everything of the wanted ones that can change without a restart. `held` are keys that
 * cannot, whatever the schema says.
 */
export function reloadValues(
  schema: TSchema,
  values: { readonly running: unknown; readonly wanted: unknown },
  held: ReadonlySet<string>,
): ReloadedValue {
  return reloadValue(values.running, values.wanted, { key: '', schema, isLive: false });

  function reloadValue(running: unknown, wanted: unknown, location: Location): ReloadedValue {
    if (meansTheSame(location.schema, running, wanted)) return { value: running, changed: [], waiting: [] };
    if (!isRecord(running) || !isRecord(wanted)) {
      return location.isLive
        ? { value: wanted, changed: [location.key], waiting: [] }
        : { value: running, changed: [], waiting: [location.key] };
    }
    const members = [...new Set([...Object.keys(running), ...Object.keys(wanted)])].map(
      (name): readonly [string, ReloadedValue] => [
        name,
        reloadValue(running[name], wanted[name], memberIndex(location, name, held)),
      ],
    );
    const changed = members.flatMap(([, member]) => member.changed);
    return {
      changed,
      // The same object while nothing is picked up.
      value:
        changed.length === 0
          ? running
          : Object.fromEntries(
              members.flatMap(([name, { value }]) => (value === undefined ? [] : [[name, value]])),
            ),
      waiting: members.flatMap(([, { waiting }]) => waiting),
    };
  }
}

/** `512Mi` and `536870912` are no change. */
function meansTheSame(schema: TSchema | undefined, a: unknown, b: unknown): boolean {
  const read = schema && isValueSchema(schema) ? schema.read : (given: unknown) => given;
  return isDeepStrictEqual(read(a), read(b));
}

function memberIndex(parent: Location, name: string, held: ReadonlySet<string>): Location {
  const key = parent.key === '' ? name : `${parent.key}.${name}`;
  const schema = parent.schema && memberOf(parent.schema, name);
  const isFixed = held.has(key) || factsOf(parent.schema).fixed?.includes(name) === true;
  return { key, schema, isLive: !isFixed && (parent.isLive || factsOf(schema).isLive === true) };
}

/** What `value`, `list` and `named` have put there. */
function factsOf(schema: TSchema | undefined): Partial<FieldFacts & NameFacts> {
  return schema ?? {};
}
