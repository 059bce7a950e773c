import { hasSections, type PolicyTargetGroups, type PolicyTargetRef } from '../policy/policy-targets.js';
import { itemPath, type FieldProblem } from '../validation/field-problem.js';
import { problemWhen, requiredWhen, type Rule } from './rule.js';

interface Targeting {
  readonly spec: {
    readonly targetRefs?: readonly PolicyTargetRef[];
    readonly targetSelectors?: readonly object[];
  };
}

/** Each target is one that the policy can target, and is there once. */
export function usableTargets(groups: PolicyTargetGroups): Rule<Targeting> {
  return function* ({ spec: { targetRefs = [], targetSelectors } }) {
    yield* requiredWhen(targetRefs.length === 0 && !targetSelectors, 'spec.targetRefs', 'is required');
    const seen = new Map<string, number>();
    for (const [index, ref] of targetRefs.entries()) {
      const path = itemPath('spec.targetRefs', index);
      yield* targetFault(ref, path, groups);
      const identity = `${ref.kind} ${ref.name} ${ref.sectionName ?? ''}`;
      const earlier = seen.get(identity);
      yield* problemWhen(earlier !== undefined, path, `must differ from targetRefs[${String(earlier)}]`);
      seen.set(identity, earlier ?? index);
    }
  };
}

/** What makes a reference one that no object can satisfy. */
export function* targetFault(
  ref: PolicyTargetRef,
  path: string,
  groups: PolicyTargetGroups,
): Generator<FieldProblem> {
  const ownGroup = groups.get(ref.kind);
  if (ownGroup === undefined) {
    yield {
      path: `${path}.kind`,
      message: `must be one of ${[...groups.keys()].join(', ')}, not "${ref.kind}"`,
    };
    return;
  }
  yield* problemWhen(
    ref.group !== undefined && ref.group !== ownGroup,
    `${path}.group`,
    `must be ${JSON.stringify(ownGroup)} for kind ${ref.kind}, or be left out`,
  );
  yield* problemWhen(
    ref.sectionName !== undefined && !hasSections(ref.kind, groups),
    `${path}.sectionName`,
    `must not be set for kind ${ref.kind}`,
  );
}
