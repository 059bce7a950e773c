import type { FileProblem } from './file-problem.js';
import type { FilesState } from './files-state.js';
import { DEFAULT_NAMESPACE, objectKey } from './object-key.js';
import { hasAccessControl } from './restrictions.js';

/** The problems that may open a route if there is no last valid version to serve, as at the start. */
export function lostRestrictions(state: FilesState): readonly FileProblem[] {
  return state.problems.filter((problem) => problem.mayRestrict === true || isLostTarget(problem, state));
}

/** The requests of a protected route that is invalid would go to a broader route, without the policy. */
function isLostTarget({ object }: FileProblem, { cluster, objects }: FilesState): boolean {
  if (object?.name === undefined) return false;
  const { kind, name, namespace = DEFAULT_NAMESPACE } = object;
  if (objects.has(objectKey(kind, namespace, name))) return false;
  return [...cluster.TricksterTrafficPolicy.values()].some(
    ({ metadata, spec, spec: { targetRefs = [], targetSelectors = [] } }) =>
      metadata.namespace === namespace &&
      hasAccessControl(spec) &&
      (targetRefs.some((target) => target.kind === kind && target.name === name) ||
        targetSelectors.some((selector) => selector.kind === kind)),
  );
}
