import { type TSchema, TypeGuard } from '@sinclair/typebox';
import { Value } from '@sinclair/typebox/value';
import { LineCounter, parseDocument } from 'yaml';

import { memberOf } from '../shared/formats/options/fields.js';
import { messageOf } from '../shared/util/errors.js';
import { isRecord } from '../shared/util/is-record.js';
import { describeErrors } from './option-errors.js';
import { OptionsSchema } from './schema.js';

/** A part of the configuration file: sections, keys and values as they stand there. */
export type OptionValues = Readonly<Record<string, unknown>>;

/**
 * The keys and values of a configuration file, checked, with every default. What `overrides` holds wins over the file.
 * `problems` name each fault with its key or line.
 */
export function readOptionValues(
  text: string,
  overrides: OptionValues = {},
): { readonly values: OptionValues } | { readonly problems: readonly string[] } {
  const parsed = parseYaml(text);
  if ('problems' in parsed) return parsed;
  const present = withoutAbsent(OptionsSchema, parsed.value);
  // Defaults of defaults (a record whose default has members with defaults) take a second round.
  const given: unknown = Value.Default(OptionsSchema, overlaid(present, overrides));
  const values: unknown = Value.Default(OptionsSchema, given);
  const problems = describeErrors(OptionsSchema, values);
  return isRecord(values) && problems.length === 0 ? { values } : { problems };
}

/** A key without a value, as when all lines of a section are commented out, is as if it were not there. */
function withoutAbsent(schema: TSchema | undefined, given: unknown): unknown {
  // Defaults would be filled into a list as well, and its elements be called keys.
  if (Array.isArray(given) && !TypeGuard.IsArray(schema)) return String(given);
  if (!schema || !isRecord(given)) return given;
  const isNamed = TypeGuard.IsRecord(schema);
  return Object.fromEntries(
    Object.entries(given).flatMap(([key, value]) => {
      const member = memberOf(schema, key);
      // A named entry with a null value gets all defaults.
      const present = value === null && isNamed && TypeGuard.IsObject(member) ? {} : value;
      return present === null ? [] : [[key, withoutAbsent(member, present)]];
    }),
  );
}

function overlaid(below: unknown, above: unknown): unknown {
  if (!isRecord(above)) return above;
  if (!isRecord(below)) return below; // a section that is none: the schema refuses it
  const changed = Object.entries(above).map(([key, value]) => [
    key,
    key in below ? overlaid(below[key], value) : value,
  ]);
  return { ...below, ...Object.fromEntries(changed) };
}

/** What a YAML document says, or its problems with their lines. */
function parseYaml(text: string): { readonly value: unknown } | { readonly problems: readonly string[] } {
  const lines = new LineCounter();
  // Pretty errors quote the line, in which a password may stand.
  const document = parseDocument(text, { lineCounter: lines, uniqueKeys: true, prettyErrors: false });
  if (document.errors.length > 0) {
    return {
      problems: document.errors.map(({ code, message, pos }) => {
        const reason =
          code === 'MULTIPLE_DOCS' ? 'only one YAML document is allowed: remove the line ---' : message;
        const { line } = lines.linePos(pos[0]);
        const hasTab = /^ *\t/.test(text.split('\n')[line - 1] ?? '');
        return `line ${String(line)}: ${hasTab ? 'indent with spaces, because YAML does not allow a tab here' : reason}`;
      }),
    };
  }
  try {
    return { value: document.toJS() ?? {} };
  } catch (error) {
    return { problems: [messageOf(error)] }; // an alias without its anchor
  }
}
