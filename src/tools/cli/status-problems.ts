import { absentGrantOf, fieldsOf, finalAbsenceOf, splitByField } from '../../shared/causes/message-facts.js';
import {
  type ComposedMessage,
  type Message,
  msg,
  prefixed,
  type WithMessage,
} from '../../shared/causes/problem-message.js';
import { isBad, isWarning, isSharingNote } from '../../control-plane/planning/condition-state.js';
import type { Condition } from '../../control-plane/apis/meta.js';
import { type FileProblem, problemNameOf } from '../../control-plane/files/file-problem.js';
import type { FilesState } from '../../control-plane/files/files-state.js';
import { lineOf } from '../../control-plane/files/tracked-object.js';
import type { DesiredStatus, PlannedStatus } from '../../control-plane/planning/status-plan.js';
import { describeMissing, isDescribed } from '../../control-plane/files/near-miss.js';

/** What the status of an object would complain about, each complaint at its field. */
export function statusProblems({ object, status }: PlannedStatus, state: FilesState): readonly FileProblem[] {
  const { kind, namespace, name } = object;
  const tracked = state.objects.get(`${kind}/${namespace === '' ? '' : `${namespace}/`}${name}`);
  if (!tracked) return [];
  const reported = new Set<string>();
  return faultsOf(status).flatMap(({ part, condition }) =>
    splitByField(condition).flatMap((complaint) => {
      const absent = finalAbsenceOf(complaint);
      // One cause often shows in several conditions and on several parents.
      if (reported.has(complaint.message) || (absent && isDescribed(absent.kind, absent.key, state)))
        return [];
      reported.add(complaint.message);
      const location = { file: tracked.found.file, line: lineOf(tracked.found, fieldOf(complaint)) };
      const described = describe({ part, condition, complaint }, state);
      return [{ ...described, ...location, object: problemNameOf(tracked.object), path: '' }];
    }),
  );
}

/** Other fields are relative to a listener or a rule. An entry of a map is reported at the map. */
function fieldOf(complaint: Message): string {
  const field = fieldsOf(complaint).find((one) => one.startsWith('spec'));
  return field?.split('["', 1)[0] ?? '';
}

export type Verdict = Pick<FileProblem, 'severity'> & WithMessage;

interface ReportedFault extends Fault {
  /** One of those that the condition's message joins. */
  readonly complaint: ComposedMessage;
}

/** Informational conditions that require no action. */
const NOTES: ReadonlySet<string> = new Set(['OverlappingTLSConfig', 'InsecureFrontendValidationMode']);

function describe({ part, condition, complaint }: ReportedFault, state: FilesState): Verdict {
  if (isWarning(condition)) return { severity: 'warning', ...complaint };
  if (NOTES.has(condition.type) || isSharingNote(condition))
    return { severity: 'note', ...msg`${part}${complaint}` };
  const absent = finalAbsenceOf(complaint);
  if (absent) {
    const missing = describeMissing(absent.kind, absent.key, state);
    return { severity: missing.severity, ...msg`${part}${absent.context}${missing.message}` };
  }
  const grant = describeMissingGrant(msg`${part}${complaint}`, state);
  if (grant) return grant;
  const { type, status, reason } = condition;
  return { severity: 'error', ...prefixed(`${part}${type} would be ${status} (${reason})`, complaint) };
}

/** A cluster may have the grant. If the files have one in that namespace, it was probably meant to permit the reference. */
export function describeMissingGrant(message: Message, { cluster }: FilesState): Verdict | undefined {
  const namespace = absentGrantOf(message)?.namespace;
  if (namespace === undefined) return undefined;
  const isInFiles = [...cluster.ReferenceGrant.values()].some(
    ({ metadata }) => metadata.namespace === namespace,
  );
  return isInFiles
    ? undefined
    : { severity: 'warning', ...msg`${message}; these files have none, so the cluster needs one` };
}

interface Fault {
  /** The listener, when the status has several. */
  readonly part: string;
  readonly condition: Condition;
}

/** Conditions that only repeat what another one says, or that no file can do anything about. */
const CONSEQUENCES: ReadonlySet<string> = new Set([
  'ListenersNotValid',
  'ListenersNotResolved',
  'AddressNotAssigned',
  'NotAssigned',
  'PartiallyAssigned',
  'NotAccepted',
  'Pending',
  'Closed',
  'NoValidCACertificate',
  'Invalid',
]);

function faultsOf(status: DesiredStatus): readonly Fault[] {
  const parts = partsOf(status).flatMap(({ part, conditions }) =>
    conditions.filter((one) => isBad(one) || isWarning(one)).map((condition) => ({ part, condition })),
  );
  const notes =
    'conditions' in status
      ? status.conditions.filter(isSharingNote).map((condition) => ({ part: '', condition }))
      : [];
  const causes = parts.filter(({ condition }) => !CONSEQUENCES.has(condition.reason));
  if (causes.some(({ condition }) => !isWarning(condition))) return [...causes, ...notes];
  return [
    ...parts.filter(({ condition }) => condition.type === 'Accepted' || isWarning(condition)),
    ...notes,
  ];
}

function partsOf(
  status: DesiredStatus,
): readonly { readonly part: string; readonly conditions: readonly Condition[] }[] {
  switch (status.shape) {
    case 'filter':
    case 'gatewayclass':
    case 'ingress':
      return [{ part: '', conditions: status.conditions }];
    case 'gateway':
    case 'listenerset':
      return [
        { part: '', conditions: status.conditions },
        ...status.listeners.map(({ name, conditions }) => ({ part: `listener ${name}: `, conditions })),
      ];
    case 'route':
      return status.parents.map(({ conditions }) => ({ part: '', conditions }));
    case 'policy':
      return status.ancestors.map(({ conditions }) => ({ part: '', conditions }));
  }
}
