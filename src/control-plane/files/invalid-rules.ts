import type { AnyObject } from '../apis/objects.js';
import { isSkippedEntry, skipInvalidRules } from '../apis/policy/traffic/skipped-rules.js';
import { parseObject } from '../apis/validate.js';
import type { FieldProblem } from '../apis/validation/field-problem.js';
import type { RawObject } from './identify.js';

const KIND = 'TricksterTrafficPolicy';

/** A traffic policy without its invalid rules in detect mode. Undefined if it has other problems, and for other kinds. */
export function parseWithoutInvalidRules(
  written: RawObject,
  problems: readonly FieldProblem[],
): { readonly object: AnyObject; readonly skippedRules: readonly FieldProblem[] } | undefined {
  const raw = skipInvalidRules(written, problems);
  if (written['kind'] !== KIND || raw === written) return undefined;
  const { skippedRules = [], ...manifest } = raw;
  // The rules between fields are checked only once the schema is satisfied, so there may be further problems.
  const strict = parseObject(KIND, manifest, 'strict');
  const further =
    'problems' in strict ? strict.problems.filter(({ path }) => !isSkippedEntry(raw, path)) : [];
  if (further.length > 0) return parseWithoutInvalidRules(raw, further);
  const parsed = parseObject(KIND, manifest);
  return 'object' in parsed
    ? { object: Object.assign({ skippedRules }, parsed.object), skippedRules }
    : undefined;
}
