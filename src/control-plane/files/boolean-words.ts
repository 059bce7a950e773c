/**
 * kubectl reads an unquoted `no` or `off` as a boolean, whereas kustomize keeps it as text. Such a word is a boolean here
 * if its field does not accept it as text.
 */
import { isRecord, recordOf } from '../../shared/util/is-record.js';
import { fieldPath, type FieldProblem, itemPath } from '../apis/validation/field-problem.js';
import type { RawObject } from './identify.js';

const UNQUOTED = 'is read as text here, but as a boolean by kubectl: put it in quotes';

/**
 * @param forKubectl the same object with all such words as booleans.
 * @returns a warning for each word that kubectl would reject.
 */
export function resolveWords(
  written: RawObject,
  forKubectl: RawObject,
  problemsOf: (raw: RawObject) => readonly FieldProblem[],
): { readonly raw: RawObject; readonly warnings: readonly FieldProblem[] } {
  const invalidAsText = new Set(problemsOf(written).map(({ path }) => path));
  const invalidAsBoolean = new Set(problemsOf(forKubectl).map(({ path }) => path));
  const warnings: FieldProblem[] = [];
  if (invalidAsText.size + invalidAsBoolean.size === 0) return { raw: written, warnings };
  const resolve = (value: unknown, other: unknown, path: string): unknown => {
    if (Array.isArray(value) && Array.isArray(other))
      return value.map((item, index) => resolve(item, other[index], itemPath(path, index)));
    if (isRecord(value)) {
      const fields = Object.entries(value);
      return Object.fromEntries(
        fields.map(([name, inner]) => [name, resolve(inner, recordOf(other)[name], fieldPath(path, name))]),
      );
    }
    if (typeof value !== 'string' || typeof other !== 'boolean') return value;
    if (invalidAsText.has(path)) return invalidAsBoolean.has(path) ? value : other;
    if (invalidAsBoolean.has(path)) warnings.push({ path, message: UNQUOTED });
    return value;
  };
  return { raw: recordOf(resolve(written, forKubectl, '')), warnings };
}
