/** Describes the values that a reader of the configuration file accepts, as alternatives of a JSON schema. */
import type { Reader } from '../../src/shared/formats/options/readers.js';
import type { JsonSchema } from './json-schema.js';

const INTEGER = String.raw`-?\d+`;
const NUMBER = String.raw`[-+.0-9][-+.0-9a-fA-FoOxX]*`;
const DURATION = String.raw`(\d+(\.\d+)?(ns|us|µs|ms|s|m|h|d|w|y))+`;
const SIZE = String.raw`-1|\d+(\.\d+)? ?[kKmMgGtT]?[iI]?[bB]?`;

/** The usual form comes first. Templates often quote numbers and flags, so the program accepts them as text too. */
export function valueForms(
  read: Reader<unknown> & { readonly convertsToText?: boolean },
): readonly JsonSchema[] {
  const forms = typedForms(read);
  // The program joins a list with commas, and reads the result as text.
  if (forms) return [...forms, { type: 'null' }, { type: 'array', maxItems: 1 }];
  const isAnyScalar = read.convertsToText === true || 'value' in read(true);
  return [{ type: ['string', ...(isAnyScalar ? ['number', 'boolean'] : []), 'null', 'array'] }];
}

/** Readers wrap one another, so the type of one without `choices` or a `range` is found by what it accepts. */
function typedForms(read: Reader<unknown>): readonly JsonSchema[] | undefined {
  const accepts = (input: unknown): boolean => 'value' in read(input);
  const { choices, synonyms = [], range } = read;
  if (accepts(true) && !accepts('text')) return [{ type: 'boolean' }, text(inAnyCase(['true', 'false']))];
  if (choices) {
    const numbers = [...choices, ...synonyms].map(Number).filter(accepts);
    return [
      { type: 'string', enum: choices },
      text(inAnyCase([...choices, ...synonyms])),
      ...(numbers.length > 0 ? [{ type: 'number', enum: [...new Set(numbers)] }] : []),
    ];
  }
  if (range) return [{ type: 'integer', minimum: range[0], maximum: range[1] }, text(INTEGER)];
  if (accepts('text')) return undefined;
  if (accepts('1Gi')) return [{ type: 'number', minimum: -1 }, text(SIZE)];
  if (accepts('1m')) return [text(DURATION)];
  if (accepts(0.5)) return [{ type: 'number', minimum: 0, maximum: 1 }, text(NUMBER)];
  return accepts(1) ? [{ type: 'integer', minimum: 0 }, text(INTEGER)] : undefined;
}

function text(pattern: string): JsonSchema {
  return { type: 'string', pattern: String.raw`^\s*(${pattern})\s*$` };
}

/** The patterns of JSON schemas have no flag that ignores case. */
function inAnyCase(words: readonly string[]): string {
  return words
    .map((word) =>
      word.replaceAll('.', '[.]').replaceAll(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`),
    )
    .join('|');
}
