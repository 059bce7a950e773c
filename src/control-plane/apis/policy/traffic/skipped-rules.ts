/**
 * A rule in detect mode never refuses a request. So an invalid one is skipped, and the rest of its policy applies. Files,
 * the API server and the graph each find other problems, and all pass them to {@link skipInvalidRules}.
 */
import type { PolicyField } from '../../../../controls/control-definition.js';
import { controlFieldsOf } from '../../../../controls/definitions.js';
import { isRecord, recordOf } from '../../../../shared/util/is-record.js';
import { type FieldProblem, itemPath } from '../../validation/field-problem.js';
import { hasMisplacedField, withIntendedKeys } from './misplaced-fields.js';

type Rule = Readonly<Record<string, unknown>>;

/** A traffic policy, which may be invalid. */
interface Policy {
  readonly spec?: unknown;
  /** The first problem of each rule that was skipped. */
  readonly skippedRules?: readonly FieldProblem[] | undefined;
}

/** `spec.rateLimits[0]` or `spec.ipACL`, for a path at or below it. */
export function rulePathOf(path: string): string {
  return /^spec\.\w+(?:\[\d+\])?/.exec(path)?.[0] ?? path;
}

/** Returns the same object if no rule in detect mode has one of the problems. */
export function skipInvalidRules<P extends Policy>(policy: P, problems: readonly FieldProblem[]): P & Policy {
  const spec = recordOf(policy.spec);
  const open = problems.filter(({ path }) => !isSkippedEntry(policy, path));
  const skipped: FieldProblem[] = [];
  const isSkipped = (control: PolicyField, value: unknown, rulePath: string): boolean => {
    const problem = open.find(({ path }) => rulePathOf(path) === rulePath);
    const isInvalid = problem !== undefined && onlyDetects(control, value);
    if (isInvalid) skipped.push(problem);
    return isInvalid;
  };
  const changes = controlFieldsOf(spec).map(([control, value]) => {
    const { field, detectMode } = control;
    const path = `spec.${field}`;
    if (isSkipped(control, value, path)) return [field, remainderOf(control, value)] as const;
    if (!Array.isArray(value)) return [field, value] as const;
    const entries = value.map((rule: unknown, index) =>
      isSkipped(control, rule, itemPath(path, index)) ? detectMode?.skippedEntry : rule,
    );
    return [field, entries] as const;
  });
  if (skipped.length === 0) return policy;
  const fields = Object.entries({ ...spec, ...Object.fromEntries(changes) });
  return {
    ...policy,
    spec: Object.fromEntries(fields.filter(([, value]) => value !== undefined)),
    skippedRules: [...(policy.skippedRules ?? []), ...skipped],
  };
}

/** In a list, a placeholder replaces each skipped rule. Whether the path is in a placeholder, which is not checked. */
export function isSkippedEntry({ skippedRules = [] }: Policy, path: string): boolean {
  const rule = rulePathOf(path);
  return rule.endsWith(']') && skippedRules.some((skipped) => rulePathOf(skipped.path) === rule);
}

/** The spec without the fields that neither refuse nor change a request. */
export function withoutDetectMode(spec: object): Readonly<Record<string, unknown>> {
  const detecting = controlFieldsOf(spec)
    .filter(([control, value]) => onlyDetects(control, value) && !remainderOf(control, value))
    .map(([{ field }]) => field);
  return Object.fromEntries(Object.entries(spec).filter(([field]) => !detecting.includes(field)));
}

/** The paths of the rules in detect mode, including those that were skipped. */
export function detectingRules(policy: Policy): readonly string[] {
  const written = controlFieldsOf(recordOf(policy.spec)).flatMap(([control, value]) => {
    const path = `spec.${control.field}`;
    if (!Array.isArray(value)) return onlyDetects(control, value) ? path : [];
    return value.flatMap((rule: unknown, index) => (onlyDetects(control, rule) ? itemPath(path, index) : []));
  });
  return [...new Set([...written, ...(policy.skippedRules ?? []).map(({ path }) => rulePathOf(path))])];
}

/**
 * The mode of a rule says nothing about fields that were indented into it by mistake.
 *
 * @param value a rule, or a list of rules
 */
function onlyDetects({ field, detectMode }: PolicyField, value: unknown): boolean {
  const rules: readonly unknown[] = Array.isArray(value) ? value : [value];
  const isDetecting = (rule: Rule): boolean =>
    rule['mode'] === 'detect' &&
    !hasMisplacedField(field, rule) &&
    detectMode?.mayRefuse?.(withIntendedKeys(field, rule)) !== true;
  return (
    detectMode !== undefined && rules.length > 0 && rules.every((rule) => isRecord(rule) && isDetecting(rule))
  );
}

function remainderOf({ field, detectMode }: PolicyField, value: unknown): object | undefined {
  const [rule]: readonly unknown[] = [value].flat();
  return detectMode?.remainder?.(withIntendedKeys(field, recordOf(rule)));
}
