import { isDeepStrictEqual } from 'node:util';

import type { TSchema } from '@sinclair/typebox';

import { isRecord } from '../shared/util/is-record.js';
import {
  type FieldFacts,
  isValueSchema,
  memberOf,
  type NameFacts,
} from '../shared/formats/options/fields.js';

/** The position of a value in the configuration file, during the recursive comparison. */
interface Location {
  readonly key: string;
  readonly schema: TSchema | undefined;
  readonly isLive: boolean;
}

interface ReloadedValue {
  /** The value that is active after the reload. */
  readonly value: unknown;
  /** The keys whose new value is applied. */
  readonly changed: readonly string[];
  /** The keys whose new value takes effect only after a restart. */
  readonly waiting: readonly string[];
}

/**
 * Applies to the running values every change that needs no restart. The `deferred` keys are not applied, even if the
 * schema allows it.
 */
export function reloadValues(
  schema: TSchema,
  values: { readonly running: unknown; readonly wanted: unknown },
  deferred: ReadonlySet<string>,
): ReloadedValue {
  return reloadValue(values.running, values.wanted, { key: '', schema, isLive: false });

  function reloadValue(running: unknown, wanted: unknown, location: Location): ReloadedValue {
    if (isEquivalent(location.schema, running, wanted)) return { value: running, changed: [], waiting: [] };
    if (!isRecord(running) || !isRecord(wanted)) {
      return location.isLive
        ? { value: wanted, changed: [location.key], waiting: [] }
        : { value: running, changed: [], waiting: [location.key] };
    }
    const members = [...new Set([...Object.keys(running), ...Object.keys(wanted)])].map(
      (name): readonly [string, ReloadedValue] => [
        name,
        reloadValue(running[name], wanted[name], memberLocation(location, name, deferred)),
      ],
    );
    const changed = members.flatMap(([, member]) => member.changed);
    return {
      changed,
      // Keep the identity of the value if no member has changed.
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

/** Compares decoded values, so that `512Mi` equals `536870912`. */
function isEquivalent(schema: TSchema | undefined, a: unknown, b: unknown): boolean {
  const read = schema && isValueSchema(schema) ? schema.read : (given: unknown) => given;
  return isDeepStrictEqual(read(a), read(b));
}

function memberLocation(parent: Location, name: string, deferred: ReadonlySet<string>): Location {
  const key = parent.key === '' ? name : `${parent.key}.${name}`;
  const schema = parent.schema && memberOf(parent.schema, name);
  const isFixed = deferred.has(key) || factsOf(parent.schema).fixed?.includes(name) === true;
  return { key, schema, isLive: !isFixed && (parent.isLive || factsOf(schema).isLive === true) };
}

/** The metadata that `value`, `list` and `named` add to a schema. */
function factsOf(schema: TSchema | undefined): Partial<FieldFacts & NameFacts> {
  return schema ?? {};
}
