/** Translates what `migrate` prints, and finds what the gateway would refuse. */

import { absentGrantOf, factsOf, fieldsOf, firstAbsenceOf } from '../../shared/causes/message-facts.js';
import type { Message } from '../../shared/causes/problem-message.js';
import { translateSnapshot } from '../../app/translation/translate-files.js';
import { type ClusterSnapshot, EMPTY_CLUSTER } from '../../control-plane/apis/cluster-snapshot.js';
import { readFiles, STANDARD_INPUT } from '../../control-plane/files/read-files.js';
import { NEWEST } from '../../control-plane/files/tracked-object.js';
import type { Options } from '../../options/options.js';
import { overlay, withDefaultAge } from '../diff/apply-objects.js';
import { addMissingParents } from './missing-resources.js';
import { statusProblems } from './status-problems.js';

export interface ConvertedFault {
  /** `Kind namespace/name` of a printed object. */
  readonly object: string;
  readonly message: string;
}

/** An object that is not in the input may be in the cluster, so a reference to one is no fault. */
export function findConvertedFaults(
  objects: readonly object[],
  { Service, Secret, ConfigMap, Namespace, ReferenceGrant, BackendTLSPolicy }: ClusterSnapshot,
  options: Options,
): readonly ConvertedFault[] {
  if (objects.length === 0) return [];
  const state = readFiles(
    [STANDARD_INPUT],
    Buffer.from(objects.map((one) => JSON.stringify(one)).join('\n---\n')),
  );
  const referenced = {
    ...EMPTY_CLUSTER,
    Service,
    Secret,
    ConfigMap,
    Namespace,
    ReferenceGrant,
    BackendTLSPolicy,
  };
  const cluster = addMissingParents(
    overlay(referenced, { ...state.cluster, Namespace: new Map([...state.cluster.Namespace, ...Namespace]) }),
    options.kubernetes.controllerName,
  );
  const { statuses, events } = translateSnapshot(options, withDefaultAge(cluster, NEWEST), {
    assumesOwnServices: true,
  });
  const problems = [
    ...[...state.problems, ...statuses.flatMap((status) => statusProblems(status, state))].filter(
      // The input of a migration has its ReferenceGrants.
      (problem) => problem.severity === 'error' || absentGrantOf(problem) !== undefined,
    ),
    // A route that keeps some of its hostnames is accepted.
    ...events.filter(({ reason }) => reason === 'HostnameConflict'),
  ];
  return problems.flatMap((problem) => {
    const { object, message } = problem;
    return !object || isAboutClosingFilter(problem) || firstAbsenceOf(problem)
      ? []
      : [{ object: `${object.kind} ${object.namespace ?? ''}/${object.name ?? ''}`, message }];
  });
}

/** The filter that closes a rule on purpose has its own line in the report. */
function isAboutClosingFilter(problem: Message): boolean {
  return (
    factsOf(problem).some(({ type }) => type === 'unsupported-extension') ||
    fieldsOf(problem).some((field) => field.endsWith('.extensionRef'))
  );
}
