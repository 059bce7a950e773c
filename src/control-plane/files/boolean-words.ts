/** kubectl reads an unquoted `no` or `off` as a boolean, whereas kustomize keeps it as text. Files here may mean either. */
import { isRecord, recordOf } from '../../shared/util/is-record.js';
import type { FieldProblem } from '../apis/validation/field-problem.js';
import type { RawObject } from './identify.js';
import { type ParsedDocument, segmentsOf } from './parse-document.js';

export const UNQUOTED_WORD = 'is read as text here, but as a boolean by kubectl: put it in quotes';

export interface WordsAsText {
  readonly raw: RawObject;
  readonly paths: readonly string[];
}

/** The object with each such word as text where a boolean is invalid. Undefined if no problem is at such a word. */
export function wordsAsText(
  written: RawObject,
  problems: readonly FieldProblem[],
  wordAt: ParsedDocument['wordAt'],
): WordsAsText | undefined {
  let raw = written;
  const paths: string[] = [];
  for (const { path } of problems) {
    const segments = segmentsOf(path);
    const word = typeof valueAt(raw, segments) === 'boolean' ? wordAt(path) : undefined;
    if (word === undefined) continue;
    raw = recordOf(withValue(raw, segments, word));
    paths.push(path);
  }
  return paths.length > 0 ? { raw, paths } : undefined;
}

function valueAt(value: unknown, [first, ...rest]: readonly (string | number)[]): unknown {
  if (first === undefined) return value;
  return valueAt(Array.isArray(value) ? value[Number(first)] : recordOf(value)[first], rest);
}

function withValue(value: unknown, [first, ...rest]: readonly (string | number)[], word: string): unknown {
  if (first === undefined) return word;
  const inner = withValue(valueAt(value, [first]), rest, word);
  if (Array.isArray(value)) return value.with(Number(first), inner);
  return isRecord(value) ? { ...value, [first]: inner } : value;
}
