import { KINDS } from '../apis/kinds.js';
import type { FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { DEFAULT_NAMESPACE, objectKey } from './object-key.js';
import { hasAccessControl, resembles } from './restrictions.js';

/** The problems that may open a route if there is no last valid version to serve, as at the start. */
export function lostRestrictions(state: FilesState): readonly FileProblem[] {
  return state.problems.filter((problem) => problem.mayRestrict === true || isLostTarget(problem, state));
}

/** The requests of a protected route that is invalid would go to a broader route, without the policy. */
function isLostTarget({ object }: FileProblem, { cluster, objects }: FilesState): boolean {
  if (!object) return false;
  const { kind, name, namespace } = object;
  if (name !== undefined && objects.has(objectKey(kind, namespace ?? DEFAULT_NAMESPACE, name))) return false;
  // The mistake may be in the kind, the name or the namespace, so a missing one matches every target.
  const isKnown = KINDS.some((description) => description.kind === kind);
  const hasKind = (target: { readonly kind: string }): boolean =>
    isKnown ? target.kind === kind : kind === 'object' || resembles(kind, [target.kind]);
  return [...cluster.TricksterTrafficPolicy.values()].some(
    ({ metadata, spec, spec: { targetRefs = [], targetSelectors = [] } }) =>
      (namespace === undefined || metadata.namespace === namespace) &&
      hasAccessControl(spec) &&
      (targetRefs.some((target) => hasKind(target) && target.name === (name ?? target.name)) ||
        targetSelectors.some(hasKind)),
  );
}
