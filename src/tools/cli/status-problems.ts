/** The problems of a pass as `validate` reports them: at their lines, and for input that may be partial. */
import type { FileProblem } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { describeMissing, isDescribed, nearMiss } from '../../control-plane/files/near-miss.js';
import { objectKey } from '../../control-plane/files/read-object.js';
import { isBad, isNote } from '../../control-plane/planning/condition-state.js';
import type { ObjectProblem } from '../../control-plane/planning/planned-problems.js';
import type { ProblemId } from '../../shared/causes/object-problems.js';
import { parseNamespacedName } from '../../shared/formats/object-keys.js';
import { locate } from '../../control-plane/files/tracked-object.js';
import type { Reference } from '../../shared/causes/problem-message.js';
import { dependsOnUnknownGrants, unknownGrantsText } from './unknown-grants.js';
import { dependsOnUnknownLabels, namespacesWithUnknownLabels, unknownLabelsText } from './unknown-labels.js';

/** A cluster assigns addresses, and a foreign policy is reported at its own line. */
const OMITTED: ReadonlySet<ProblemId> = new Set([
  'AddressNotAssigned',
  'NotAssigned',
  'PartiallyAssigned',
  'ForeignPolicyIgnored',
]);

/** The first has been counted at its line already, and the others open no access. */
const NOTES: ReadonlySet<ProblemId> = new Set(['InvalidManifest', 'TuningIgnored', 'UserIgnored']);

/** What the routes of a refused ListenerSet, and the policies of a refused route, report. */
const UNATTACHED: ReadonlySet<string> = new Set(['NotClaimed', 'NoMatchingParent']);

export function statusProblems(
  problems: readonly ObjectProblem[],
  state: FilesState,
): readonly FileProblem[] {
  return problems.flatMap((problem): readonly FileProblem[] => {
    const { id, object, field, effect, fix } = problem;
    const tracked = state.objects.get(objectKey(object.kind, object.namespace || undefined, object.name));
    if (!tracked || OMITTED.has(id)) return [];
    if (id === 'InvalidManifest' && state.problems.every(({ severity }) => severity !== 'error')) return [];
    const message = doubtOf(problem, state);
    if (message !== undefined) return [{ ...locate(tracked, field), severity: 'warning', message, id }];
    return [{ ...locate(tracked, field), ...describe(problem, state), id, effect, fix }];
  });
}

/** Whether a parent refuses the namespace or the kind of a route or ListenerSet. */
export function isNotAllowed(id: string | undefined): boolean {
  return id === 'NotAllowed' || id === 'NotAllowedByListeners';
}

/** Describes a problem that may exist only because the files lack a Namespace. */
function doubtOf(problem: ObjectProblem, { cluster }: FilesState): string | undefined {
  const { id, object } = problem;
  if (dependsOnUnknownGrants(problem, cluster))
    return `needs a grant; ${unknownGrantsText(object.namespace)}`;
  if (UNATTACHED.has(id) && namespacesWithUnknownLabels(cluster).includes(object.namespace))
    return `may have no effect; ${unknownLabelsText(object.namespace)}`;
  return isNotAllowed(id) && dependsOnUnknownLabels(object, cluster)
    ? `its parent selects namespaces by label; ${unknownLabelsText(object.namespace)}`
    : undefined;
}

type Verdict = Pick<FileProblem, 'severity' | 'message'>;

function describe(problem: ObjectProblem, state: FilesState): Verdict {
  const { listener, location, cause, reference, condition } = problem;
  const part = listener ? `listener ${listener}: ` : '';
  const severity = severityOf(problem);
  if (reference?.state === 'absent') {
    const absence = describeAbsence(problem, reference, state);
    return { ...absence, message: part + location + absence.message };
  }
  if (severity !== 'note' && reference?.state === 'forbidden' && !hasGrantsFor(reference.key, state))
    return {
      severity: 'warning',
      message: `${part}${location}${cause}; these files have none, so the cluster needs one`,
    };
  const outcome =
    condition && severity === 'error'
      ? `${condition.type} would be ${condition.status} (${condition.reason}): `
      : '';
  return { severity, message: part + outcome + location + cause };
}

function describeAbsence(problem: ObjectProblem, { kind, key }: Reference, state: FilesState): Verdict {
  // The other object is invalid, which is reported at its own line.
  if (isDescribed(kind, key, state)) return { severity: 'note', message: `${kind} ${key} cannot be used` };
  const missing = describeMissing(kind, key, state);
  if (severityOf(problem) !== 'note') return missing;
  const isMisspelled = problem.id === 'TargetNotFound' && nearMiss(kind, key, state)?.isNeighbour;
  return { ...missing, severity: isMisspelled ? 'warning' : 'note' };
}

function severityOf({ id, object, effect, condition, event }: ObjectProblem): FileProblem['severity'] {
  if (NOTES.has(id) || (condition && isNote(condition))) return 'note';
  if (condition) return isBad(condition) ? 'error' : 'warning';
  // A misplaced annotation has no Event. It may be a harmless leftover, which must not fail `--strict`.
  if (!event) return 'note';
  if (['Ingress', 'ConfigMap', 'Namespace', 'TricksterTrafficPolicy'].includes(object.kind))
    return effect === 'closed' ? 'error' : 'warning';
  return ['NoEffect', 'HostnameConflict', 'CacheNotBypassed'].includes(event.reason) ? 'warning' : 'note';
}

/** A cluster may have the grant. If the files have one in that namespace, it was probably meant to permit the reference. */
function hasGrantsFor(key: string, { cluster }: FilesState): boolean {
  const { namespace } = parseNamespacedName(key);
  return [...cluster.ReferenceGrant.values()].some(({ metadata }) => metadata.namespace === namespace);
}
